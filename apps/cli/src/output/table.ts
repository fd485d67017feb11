import stringWidth from 'string-width';

const GAP = 2;

/** Formats rows of single lines below a header, in aligned columns without borders, so that other programs can process the output. */
export function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const lines = [head, ...rows].map((row) => row.map((text) => ({ text, width: stringWidth(text) })));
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
