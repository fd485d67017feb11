import { encodeCbor } from '@mosaik/primitives';
import { simulated } from '@mosaik/raft-log/simulated';
import { createDisk } from '@mosaik/testing';
import { hexToBytes } from '@noble/hashes/utils.js';
import { describe, expect, it, vi } from 'vitest';
import { GroupKey, groupKey, writeKey } from '../../src/bonds/key.ts';
import { WriterKeys } from '../../src/bonds/writer-keys.ts';
import { Member } from '../../src/member/member.ts';
import { decodeStatus, encodeStatus } from '../../src/wire/status.ts';
import { inWorld } from '../support/world.ts';
import { isFormed, leaderOf, type Node, startNode } from './cluster.ts';

const KEY = writeKey('secret of the writers');

/** A modified program with a read key. It behaves like a writer, but cannot sign proofs. */
class ForgedKeys extends WriterKeys {
  override get maySign(): boolean {
    return true;
  }
}

/** Signs with another key. */
class OtherKeys extends ForgedKeys {
  override sign(proof: Uint8Array): Uint8Array | undefined {
    return new WriterKeys({ secretKey: new Uint8Array(32).fill(1) }).sign(proof);
  }
}

function forged(Keys: typeof ForgedKeys): GroupKey {
  const [, shared = '', publicKey = ''] = /(.{64})(.{64})$/.exec(KEY.readKey.reveal()) ?? [];
  return new GroupKey(hexToBytes(shared), new Keys({ publicKey: hexToBytes(publicKey) }));
}

async function startAll(world: Parameters<typeof startNode>[0], keys: readonly GroupKey[]): Promise<Node[]> {
  const nodes: Node[] = [];
  for (const [index, key] of keys.entries())
    nodes.push(
      await startNode(world, `n${index}`, {
        bootstrap: index === 0 ? [] : ['sim://n0'],
        join: { key },
        // Any effect on the others would soon be visible.
        consensus: { forgetAfterMs: 5_000, snapshotEvery: 8, retainEntries: 1, retainBytes: 1 },
      }),
    );
  return nodes;
}

