/**
 * Checks the lemmas of docs/internals/consensus.md for one key. A lemma that relates two steps is
 * checked at both, because a late reply can make either of them the last.
 */

import type { Address } from '../../../host/base/address';
import { covers, laterVersion, NO_VERSION } from '../../../hash-table/data/record';
import type { Version } from '../../../host/stored-record';
import { isBallot } from '../../../hash-table/requests/linearizable/ballot';

export type Lemma = 'Base' | 'Read' | 'Order' | 'Adoption' | 'Once' | 'Witness' | 'Purge';

/** A command under its stamp, or a round under its ballot. Numbers are event IDs. */
export interface Write {
  readonly key: KeyLemmas;
  readonly version: Version;
  /** The first event that mentions the version. */
  readonly began: number;
  /** The newest write that had completed by then. */
  readonly predecessor: Write | undefined;
  /** For a round, the writes that take effect with it: its base and its lineage. */
  readonly ancestors: Write[];
  /** For a command, the rounds that applied it, and itself if it was sent as a plain put. */
  readonly attempts: Write[];
  /** The inverse of `attempts`. */
  readonly applies: Write[];
  /** For a round, the commands that it answers. */
  answers?: readonly Write[];
  /**
   * For a round, the one at which its lineage was cut off. The round builds on it if the lineage was
   * only too large to send, but perhaps not if the replicas had forgotten it.
   */
  cutOff?: Write | undefined;
  base?: Version;
  /** When it was sent to the replicas to be stored. */
  proposed?: number;
  tookEffect?: number;
  /** When a quorum had acknowledged it, or a read returned it. */
  completed?: number;
  /** Whether its client chose the stamp after a read, so that it needs no witnesses. */
  isOrdered?: boolean;
  /** The replicas that returned it to a read. */
  readFrom?: Set<Address>;
  /** For a plain put, its coordinators and the replicas that have stored it or are storing it. */
  witnesses?: Set<Address>;
  /** The witnesses that a round can know of: the coordinators, and those that have told a round. */
  knownWitnesses?: Set<Address>;
  /** For a round, when each replica last sent its promise. */
  promises?: Map<Address, number>;
}

export class KeyLemmas {
  newestCompleted: Write | undefined;
  newestTombstone = NO_VERSION;
  /** Versions up to this one may have vanished with a purged tombstone. */
  purged = NO_VERSION;
  /** Plain puts and rounds, in version order. Searches start at the end, near their results. */
  private readonly proposals: Write[] = [];

  constructor(
    /** The fewest replicas that the key has had. */
    public replicas: number,
    readonly report: (lemma: Lemma, problem: string, ...events: (number | undefined)[]) => void,
    /** Whether the manual allows a command to be applied a second time. */
    private readonly mayRepeat: (command: Write) => boolean,
  ) {}

  propose(write: Write, commands: readonly Write[], event: number): void {
    write.proposed = event;
    this.proposals.splice(this.indexAbove(write.version), 0, write);
    for (const command of commands) {
      if (command.attempts.includes(write))
        this.report('Once', 'applied a command twice in one round', command.began);
      command.attempts.push(write);
      write.applies.push(command);
    }
    this.checkConflicts(write);
  }

  complete(write: Write, event: number): void {
    if (write.completed !== undefined) return;
    write.completed = event;
    if (covers(write.version, this.newestCompleted?.version ?? NO_VERSION))
      this.newestCompleted = write;
    if (write.tookEffect === undefined) this.takeEffect(write, event);
    else this.checkConflicts(write);
  }

  read(write: Write, event: number): void {
    const isOnMajority = 2 * (write.readFrom?.size ?? 0) > this.replicas;
    if (write.completed === undefined && !isOnMajority && !covers(this.purged, write.version))
      this.report('Read', 'returned a record that a round can still pass over', write.proposed);
    this.complete(write, event);
  }

