import { randomInt } from '@mosaik/primitives';
import type { Raft } from '@mosaik/raft';
import { simulated } from '@mosaik/raft-log/simulated';
import { CommandError } from '@mosaik/state-machine';
import { isSwitch } from '@mosaik/state-machine/applier';
import { createDisk, type Disk, type Host, type World } from '@mosaik/testing';
import { CommandsError } from '../../../src/errors.ts';
import type { GroupsTestOptions } from '../../../src/options.ts';
import { inWorld } from '../../support/world.ts';
import { adding, type Program, type Running, startProgram } from './versions.ts';

/** A guarantee for a group whose members are upgraded one by one was violated. */
export type Promised = 'durability' | 'equal states' | 'one version at a time' | 'availability' | 'progress';

export class UpgradeError extends Error {
  readonly promised: Promised;

  constructor(promised: Promised, message: string) {
    super(`${promised}: ${message}`);
    this.promised = promised;
  }
}

export interface UpgradeResult {
  readonly acknowledged: number;
  /** Items that were added before the switch. */
  readonly before: number;
  /** Acknowledged items that were added after the switch. */
  readonly after: number;
  /** Calls of the new version that were refused before the switch. */
  readonly refused: number;
}

interface Site {
  readonly host: Host;
  readonly disk: Disk;
  program: Program;
  running: Running | undefined;
}

/**
 * Runs a rolling upgrade under load. Everything follows from the seed: members get the new program in any order, and some return to the old one in
 * between. They crash, are cut off, and others join with either program.
 *
 * @throws {Error} caused by an {@link UpgradeError} if a guarantee was violated.
 */
export async function runUpgrade(seed: number, rules?: GroupsTestOptions['rules']): Promise<UpgradeResult> {
  let result: UpgradeResult | undefined;
  await inWorld({ seed: `upgrade ${seed}` }, async (world) => {
    const swarm = new Swarm(world, rules);
    try {
      result = await swarm.run();
    } catch (error) {
      throw new Error(`seed ${seed}: ${(error as Error).message}\n${swarm.log.join('\n')}`, { cause: error });
    }
  });
  return result as UpgradeResult;
}

class Swarm {
  readonly log: string[] = [];
  readonly #world: World;
  readonly #rules: GroupsTestOptions['rules'];
  readonly #sites: Site[] = [];
  /** Position of each acknowledged number. */
  readonly #acknowledged = new Map<number, number>();
  /** Numbers that are certainly not in the list. */
  readonly #notApplied = new Set<number>();
  #lastId = 0;
  #refused = 0;
  /** Belongs to a command on which the machine has failed. */
  #misread: string | undefined;
  #isOver = false;
  #isIdle = false;
  /** Whether all members have the new program and the switch is near. If there are many commands, some are applied before it. */
  #isSwitching = false;
  readonly #snapshotEvery: number;
  readonly #repeatsSwitches: boolean;

  constructor(world: World, rules: GroupsTestOptions['rules']) {
    this.#world = world;
    this.#rules = rules;
    this.#snapshotEvery = this.#chance(0.5) ? 10 + this.#below(60) : 10_000;
    this.#repeatsSwitches = this.#chance(0.5);
  }

