import type { ComponentLogger } from '@libp2p/interface';
import { SILENT_LOGGER } from '../../silent-logger.ts';

/** Ignores the logs of libp2p, whose formatting would be 3 KB of code. mosaik has its own. */
export const LOGGER: ComponentLogger = SILENT_LOGGER;