  takeEffect(last: Write, event: number): void {
    if (last.tookEffect !== undefined) return;
    const writes = new Set([last]);
    for (const write of writes) {
      write.tookEffect = event;
      this.checkOrder('Order', 'gave effect to a write', write);
      this.checkConflicts(write);
      for (const each of write.ancestors) if (each.tookEffect === undefined) writes.add(each);
    }
    for (const { answers = [], proposed, cutOff } of writes)
      for (const command of answers) {
        if (command.attempts.some(hasEffect) || this.isAbsorbed(command)) continue;
        if (cutOff !== undefined && includes(cutOff, command)) this.takeEffect(cutOff, event);
        else if (command.proposed !== undefined) this.takeEffect(command, event);
        else this.report('Once', 'confirmed a command that had no effect', proposed, command.began);
      }
  }

  /** Checks a command that a round answers, if only witnesses can justify the answer. */
  checkOverwritten(put: Write): void {
    const { witnesses, knownWitnesses, attempts, isOrdered, version } = put;
    if (witnesses === undefined || attempts.length > 1 || isOrdered === true) return;
    if (this.above(version).some(({ ancestors }) => ancestors.includes(put))) return;
    this.checkOrder('Order', 'counted a put as overwritten', put);
    // A lone known witness implies a second one.
    const count = Math.min(witnesses.size, Math.max(2, knownWitnesses!.size));
    if (2 * count < this.replicas)
      this.report('Witness', 'counted a put as overwritten with too few witnesses', put.proposed);
  }

  /** Only promises sent after a put began can show that no newer write had completed by then. */
  checkAdoption({ promises }: Write, base: Write): void {
    this.checkOrder('Adoption', 'built a round on a write', base);
    if (base.witnesses === undefined || promises === undefined) return;
    const later = [...promises.values()].filter((event) => event > base.began);
    if (2 * later.length < this.replicas)
      this.report('Adoption', 'built a round on a put that began after its promises', base.began);
  }

  checkOrder(lemma: Lemma, action: string, { version, began, predecessor }: Write): void {
    if (predecessor === undefined || this.isCurrent(version, predecessor.version)) return;
    const problem = `${action} although it began after a newer write had completed`;
    this.report(lemma, problem, began, predecessor.completed);
  }

  /** Whether `other` is no newer than a version, or may have been purged. */
  isCurrent(version: Version, other: Version): boolean {
    return covers(version, other) || covers(this.purged, other);
  }

  /** An ordered put may take effect just before any newer plain put that a round has built on. */
  private isAbsorbed({ isOrdered = false, version }: Write): boolean {
    const hasNewerPut = ({ base = NO_VERSION }: Write) => !isBallot(base) && covers(base, version);
    return isOrdered && this.above(version).filter(hasEffect).some(hasNewerPut);
  }

  private checkConflicts(write: Write): void {
    for (const other of this.above(laterVersion(write.base ?? write.version, this.purged))) {
      const [earlier, round] = inOrder(write, other);
      if (isConflict(earlier, round) && !this.isCurrent(round.base!, earlier.version))
        this.reportConflict('Base', 'let a round pass over a write', earlier, round);
    }
    for (const command of write.applies)
      for (const other of command.attempts) {
        const [earlier, round] = inOrder(write, other);
        if (isConflict(earlier, round) && !this.mayRepeat(command))
          this.reportConflict('Once', 'let a round repeat a write', earlier, round);
      }
  }

  private reportConflict(lemma: Lemma, action: string, earlier: Write, round: Write): void {
    const { proposed, completed, tookEffect } = earlier;
    const problem = `${action} that took effect`;
    this.report(lemma, problem, round.proposed, proposed, completed ?? tookEffect);
  }

  private above(version: Version): Write[] {
    return this.proposals.slice(this.indexAbove(version));
  }

  private indexAbove(version: Version): number {
    return this.proposals.findLastIndex((each) => covers(version, each.version)) + 1;
  }
}

function hasEffect({ tookEffect }: Write): boolean {
  return tookEffect !== undefined;
}

/** Whether a command takes effect if a round does. */
function includes(round: Write, { attempts }: Write): boolean {
  return attempts.some((attempt) => attempt === round || round.ancestors.includes(attempt));
}

function inOrder(a: Write, b: Write): [Write, Write] {
  return covers(b.version, a.version) ? [a, b] : [b, a];
}

/** Whether a round is wrong if it ignores a write with a lower version. */
function isConflict(earlier: Write, round: Write): boolean {
  if (earlier === round || round.base === undefined) return false;
  return earlier.completed !== undefined || (hasEffect(earlier) && hasEffect(round));
}
