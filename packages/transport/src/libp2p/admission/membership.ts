import type { NetworkId, Runtime, Scope } from '@mosaik/primitives';
import { absolutePath, HAS_FILES, readBytes, replaceFile } from '#platform/files';
import { Membership } from '../../membership/membership.ts';
import { persistRevocations } from '../../membership/persistence.ts';
import type { Identity } from '../identity.ts';
import { verifySignature } from '../keys.ts';
import type { Libp2pTransportOptions } from '../options.ts';
import { usePass } from './pass-file.ts';

interface OpenMembershipOptions {
  readonly options: Libp2pTransportOptions;
  readonly runtime: Runtime;
  readonly network: NetworkId;
  readonly identity: Identity;
}

/** The membership of this node, and the files that belong to it. */
export interface OpenedMembership {
  readonly membership: Membership;
  /** Loads the saved revocations. Then saves new ones, and renews the pass when its file changes, until `scope` closes. */
  followFiles(scope: Scope): Promise<void>;
}

/**
 * Creates the membership of this node from its options, and reads its pass.
 *
 * @throws {InvalidArgumentError} when the pass cannot be read, or is not for this node.
 */
export async function openMembership({
  options: { authorities, pass, revocations },
  runtime,
  network,
  identity,
}: OpenMembershipOptions): Promise<OpenedMembership> {
  const self = identity.peerId;
  const membership = new Membership({ runtime, network, self, authorities, verify: verifySignature });
  const passFile = pass === undefined ? undefined : await usePass(membership, pass);
  const given = revocations ?? (passFile && `${pass}.revoked`);
  const path = given && absolutePath(given);
  return {
    membership,
    async followFiles(scope) {
      passFile?.watch(scope, membership);
      if (!membership.isRequired || path === undefined) return;
      const file = {
        read: () => readBytes(path),
        write: (content: Uint8Array) => replaceFile(path, content),
      };
      // In a browser, reading fails with the reason.
      await (HAS_FILES ? persistRevocations(membership, { file, scope }) : file.read());
    },
  };
}
