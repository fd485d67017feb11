import type { System } from './system.ts';

/** All systems. Each is imported only where it is used, and may lack some roles. */
export const systems = {
  mosaik: async (): Promise<Partial<System>> => (await import('./mosaik.ts')).mosaikSystem,
  nats: async (): Promise<Partial<System>> => (await import('./nats.ts')).natsSystem,
  mosaikArrays: async (): Promise<Partial<System>> => (await import('./mosaik.ts')).mosaikArraysSystem,
  natsArrays: async (): Promise<Partial<System>> => (await import('./nats-arrays.ts')).natsArraysSystem,
  bare: async (): Promise<Partial<System>> => (await import('./bare.ts')).bareSystem,
  bytes: async (): Promise<Partial<System>> => (await import('./bytes.ts')).bytesSystem,
} as const;

export type SystemName = keyof typeof systems;
