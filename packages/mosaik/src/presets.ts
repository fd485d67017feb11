import type { DetectorOptions } from '@mosaik/discovery';
import type { GroupsOptions } from '@mosaik/groups';

/** Timeout profile: `local` for processes on one machine, `lan` for a local network, `wan` for long distances. */
export type Preset = 'local' | 'lan' | 'wan';

/** Timeouts of a profile, in ms. Timeouts that are not listed keep the default of their package, which suits a LAN. */
export interface PresetTimes {
  /** Time without any data after which a connection counts as lost. */
  readonly silenceMs: number;
  readonly detector: Partial<DetectorOptions>;
  readonly groups: {
    readonly tickMs: number;
    readonly heartbeatMs: number;
    readonly electionTimeoutMs: number;
    readonly bonds?: GroupsOptions['bonds'];
  };
}

/**
 * The timeouts of each profile. A crash is detected after about `silenceMs` or `probeIntervalMs + suspicionMs`, whichever is less. Links
 * to the node end after 1 to 1.5 times `silenceMs`. Shorter times detect crashes earlier, and cause more false alarms.
 */
export const presets: Readonly<Record<Preset, PresetTimes>> = {
  local: {
    silenceMs: 2_500,
    detector: { probeIntervalMs: 500, probeTimeoutMs: 300, suspicionMs: 1_500, confirmedSuspicionMs: 1_000 },
    groups: { tickMs: 50, heartbeatMs: 200, electionTimeoutMs: 600 },
  },
  lan: {
    silenceMs: 5_000,
    detector: {},
    groups: { tickMs: 100, heartbeatMs: 200, electionTimeoutMs: 600 },
  },
  wan: {
    silenceMs: 15_000,
    detector: {
      probeIntervalMs: 3_000,
      probeTimeoutMs: 1_500,
      suspicionMs: 8_000,
      confirmedSuspicionMs: 6_000,
      lostSuspicionMs: 3_000,
    },
    groups: {
      tickMs: 250,
      heartbeatMs: 500,
      electionTimeoutMs: 2_500,
    },
  },
};

/** Combines the times of a preset with options. An option that is undefined keeps the time of the preset. */
export function withPreset<Options extends object>(times: Options, given: Options | undefined): Options {
  const defined = Object.entries(given ?? {}).filter(([, value]) => value !== undefined);
  return { ...times, ...Object.fromEntries(defined) };
}