  async run(): Promise<UpgradeResult> {
    const count = 1 + this.#below(5);
    for (let index = 0; index < count; index++) await this.#add(1);
    await this.#until('the group is formed', () => this.#isWhole());
    const clients = Array.from({ length: 3 }, () => this.#client());
    await this.#upgradeAll();
    this.#world.faults.clear();
    this.#isIdle = this.#chance(0.3);
    for (const site of this.#sites) if (site.running === undefined) await this.#start(site, 2);
    this.#isSwitching = true;
    await this.#until('the group is switched', () => this.#isUpgraded());
    this.#isSwitching = false;
    this.#isIdle = false;
    // A restarted member gets its state from the log, its snapshot, or another member.
    for (const site of this.#sites) if (this.#chance(0.5)) await this.#restart(site, 2);
    await this.#until('all members are back', () => this.#isUpgraded());
    // All clients may still wait for calls to members that have restarted since.
    const { size } = this.#acknowledged;
    await this.#until('commands are acknowledged again', () => this.#acknowledged.size > size + 3);
    await this.#world.sleep(500);
    this.#isOver = true;
    await Promise.all(clients);
    return await this.#check();
  }

  async #upgradeAll(): Promise<void> {
    while (this.#sites.some(({ program }) => program === 1)) {
      await this.#world.sleep(this.#world.runtime.random() * 800);
      this.#look();
      await this.#disturb(this.#sites[this.#below(this.#sites.length)] as Site);
    }
  }

  async #disturb(site: Site): Promise<void> {
    const chance = this.#world.runtime.random();
    if (chance < 0.15) await this.#restart(site, site.program);
    else if (chance < 0.25) this.#cutOff(site);
    else if (chance < 0.3) await this.#idle();
    else if (chance < 0.4) await this.#join();
    else if (chance < 0.5 && this.#hasOther(site)) await this.#restart(site, 1);
    else if (site.program === 1) await this.#restart(site, 2);
  }

  /** Pauses the clients until the group is idle. */
  async #idle(): Promise<void> {
    this.#note('idle');
    this.#isIdle = true;
    await this.#world.sleep(5_000 + this.#world.runtime.random() * 15_000);
    this.#isIdle = false;
  }

  async #join(): Promise<void> {
    if (this.#sites.length < 7) await this.#add(this.#chance(0.5) ? 1 : 2);
  }

  /** Another member has the old program, so the group cannot have been switched. */
  #hasOther(site: Site): boolean {
    return this.#sites.some((other) => other !== site && other.program === 1);
  }

