import { expect, it } from 'vitest';
import { Closable } from '../src/closable.ts';

class Resource extends Closable {
  readonly #release: (isClosing: boolean) => void;

  constructor(release: (isClosing: boolean) => void) {
    super();
    this.#release = release;
  }

  protected override onClose(): Promise<void> {
    this.#release(this.isClosing);
    return Promise.resolve();
  }
}

it('a Closable is closing from the start, and is released once if a listener closes it again', async () => {
  const seen: boolean[] = [];
  const resource: Resource = new Resource((isClosing) => {
    if (seen.push(isClosing) === 1) void resource.close();
  });
  await resource.close();
  expect(seen).toEqual([true]);
});

it('all calls of close reject if the release throws', async () => {
  const resource = new Resource(() => {
    throw new Error('stuck');
  });
  await expect(resource.close()).rejects.toThrow('stuck');
  await expect(resource.close()).rejects.toThrow('stuck');
});
