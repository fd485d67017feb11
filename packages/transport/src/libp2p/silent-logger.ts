import type { ComponentLogger, Logger } from '@libp2p/interface';

const ignore = (): void => {};
const silent: Logger = Object.assign(() => {}, {
  error: ignore,
  trace: ignore,
  enabled: false,
  newScope: () => silent,
});

/** Ignores the logs of libp2p. */
export const SILENT_LOGGER: ComponentLogger = { forComponent: () => silent };
