/** Stops a handler. It creates the signal only if the handler reads it, because most do not, and firing one takes several microseconds. */
export class StopSignal {
  #reason: Error | undefined;
  #controller: AbortController | undefined;

  /** The reason of the first stop. Undefined before it. */
  get reason(): Error | undefined {
    return this.#reason;
  }

  get signal(): AbortSignal {
    if (this.#controller === undefined) {
      this.#controller = new AbortController();
      if (this.#reason !== undefined) this.#controller.abort(this.#reason);
    }
    return this.#controller.signal;
  }

  stop(reason: Error): void {
    this.#reason ??= reason;
    this.#controller?.abort(reason);
  }
}