  #cutOff({ host }: Site): void {
    this.#note(`cut off ${host.name}`);
    const cut = this.#world.faults.isolate(host);
    this.#world.runtime.setTimer(this.#world.runtime.random() * 3_000, () => cut.heal());
  }

  async #add(program: Program): Promise<void> {
    const host = this.#world.host(`n${this.#sites.length}`);
    const disk = createDisk(host, { runtime: this.#world.runtime, syncMs: 1 });
    const site: Site = { host, disk, program, running: undefined };
    this.#sites.push(site);
    await this.#start(site, program);
  }

  async #restart(site: Site, program: Program): Promise<void> {
    const { running, host } = site;
    site.running = undefined;
    if (this.#chance(0.5)) await Promise.race([running?.close(), this.#world.sleep(6_000)]);
    host.crash({ mode: this.#chance(0.5) ? 'kill' : 'powerLoss' });
    await this.#world.sleep(this.#world.runtime.random() * 1_000);
    host.restart();
    // The switch does not wait for a learner that was removed when it closed, so the last one must return with the new program.
    const maySwitch = !this.#hasOther(site) && this.#hasLeft(running);
    await this.#start(site, maySwitch ? 2 : program);
  }

  #hasLeft(closed: Running | undefined): boolean {
    const member = closed?.group.stats.member;
    const others = this.#sites.flatMap(({ running }) => running?.group.stats ?? []);
    return others.some(
      ({ voters, learners }) => voters.length > 0 && ![...voters, ...learners].some((id) => id === member),
    );
  }

  async #start(site: Site, program: Program): Promise<void> {
    this.#note(`start ${site.host.name} with version ${program}`);
    site.program = program;
    site.running = await startProgram(site.host, {
      program,
      bootstrap: this.#sites.filter((other) => other !== site).map(({ host }) => `sim://${host.name}`),
      storage: simulated(site.disk),
      consensus: { snapshotEvery: this.#snapshotEvery, retainEntries: 5 },
      rules: this.#rules,
      watchCore: this.#repeatsSwitches ? repeatingSwitches : undefined,
    });
  }

  async #client(): Promise<void> {
    while (!this.#isOver) {
      await this.#world.sleep(this.#world.runtime.random() * (this.#isSwitching ? 4 : 200));
      const { running, program } = this.#sites[this.#below(this.#sites.length)] as Site;
      if (running !== undefined && !this.#isIdle) await this.#operate(running, program);
    }
  }

  async #operate({ group }: Running, program: Program): Promise<void> {
    const id = ++this.#lastId;
    const isMark = program === 2 && this.#chance(0.1);
    const limit = new AbortController();
    const { signal } = limit;
    const call = group.execute(isMark ? { mark: id } : adding(program, id), { signal }).then(
      ({ result }) => void this.#acknowledged.set(id, result),
      (error: unknown) => {
        const isKnown = error instanceof CommandError || error instanceof CommandsError;
        if (isKnown && error.effect === 'notApplied') this.#notApplied.add(id);
        if (isKnown && error.code === 'ERR_VERSION_NOT_ACTIVE') this.#refused++;
        if (isKnown && error.code === 'ERR_COMMAND_FAILED') this.#misread = error.message;
      },
    );
    await Promise.race([call, this.#world.sleep(2_000)]);
    limit.abort();
  }

  async #check(): Promise<UpgradeResult> {
    this.#look();
    if (this.#misread !== undefined) throw new UpgradeError('one version at a time', this.#misread);
    const groups = this.#sites.map(({ running }) => (running as Running).group);
    const lists = await Promise.all(groups.map(async (group) => (await group.query(null, 'strong')).result));
    const [list = []] = lists;
    for (const other of lists)
      if (other.join() !== list.join()) throw new UpgradeError('equal states', `${other}\n${list}`);
    for (const [id, place] of this.#acknowledged)
      if (idOf(list[place - 1]) !== id)
        throw new UpgradeError('durability', `${id} is not at ${place}: ${list}`);
    const ids = list.map(idOf);
    if (new Set(ids).size < ids.length) throw new UpgradeError('durability', `applied twice: ${list}`);
    const refused = ids.find((id) => this.#notApplied.has(id));
    if (refused !== undefined)
      throw new UpgradeError('durability', `${refused} was reported as not applied, but was`);
    const before = list.filter((item) => item.startsWith('1:')).length;
    if (!list.slice(0, before).every((item) => item.startsWith('1:')))
      throw new UpgradeError('one version at a time', `${list}`);
    await Promise.all(this.#sites.map(({ running }) => running?.close()));
    const after = [...this.#acknowledged.values()].filter((place) => place > before).length;
    return { acknowledged: this.#acknowledged.size, before, after, refused: this.#refused };
  }

  /** Reports of members that must not occur. */
  #look(): void {
    for (const { running, host } of this.#sites) {
      const { code, text } = running?.group.why() ?? {};
      if (code === 'diverged') throw new UpgradeError('equal states', `${host.name}: ${text}`);
      if (code === 'version' || code === 'failed')
        throw new UpgradeError('availability', `${host.name}: ${text}`);
    }
  }

  #isUpgraded(): boolean {
    return this.#sites.every(({ running }) => running?.group.when().upgraded().isMet);
  }

  #isWhole(): boolean {
    return this.#sites.every(({ running }) => {
      const { voters = [], learners = [] } = running?.group.stats ?? {};
      return voters.length + learners.length === this.#sites.length;
    });
  }

  async #until(what: string, predicate: () => boolean): Promise<void> {
    const check = (): boolean => {
      this.#look();
      return predicate();
    };
    await this.#world.until(check, { withinMs: 60_000 }).catch((thrown: unknown) => {
      if (thrown instanceof UpgradeError) throw thrown;
      const reasons = this.#sites.map(({ host, running }) => `${host.name}: ${running?.group.why().text}`);
      throw new UpgradeError('progress', `not within a minute: ${what}\n${reasons.join('\n')}`);
    });
  }

  #below(count: number): number {
    return randomInt(this.#world.runtime, count);
  }

  #chance(probability: number): boolean {
    return this.#world.runtime.random() < probability;
  }

  #note(what: string): void {
    this.log.push(`${this.#world.now.toFixed(0)} ${what}`);
  }
}

/** Two consecutive leaders can both switch the group. */
function repeatingSwitches(raft: Raft): Raft {
  return {
    ...raft,
    propose: (commands) => raft.propose(commands.flatMap((data) => (isSwitch(data) ? [data, data] : [data]))),
  };
}

function idOf(item = ''): number {
  return Number.parseInt(item.slice(2), 10);
}
