import { createScope, type Scope } from '@mosaik/primitives';
import { describe, expect, it } from 'vitest';
import type { Membership } from '../../src/membership/membership.ts';
import { persistRevocations, type RevocationFile } from '../../src/membership/persistence.ts';
import { issueRevocation } from '../../src/membership/revocation.ts';
import { type ManualRuntime, manualRuntime } from '../kit/manual-runtime.ts';
import { authority, Clock, HOUR_MS, member, membershipAt, NETWORK, NOW_MS } from './support.ts';

/** A file on a disk that can be full. */
class MemoryFile implements RevocationFile {
  content: Uint8Array | undefined;
  isFull = false;
  writes = 0;

  async read(): Promise<Uint8Array | undefined> {
    return this.content;
  }

  async write(content: Uint8Array): Promise<void> {
    this.writes++;
    if (this.isFull) throw new Error('ENOSPC: no space left on device');
    this.content = content;
  }
}

function scopeOf(runtime: ManualRuntime): Scope {
  return createScope({ runtime, name: 'test', onError: (error) => expect.fail(error.message) });
}

async function revokeMember(membership: Membership): Promise<void> {
  const claims = { network: NETWORK, peer: member.peerId, serial: 1, expiresAtMs: NOW_MS + HOUR_MS };
  expect(await membership.revoke((await issueRevocation(claims, authority)).bytes)).toBe('new');
}

describe('saved revocations', () => {
  it('are written as soon as a full disk has room again, and known after a restart', async () => {
    const runtime = manualRuntime();
    const file = new MemoryFile();
    const membership = membershipAt(new Clock());
    await using scope = scopeOf(runtime);
    await persistRevocations(membership, { file, scope });
    await runtime.advance(0);
    file.isFull = true;
    await revokeMember(membership);
    await runtime.advance(20_000);
    file.isFull = false;
    await runtime.advance(5_000);

    const restarted = membershipAt(new Clock());
    await persistRevocations(restarted, { file, scope });
    expect(restarted.revocations.value).toMatchObject([{ peer: member.peerId }]);
  });

  it('are written only when they change, and need no timer in between', async () => {
    const runtime = manualRuntime();
    const file = new MemoryFile();
    const membership = membershipAt(new Clock());
    await using scope = scopeOf(runtime);
    await persistRevocations(membership, { file, scope });
    await runtime.advance(HOUR_MS);
    await revokeMember(membership);
    await runtime.advance(HOUR_MS);
    expect(file.writes).toBe(2);
    expect(runtime.pendingTimers).toBe(0);
  });

  it('are not changed in a damaged file', async () => {
    const runtime = manualRuntime();
    const file = new MemoryFile();
    const damaged = Uint8Array.of(1, 2, 3);
    file.content = damaged;
    const membership = membershipAt(new Clock());
    await using scope = scopeOf(runtime);
    await persistRevocations(membership, { file, scope });
    await revokeMember(membership);
    await runtime.advance(HOUR_MS);
    expect(file.content).toBe(damaged);
  });
});
