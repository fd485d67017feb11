import { decodeConfiguration } from './configuration.ts';
import { invariant } from './invariant.ts';
import type { Configuration, Entry, LogIndex } from './types.ts';

/** A configuration and the index of its entry. */
export interface PlacedConfiguration {
  readonly index: LogIndex;
  readonly configuration: Configuration;
}

/**
 * The configurations of the log, oldest first. The last one is in effect, committed or not (dissertation §4.1).
 *
 * Invariant: never empty, with ascending indices.
 */
export interface Configurations {
  readonly current: PlacedConfiguration;
  /**
   * The configuration before the current one. It takes effect again if the current one is truncated. Undefined if the
   * log has none.
   */
  readonly previous: PlacedConfiguration | undefined;
  /** Processes an appended entry. Returns whether it is a configuration. */
  appended(entry: Entry): boolean;
  /** Processes a truncation. Returns whether the current configuration changed. */
  truncatedFrom(index: LogIndex): boolean;
  /** The configuration in effect at an index. Undefined if it is no longer known. */
  at(index: LogIndex): Configuration | undefined;
  /** Removes configurations that were replaced at or before this index. */
  forgetBefore(index: LogIndex): void;
  /**
   * Begins with the configuration of a snapshot. With `keepsRest`, the configurations after its index stay; otherwise
   * all others are removed.
   */
  restart(base: PlacedConfiguration, keepsRest: boolean): void;
}

export function createConfigurations(base: PlacedConfiguration, entries: readonly Entry[]): Configurations {
  const configurations = new ConfigurationList(base);
  for (const entry of entries) configurations.appended(entry);
  return configurations;
}

class ConfigurationList implements Configurations {
  #all: PlacedConfiguration[];

  constructor(base: PlacedConfiguration) {
    this.#all = [base];
  }

  get current(): PlacedConfiguration {
    return this.#all[this.#all.length - 1] as PlacedConfiguration;
  }

  get previous(): PlacedConfiguration | undefined {
    return this.#all[this.#all.length - 2];
  }

  appended(entry: Entry): boolean {
    if (entry.kind !== 'configuration') return false;
    const configuration = decodeConfiguration(entry.data);
    invariant(configuration !== undefined, `entry ${entry.index} is not a configuration`);
    this.#all.push({ index: entry.index, configuration });
    return true;
  }

  truncatedFrom(index: LogIndex): boolean {
    const kept = this.#all.filter((each) => each.index < index);
    const isChanged = kept.length < this.#all.length;
    invariant(kept.length > 0, `the configuration at ${index} was not to be truncated`);
    this.#all = kept;
    return isChanged;
  }

  at(index: LogIndex): Configuration | undefined {
    return this.#all.findLast((each) => each.index <= index)?.configuration;
  }

  forgetBefore(index: LogIndex): void {
    const first = this.#all.findLastIndex((each) => each.index <= index);
    if (first > 0) this.#all = this.#all.slice(first);
  }

  restart(base: PlacedConfiguration, keepsRest: boolean): void {
    this.#all = [base, ...(keepsRest ? this.#all.filter((each) => each.index > base.index) : [])];
  }
}
