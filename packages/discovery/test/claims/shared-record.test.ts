import { uniqueId } from '@mosaik/primitives';
import { expect, it } from 'vitest';
import type { ClaimRecord } from '../../src/index.ts';
import { inWorld, startNode } from '../sim/cluster.ts';

const CLAIM = { key: uniqueId('a group'), isDurable: true, onChange: () => {} };

/** A record that only one node can lock at a time. */
function createRecord(): ClaimRecord {
  let kept: string | undefined;
  let isLocked = false;
  const unlock = async (): Promise<void> => {
    isLocked = false;
  };
  return {
    read: async () => kept,
    write: async (text) => {
      kept = text;
    },
    lock: async () => {
      if (isLocked) return undefined;
      isLocked = true;
      return unlock;
    },
  };
}

it('a node does not start with the record of a running arbiter, so a group on disk is not founded twice', () =>
  inWorld({ seed: 1 }, async (world) => {
    const claimRecord = createRecord();
    const host = world.host('arbiter');
    const arbiter = await startNode(host, { claimRecord, isNewNetwork: true });
    arbiter.discovery.claim(CLAIM).keep();
    await world.sleep(2_000);
    const second = await startNode(world.host('second'), { claimRecord }).catch((error: Error) => error);
    await arbiter.discovery.close();
    host.crash();
    host.restart();
    await startNode(host, { claimRecord });
    const newcomer = await startNode(world.host('newcomer'), { bootstrap: ['sim://arbiter'] });
    const claim = newcomer.discovery.claim(CLAIM);
    claim.seek(true);
    await world.sleep(4_000);
    expect(claim.state.kind).not.toBe('granted');
    expect(second).toMatchObject({
      code: 'ERR_STATE_FILE',
      message: expect.stringContaining('another node'),
    });
  }));

it('a node that cannot read its record releases the lock', () =>
  inWorld({ seed: 1 }, async (world) => {
    const claimRecord = createRecord();
    await claimRecord.write('{');
    await expect(startNode(world.host('arbiter'), { claimRecord })).rejects.toThrow('cannot be read');
    expect(await claimRecord.lock?.()).toBeDefined();
  }));
