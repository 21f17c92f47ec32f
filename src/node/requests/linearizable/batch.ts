/**
 * Applies a batch of commands to the newest state that a quorum has promised, each at most once.
 *
 * Another coordinator may have adopted an attempt that seemed to fail, so a command is applied only
 * with evidence that it has not taken effect: its stamp is above `Receipts.since`, and it has no
 * receipt.
 */

import {
  laterVersion,
  compareVersions,
  covers,
  isAlive,
  isSameVersion,
  newest,
  NO_VERSION,
} from '../../data/record';
import { type StoredRecord, tombstone, type Version } from '../../data/record';
import { applyChange, type Entry } from '../../data/apply-change';
import { isBallot, tokenOf } from './ballot';
import type { CommandEffect } from './messages';
import { type Result, failure, success, APPLIED } from '../command';
import type { KeyCommand, KeyPromise, KnownRequest, Receipt, Receipts } from './messages';
import { appendReceipts, bytesOfResult, type HeldReceipts } from './receipts';

export interface BatchInput {
  readonly ballot: Version;
  readonly commands: readonly KeyCommand[];
  /** The IDs that the prepare listed. */
  readonly ids: readonly string[];
  readonly promises: readonly KeyPromise[];
  /** The receipts that the prepare asked the acceptors to omit. */
  readonly held: HeldReceipts | undefined;
  /** The wall-clock time. */
  readonly now: number;
  /** The version below which a command's effect may have been deleted and purged. */
  readonly horizon: Version;
}

export interface BatchOutput {
  readonly base: Version;
  /** The number of writes that this batch applied. */
  readonly changes: number;
  /** The commands that this batch executed, in order. */
  readonly effects: readonly CommandEffect[];
  readonly record: StoredRecord;
  readonly receipts: Receipts;
  /** The receipts of this batch's commands. */
  readonly added: readonly Receipt[];
  /** Whether the whole quorum has the base record, and the coordinator already had its receipts. */
  readonly isInSync: boolean;
  /**
   * The responses to the first commands, which hold once a quorum has accepted the record. Any
   * further commands wait for the next round.
   */
  readonly responses: readonly Result[];
}

/** A batch ends once its receipts reach this size. */
const BATCH_BYTES = 512 * 1024;

export function applyBatch(input: BatchInput): BatchOutput {
  return new Batch(input).run();
}

class Batch {
  private readonly base: StoredRecord | undefined;
  private readonly earlier: Receipts;
  /** The receipts of this batch's commands, whether they took effect now or earlier. */
  private readonly receipts = new Set<Receipt>();
  private readonly effects: CommandEffect[] = [];
  private readonly isInSync: boolean;
  private entry: Entry | undefined;
  private bytes = 0;
  private changes = 0;
  private hasIssuedToken = false;

  constructor(private readonly input: BatchInput) {
    const { promises, held, now } = input;
    const base = promises.map(({ record }) => record).reduce(newest);
    const isBase = (version = NO_VERSION) => isSameVersion(version, base?.version ?? NO_VERSION);
    const candidates = promises
      .filter(({ record }) => isBase(record?.version))
      .map(({ receipts }) => receipts);
    const isUnanimous = candidates.length === promises.length;
    if (held !== undefined && isBase(held.ballot)) candidates.unshift(held);
    this.base = base;
    this.earlier = candidates.reduce((a, b) => (covers(b.since, a.since) ? a : b));
    this.isInSync = isUnanimous && this.earlier === held;
    this.entry = isAlive(base, now) ? base : undefined;
  }

  run(): BatchOutput {
    const { ballot, commands, now } = this.input;
    const written: (Result | undefined)[] = [];
    for (const command of commands) {
      // A ballot yields only one fencing token.
      const needsBallot = this.hasIssuedToken && command.change.returns === 'token';
      if (needsBallot || this.bytes >= BATCH_BYTES) break;
      written.push(command.type === 'read' ? undefined : this.execute(command));
    }
    const { entry } = this;
    // Reads take effect last, because caches rely on a version identifying one value.
    const responses = written.map(
      (response, i) =>
        response ??
        success(applyChange(commands[i]!.change, entry, now).result, ballot, entry?.expiresAt),
    );
    const added = [...this.receipts];
    const others = this.earlier.list.filter((receipt) => !this.receipts.has(receipt));
    return {
      base: this.base?.version ?? NO_VERSION,
      changes: this.changes,
      effects: this.effects,
      record:
        entry === undefined
          ? tombstone(ballot)
          : { version: ballot, deleted: false, value: entry.value, expiresAt: entry.expiresAt },
      receipts: appendReceipts({ since: this.earlier.since, list: others }, added),
      added,
      isInSync: this.isInSync,
      responses,
    };
  }

  private execute(command: KeyCommand): Result {
    const { ballot, horizon } = this.input;
    const { type, stamp } = command;
    const receipt = this.receiptOf(command);
    if (receipt !== undefined) return this.confirm(receipt);
    const requests = this.requestsOf(command);
    const known = requests.flatMap(({ results }) => results)[0];
    if (known !== undefined) return success(known, ballot);
    const { since } = this.earlier;
    // A `since` that is not a ballot is the version of the last plain write. Either it is this put,
    // or it had not completed when an ordered put began, and may have overwritten that at once.
    const order = compareVersions(since, stamp);
    if (!isBallot(since) && (order === 0 || (order > 0 && type === 'ordered put')))
      return success(APPLIED, ballot);
    if (requests.some(({ firstBallot }) => covers(laterVersion(since, horizon), firstBallot)))
      return failure('unknown', 'contended', ballot);
    return order < 0 && covers(stamp, horizon)
      ? this.apply(command)
      : failure('fail', 'stale', ballot);
  }

  private apply({ type, stamp, id, change }: KeyCommand): Result {
    const { ballot, now, promises } = this.input;
    const token = change.returns === 'token' ? tokenOf(ballot) : '';
    const { entry, result } = applyChange(change, this.entry, now, token);
    const grows = (entry?.value.length ?? -1) > (this.entry?.value.length ?? -1);
    if (grows && promises.some(({ isFull }) => isFull))
      return failure('fail', 'out of memory', ballot);
    this.effects.push({
      stamp,
      isApplied: result.status === 'applied',
      before: this.entry?.value,
      after: entry?.value,
      expiresAt: entry?.expiresAt ?? 0,
    });
    this.entry = entry;
    if (result.status === 'applied') this.changes++;
    this.hasIssuedToken ||= token !== '' && result.status === 'applied';
    // The attempts of an ID have different stamps, but all are below the ballot that applies one.
    return this.confirm({
      stamp: id === '' ? stamp : ballot,
      id,
      result: type === 'change' ? result : APPLIED,
    });
  }

  private confirm(receipt: Receipt): Result {
    this.receipts.add(receipt);
    this.bytes += bytesOfResult(receipt.result);
    return success(receipt.result, this.input.ballot);
  }

  private receiptOf({ stamp, id }: KeyCommand): Receipt | undefined {
    const { list } = this.earlier;
    if (id === '') return list.find((receipt) => isSameVersion(receipt.stamp, stamp));
    return [...list, ...this.receipts].find((receipt) => receipt.id === id);
  }

  private requestsOf({ id }: KeyCommand): KnownRequest[] {
    const index = this.input.ids.indexOf(id);
    return index < 0 ? [] : this.input.promises.map(({ requests }) => requests[index]!);
  }
}
