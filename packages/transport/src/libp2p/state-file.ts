/** Storage for a text that survives restarts. */
export interface StateFile {
  /** Reads the last text that was written. Resolves with undefined when there is none. */
  read(): Promise<string | undefined>;
  /** Replaces the text atomically. Resolves when the new text would survive a power failure. */
  write(text: string): Promise<void>;
  /** Reserves the file for one node. Resolves with a function that releases it, or with undefined when another node has it. */
  lock?(): Promise<(() => Promise<void>) | undefined>;
}
