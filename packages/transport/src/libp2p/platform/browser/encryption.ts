import { InvalidArgumentError } from '@mosaik/primitives';
import type * as Node from '../node/encryption.ts';

export const DEFAULT_ENCRYPTION: typeof Node.DEFAULT_ENCRYPTION = ['noise'];

/** The Noise package contains the cipher for browsers. */
export const hasNoiseCipher: typeof Node.hasNoiseCipher = () => true;

/** A page cannot start a garbage collection. */
export const freeNoiseBuffers: typeof Node.freeNoiseBuffers = () => {};

/** Noise sends each frame in a message of its own. */
export const limitMessages: typeof Node.limitMessages = () => {};

export const tlsWithCredentials: typeof Node.tlsWithCredentials = () => {
  throw new InvalidArgumentError('encryption', "must be ['noise'] in a browser", 'tls');
};
