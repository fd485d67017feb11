import type { SharedSource } from '../definition.ts';

type Create<Part> = (source: SharedSource) => Part;

/** The parts that the handles of a replica share, see `Live.shared`. */
export class SharedParts {
  /** By the function that creates them, and the name of their collection. */
  #parts: Map<Create<object>, Map<string, object>> | undefined;

  /** Returns a part of a collection. `sourceOf` is only called for a new one. */
  get<Part extends object>(name: string, create: Create<Part>, sourceOf: () => SharedSource): Part {
    this.#parts ??= new Map();
    const byName = this.#parts.get(create) ?? new Map<string, object>();
    const part = byName.get(name) ?? create(sourceOf());
    this.#parts.set(create, byName.set(name, part));
    return part as Part;
  }
}
