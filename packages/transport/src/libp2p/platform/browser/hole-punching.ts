import type * as Node from '../node/hole-punching.ts';

/** A browser cannot choose the local port of a connection, so hole punching is impossible. */
export class HolePuncher implements Pick<Node.HolePuncher, keyof Node.HolePuncher> {
  portTo(): undefined {}

  seenAt(): undefined {}

  /** Rejects, because links would otherwise wait for a direct connection. A peer that dials through a relay cannot know that this node is a tab. */
  async connect(): Promise<never> {
    throw new Error('a tab cannot punch holes');
  }
}
