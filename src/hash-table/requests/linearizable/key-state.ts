/**
 * Derives from a quorum's promises which record a round builds on (Base lemma), and which of its
 * commands have already taken effect (Once lemma). docs/internals/consensus.md defines the terms and
 * the lemmas.
 */

import type { Address } from '../../../host/base/address';
import type { ChangeResult } from '../../data/change';
import {
  compareVersions,
  covers,
  isSameVersion,
  laterVersion,
  newest,
  NO_VERSION,
} from '../../data/record';
import type { StoredRecord, Version } from '../../../host/stored-record';
import { APPLIED } from '../command';
import type { Quorum } from '../quorum';
import { isBallot } from './ballot';
import type { Head } from './key-histories';
import type { Evidence, InheritedReceipt, KeyCommand, KeyPromise, Lineage, Span } from './messages';
import { nameOf } from './receipts';

export interface ReceivedPromise {
  readonly from: Address;
  readonly promise: KeyPromise;
}

export interface KeyStateInput {
  readonly promises: readonly ReceivedPromise[];
  readonly quorum: Quorum;
  /** The key's replicas, without pending ones. */
  readonly replicas: readonly Address[];
  /** The local replica's latest round and its lineage, which the promises omit to save space. */
  readonly held: Head | undefined;
  /** A ballot that the coordinator has seen chosen. */
  readonly lastChosen: Version;
  /** Whether a command with this version may still be retried. */
  readonly isRecent: (version: Version) => boolean;
}

/**
 * What became of a command's earlier attempts: one took effect (its result, or `result lost` if
 * that was too large to keep), none can take effect (`new`), or the evidence is `missing`.
 */
export type Finding = ChangeResult | 'new' | 'missing' | 'result lost';

interface Report extends ReceivedPromise {
  readonly evidence: Evidence;
}

/** With this many replicas, one that does not reply can leave the count of witnesses undecided. */
export const REPLICAS_NEEDING_ALL_WITNESSES = 5;

export class KeyState {
  readonly record: StoredRecord | undefined;
  /** The earlier rounds whose receipts this round must pass on. */
  readonly lineage: Lineage;
  /** Whether this round discards the lineage, so that retries of older commands end as unknown. */
  readonly losesEvidence: boolean;
  /** A command with a stamp above this version has left evidence if it took effect. */
  readonly since: Version;
  private readonly reports: readonly Report[];
  private readonly receipts = new Map<string, InheritedReceipt>();
  private readonly spans: Span[] = [];

  constructor(private readonly input: KeyStateInput) {
    const { promises, quorum, replicas, held, lastChosen, isRecent } = input;
    this.reports = promises.map(({ from, promise }) => ({
      from,
      promise,
      evidence: promise.evidence!,
    }));
    // Every quorum satisfies the Base lemma, so use the one that has forgotten the least.
    const [members, unknown] = bestOf(this.reports, unknownUpTo, (nodes) => quorum.isMetBy(nodes));
    // Receipts that have left the lineage are on a quorum, so any majority has them too.
    const [, forgotten] = bestOf(
      this.reports.filter(({ from }) => replicas.includes(from)),
      ({ forgotten: version }) => version,
      (nodes) => nodes.length >= majorityOf(replicas),
    );
    const record = members.map(({ promise }) => promise.record).reduce(newest);
    const base = record?.version ?? NO_VERSION;
    const latest = members.reduce((a, b) =>
      covers(a.evidence.accepted, b.evidence.accepted) ? a : b,
    ).evidence;
    const { accepted } = latest;
    const found =
      held !== undefined && isSameVersion(held.ballot, accepted) ? held.lineage : latest.lineage;
    this.record = record;
    // A forgotten round may have superseded the latest known one, whose receipts would then confirm
    // commands that never took effect (Once lemma).
    this.losesEvidence = !covers(accepted, unknown) && (found !== undefined || isRecent(unknown));
    if (found === undefined || this.losesEvidence)
      this.lineage = { since: unknown, chosen: [], pending: [] };
    else {
      const holders = this.reports.filter(({ evidence }) =>
        isSameVersion(evidence.accepted, accepted),
      );
      const isChosen =
        isSameVersion(accepted, lastChosen) || quorum.isMetBy(holders.map(({ from }) => from));
      this.lineage = isChosen ? { since: found.since, chosen: found.pending, pending: [] } : found;
    }
    this.since = laterVersion(forgotten, this.lineage.since);
    for (const round of [...this.lineage.chosen, ...this.lineage.pending])
      this.learn(round.receipts, [round]);
    for (const { evidence } of this.reports) this.learn(evidence.receipts, evidence.spans);
    this.spans.push({ base, ballot: input.promises[0]!.promise.ballot });
  }

