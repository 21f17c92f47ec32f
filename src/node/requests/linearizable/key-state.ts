/**
 * Combines the promises of a quorum into the key's newest record, and into what is known about the
 * commands that led to it.
 */

import type { Address } from '../../base/address';
import type { ChangeResult } from '../../data/change';
import {
  compareVersions,
  covers,
  isSameVersion,
  laterVersion,
  newest,
  NO_VERSION,
  type StoredRecord,
  type Version,
} from '../../data/record';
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
  /** The lineage that the prepare asked the replicas to omit. */
  readonly held: Head | undefined;
  /** A ballot that the coordinator has seen chosen. */
  readonly lastChosen: Version;
  /** See `KeyHistories.isRecent`. */
  readonly isRecent: (version: Version) => boolean;
}

/** A write has taken effect with a result, or has not (`new`), or the evidence is `missing`. */
export type Finding = ChangeResult | 'new' | 'missing' | 'result lost';

interface Report extends ReceivedPromise {
  readonly evidence: Evidence;
}

export class KeyState {
  readonly record: StoredRecord | undefined;
  /** The rounds that the next round builds on. */
  readonly lineage: Lineage;
  /** Whether the lineage starts anew, so that later rounds cannot decide on a command below it. */
  readonly losesEvidence: boolean;
  /** Every write that took effect with a higher stamp has left evidence. */
  readonly since: Version;
  private readonly reports: readonly Report[];
  private readonly receipts = new Map<string, InheritedReceipt>();
  private readonly spans: Span[] = [];

  constructor(private readonly input: KeyStateInput) {
    const { promises, quorum, replicas, held, lastChosen, isRecent } = input;
    this.reports = promises.map(({ from, promise }) => ({
      from,
      promise,
      evidence: evidenceOf(promise),
    }));
    // Any quorum will do, so use the one that remembers the most.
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
    // The latest receipts must be dropped if a later round may have been forgotten.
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
    let since = laterVersion(forgotten, this.lineage.since);
    for (const round of [...this.lineage.chosen, ...this.lineage.pending])
      this.learn(round.receipts, [round]);
    for (const { promise, evidence } of this.reports) {
      this.learn(evidence.receipts, evidence.spans);
      // A replica of release 0.3 has the complete receipts of its own record.
      const { list, since: from } = promise.receipts;
      if (
        promise.evidence !== undefined ||
        !isSameVersion(promise.record?.version ?? NO_VERSION, base)
      )
        continue;
      this.learn(list, [{ base: from, ballot: base }]);
      if (covers(since, from)) since = from;
    }
    this.since = since;
    this.spans.push({ base, ballot: input.promises[0]!.promise.ballot });
  }

  /**
   * Whether the round may build on `record`. If a later put replaces the round, the round and its base
   * count as overwritten. That is wrong if the base is a put that began after the later one had
   * completed, so a quorum must have promised after the base began.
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
    // A round built on this put, or on a later one. The later put had not completed when an ordered
    // put began, so it may have overwritten that at once.
    const isBuiltOn = ({ base }: Span) =>
      !isBallot(base) && (type === 'put' ? isSameVersion(base, stamp) : covers(base, stamp));
    if (isPut && this.spans.some(isBuiltOn)) return APPLIED;
    if (covers(this.since, stamp)) return 'missing';
    const isSkipped = ({ base, ballot }: Span) => covers(stamp, base) && covers(ballot, stamp);
    return type !== 'put' || this.spans.some(isSkipped) ? 'new' : this.findOverwrittenPut(stamp);
  }

  /** Decides on a plain put whose stamp lies below that of a later plain put, with no round between. */
  private findOverwrittenPut(stamp: Version): Finding {
    const { replicas } = this.input;
    const majority = majorityOf(replicas);
    const remembering = this.reports.filter(
      ({ from, evidence }) => replicas.includes(from) && !covers(evidence.forgotten, stamp),
    );
    const witnesses = remembering.filter(({ evidence }) =>
      evidence.witnessed.some((each) => isSameVersion(each, stamp)),
    ).length;
    // A lone witness stands for two replicas that had nothing newer: either it is not the put's
    // coordinator, or it is and got the put back from another replica. Beyond that, the coordinator
    // must not be added, because it may be one of the witnesses.
    const hadNothingNewer = witnesses === 1 ? 2 : witnesses;
    // If they intersect every quorum, no later write had completed when the put began, so it can
    // count as applied and then overwritten.
    if (hadNothingNewer + majority > replicas.length) return APPLIED;
    // Otherwise it can be applied now, provided that no read can have returned it.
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

function evidenceOf({ evidence, record }: KeyPromise): Evidence {
  if (evidence !== undefined) return evidence;
  const forgotten = record?.version ?? NO_VERSION;
  return {
    forgotten,
    copied: NO_VERSION,
    accepted: NO_VERSION,
    lineage: undefined,
    receipts: [],
    witnessed: [],
    spans: [],
  };
}

/** The version up to which a replica may have the record of a round without its lineage. */
function unknownUpTo({ forgotten, copied }: Evidence): Version {
  return laterVersion(forgotten, copied);
}

/** Returns the reports with the lowest bounds that are enough, and the highest of those bounds. */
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
