import { eastAsianWidth } from 'get-east-asian-width';

const GAP = 2;

/** Formats rows of single lines below a header, in aligned columns without borders, so that other programs can process the output. */
export function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const lines = [head, ...rows].map((row) => row.map((text) => ({ text, width: widthOf(text) })));
  const widths = head.map((_, column) =>
    lines.reduce((most, cells) => Math.max(most, cells[column]?.width ?? 0), 0),
  );
  return lines
    .map((cells) =>
      cells
        .map(({ text, width }, column) => text + ' '.repeat((widths[column] ?? width) - width + GAP))
        .join('')
        .trimEnd(),
    )
    .join('\n');
}

/** Returns the columns that a string takes in a terminal. `string-width` also knows sequences of emoji, but delays each command by 27 ms. */
function widthOf(text: string): number {
  let width = 0;
  for (const character of text.replace(/\p{Mark}/gu, ''))
    width += eastAsianWidth(character.codePointAt(0) as number);
  return width;
}