  /**
   * Whether building on `record` satisfies the Adoption lemma. A plain put on a minority may have
   * begun after a newer put completed, and promises made before either put do not reveal that. The
   * round therefore needs a quorum of promises that were made after the put began.
   * @param seen the versions that the coordinator had seen before it sent the prepare
   */
  mayBuildOnRecord(seen: readonly Version[]): boolean {
    const base = this.record?.version ?? NO_VERSION;
    const isBase = (version = NO_VERSION) => isSameVersion(version, base);
    if (isBallot(base) || isBase(NO_VERSION) || seen.some(isBase)) return true;
    const holders = this.reports.filter(({ promise }) => isBase(promise.record?.version));
    return this.input.quorum.isMetBy(holders.map(({ from }) => from));
  }

  find(command: KeyCommand): Finding {
    const { type, stamp } = command;
    const receipt = this.receipts.get(nameOf(command));
    if (receipt !== undefined) return receipt.result ?? 'result lost';
    const isPut = type === 'put' || type === 'ordered put';
    // A put took effect if a round built on it. An ordered put also counts as overwritten by a
    // newer put, because its stamp exceeds every write that had completed when it began (Order
    // lemma). That does not hold for a write that had been purged by then.
    const isNewerPut = (base: Version) => covers(base, stamp) && !this.mayBePurged(base);
    const isBuiltOn = ({ base }: Span) =>
      !isBallot(base) &&
      (isSameVersion(base, stamp) || (type === 'ordered put' && isNewerPut(base)));
    if (isPut && this.spans.some(isBuiltOn)) return APPLIED;
    if (covers(this.since, stamp)) return 'missing';
    // A put that a round passed over can never take effect at its stamp (Base lemma).
    const isSkipped = ({ base, ballot }: Span) => covers(stamp, base) && covers(ballot, stamp);
    return type !== 'put' || this.spans.some(isSkipped) ? 'new' : this.findOverwrittenPut(stamp);
  }

  /** A purge makes the replicas report that they have forgotten the key's earlier versions. */
  private mayBePurged(version: Version): boolean {
    return (
      covers(this.since, version) && !isSameVersion(version, this.record?.version ?? NO_VERSION)
    );
  }

  /**
   * Decides whether a plain put took effect before a newer plain put replaced it. No round saw it,
   * so the only evidence is its witnesses: the replicas that stored it while they had nothing
   * newer.
   */
  private findOverwrittenPut(stamp: Version): Finding {
    const { replicas } = this.input;
    const majority = majorityOf(replicas);
    const remembering = this.reports.filter(
      ({ from, evidence }) => replicas.includes(from) && !covers(evidence.forgotten, stamp),
    );
    const witnesses = remembering.filter(({ evidence }) =>
      evidence.witnessed.some((each) => isSameVersion(each, stamp)),
    ).length;
    // The put's coordinator had nothing newer either (Witness lemma), and is a witness only if
    // another replica stored the put too. One witness therefore proves two such replicas. Several
    // witnesses prove no additional one, because the coordinator may be among them.
    const hadNothingNewer = witnesses === 1 ? 2 : witnesses;
    // If those replicas intersect every majority, no newer write had completed when the put began,
    // so it may count as applied and then overwritten (Order lemma).
    if (hadNothingNewer + majority > replicas.length) return APPLIED;
    // A put that was read or acknowledged has a majority of witnesses. If the other replicas rule
    // that out, the put may be applied now (Once lemma).
    const lacking = remembering.length - witnesses;
    return lacking + majority > replicas.length ? 'new' : 'missing';
  }

  private learn(receipts: readonly InheritedReceipt[], spans: readonly Span[]): void {
    this.spans.push(...spans);
    for (const receipt of receipts) {
      const name = nameOf(receipt);
      if (this.receipts.get(name)?.result === undefined) this.receipts.set(name, receipt);
    }
  }
}

function majorityOf(replicas: readonly Address[]): number {
  return Math.floor(replicas.length / 2) + 1;
}

/** The version up to which a replica may have the record of a round without its lineage. */
function unknownUpTo({ forgotten, copied }: Evidence): Version {
  return laterVersion(forgotten, copied);
}

/** Picks reports in ascending order of a bound until they suffice. Also returns the last bound. */
function bestOf(
  reports: readonly Report[],
  boundOf: (evidence: Evidence) => Version,
  isEnough: (nodes: readonly Address[]) => boolean,
): [members: Report[], bound: Version] {
  const sorted = reports.toSorted((a, b) =>
    compareVersions(boundOf(a.evidence), boundOf(b.evidence)),
  );
  const nodes = sorted.map(({ from }) => from);
  let count = 1;
  while (count < nodes.length && !isEnough(nodes.slice(0, count))) count++;
  return [sorted.slice(0, count), boundOf(sorted[count - 1]!.evidence)];
}