describe('a member with a read key', () => {
  it('replicates the state, can query it, and sends no commands', () =>
    inWorld({ seed: 1 }, async (world) => {
      const [writer] = await startAll(world, [KEY]);
      for (let value = 0; value < 20; value++) await writer!.group.execute({ put: 'a', value });
      const reader = await startNode(world, 'reader', {
        bootstrap: ['sim://n0'],
        join: { key: groupKey(KEY.readKey.reveal()), waitUntilCaughtUp: true },
      });
      expect(reader.group.id).toBe(writer!.group.id);
      const { result } = await reader.group.query({ get: 'a' }, 'strong');
      expect(result.entries[0]?.value).toBe(19);
      const refused = { code: 'ERR_READ_ONLY', effect: 'notApplied' };
      await expect(reader.group.execute({ put: 'a', value: 0 })).rejects.toMatchObject(refused);
      expect(reader.group.stats.role).toBe('learner');
      const startedAtMs = world.now;
      await reader.close();
      expect(world.now - startedAtMs).toBeLessThan(1_000);
    }));

  it('continues with its log after a restart with another key of its node', () =>
    inWorld({ seed: 1 }, async (world) => {
      const [writer] = await startAll(world, [KEY]);
      const host = world.host('reader');
      const storage = simulated(createDisk(host, { runtime: world.runtime }));
      for (const value of [1, 2]) {
        await writer!.group.execute({ put: 'a', value });
        const join = { key: groupKey(KEY.readKey.reveal()) };
        const reader = await startNode(world, 'reader', {
          bootstrap: ['sim://n0'],
          secretKey: `start ${value}`,
          storage,
          join,
        });
        const read = await Promise.race([reader.group.query({ get: 'a' }, 'strong'), world.sleep(10_000)]);
        expect(read?.result.entries[0]?.value).toBe(value);
        host.crash({ mode: 'kill' });
        host.restart();
      }
    }));

  it.each([
    ['k1', 'k2'],
    ['k2', 'k1'],
  ])('keeps a vote that it got after its node has changed from key %s to %s', (first, second) =>
    inWorld({ seed: 1 }, async (world) => {
      const consensus = { snapshotEvery: 50, retainEntries: 1, retainBytes: 1 };
      const options = { bootstrap: ['sim://n0'], consensus, join: { key: KEY } };
      const { group } = await startNode(world, 'n0', { ...options, bootstrap: [] });
      const other = await startNode(world, 'n1', options);
      const host = world.host('reader');
      const storage = simulated(createDisk(host, { runtime: world.runtime }));
      const readKey = groupKey(KEY.readKey.reveal());
      const run = async (secretKey: string, key: GroupKey): Promise<void> => {
        await startNode(world, 'reader', { ...options, secretKey, storage, join: { key } });
        await world.sleep(5_000);
        host.crash({ mode: 'kill' });
        host.restart();
      };
      await run(first, readKey);
      await run(second, readKey);
      for (let value = 0; value < 120; value++) await group.execute({ put: 'a', value });
      await run(second, KEY);
      other.host.crash({ mode: 'kill' });
      const voter = await startNode(world, 'reader', { ...options, secretKey: second, storage });
      await world.until(() => voter.group.stats.voters.some((id) => id === voter.group.stats.member), {
        withinMs: 10_000,
      });
    }),
  );

  it.each([{ toString: 0 }, 'length'])('cannot fail the writers with the preference %o', (preference) => {
    expect(() => decodeStatus(encodeCbor([2, null, null, 0, preference]))).toThrow('an unknown preference');
  });

  it('cannot stop the writers by claiming that the group applies a later version', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { status } = Member.prototype;
      using _ = vi.spyOn(Member.prototype, 'status').mockImplementation(function (this: Member) {
        const bytes = status.call(this);
        if (bytes.length === 0 || decodeStatus(bytes).preference !== 'observer') return bytes;
        return encodeStatus({ ...decodeStatus(bytes), version: 99, activeVersion: 99 });
      });
      const [writer] = await startAll(world, [KEY, groupKey(KEY.readKey.reveal())]);
      await world.sleep(5_000);
      await writer!.group.execute({ put: 'a', value: 1 });
      expect(writer!.group.why().code).toBe('ok');
    }));

  it('cannot write, vote or lead with a modified program', () =>
    inWorld({ seed: 2 }, async (world) => {
      const [first, second, third, forger] = await startAll(world, [KEY, KEY, KEY, forged(ForgedKeys)]);
      const writers = [first!, second!, third!];
      await first!.group.execute({ put: 'a', value: 1 });
      await world.until(() => isFormed([...writers, forger!], 3));
      const writing = forger!.group.execute({ put: 'a', value: 2 }).catch(() => {});
      await world.sleep(5_000);
      const leader = leaderOf(writers)!;
      leader.host.crash();
      const others = writers.filter((writer) => writer !== leader);
      await world.until(() => others.includes(leaderOf(others)!));
      expect(forger!.group.stats.role).toBe('learner');
      const { result } = await others[0]!.group.query({ get: 'a' }, 'strong');
      expect(result.entries[0]?.value).toBe(1);
      // The forger cannot replace the missing vote of the second writer.
      leaderOf(others)!.host.crash();
      await world.sleep(20_000);
      const [last] = others.filter(({ host }) => host.isUp);
      expect([last!.group.stats.role, forger!.group.stats.role]).not.toContain('leader');
      expect(last!.group.stats.voters).not.toContain(forger!.peer);
      await forger!.group.close({ signal: AbortSignal.abort() });
      await writing;
    }));

  it('is refused with a signature that the write key did not make', () =>
    inWorld({ seed: 3 }, async (world) => {
      const [writer, forger] = await startAll(world, [KEY, forged(OtherKeys)]);
      await writer!.group.execute({ put: 'a', value: 1 });
      await world.sleep(3_000);
      expect([writer!.group.stats.bonds, forger!.group.stats.bonds]).toEqual([0, 0]);
    }));
});

describe('a write key', () => {
  it('reveals nothing when it is printed, and its read key only on request', () => {
    expect([`${KEY}`, JSON.stringify(KEY), `${KEY.readKey}`]).toEqual([
      'GroupKey(redacted)',
      '"GroupKey(redacted)"',
      'GroupKey(redacted)',
    ]);
    expect(writeKey('secret of the writers').readKey.reveal()).toBe(KEY.readKey.reveal());
    expect(writeKey('another').readKey.reveal()).not.toBe(KEY.readKey.reveal());
  });
});
