import type { ComponentLogger } from '@libp2p/interface';
import { SILENT_LOGGER } from '../../silent-logger.ts';

/** Receives the logs of libp2p. Undefined for its own logger, which `DEBUG=libp2p:*` enables. Even disabled, that one costs time for each stream. */
export const LOGGER: ComponentLogger | undefined = process.env['DEBUG'] ? undefined : SILENT_LOGGER;
