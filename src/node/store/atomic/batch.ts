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
} from '../record';
import { type StoredRecord, tombstone, type Version } from '../record';
import { applyChange, type Entry } from './apply-change';
import { asBallot, isBallot, tokenOf } from './ballot';
import type { ChangeResult } from './change';
import { type ChangeResponse, failure, success } from './messages';
import type { KeyCommand, KeyPromise, KnownRequest, Receipt, Receipts } from './messages';

export interface BatchInput {
  readonly ballot: Version;
  readonly commands: readonly KeyCommand[];
  /** The IDs that the prepare listed. */
  readonly ids: readonly string[];
  readonly promises: readonly KeyPromise[];
  /** The wall-clock time. */
  readonly now: number;
  /** The version below which a command's effect may have been deleted and purged. */
  readonly horizon: Version;
}

export interface BatchOutput {
  readonly base: Version;
  /** The number of writes that this batch applied. */
  readonly changes: number;
  readonly record: StoredRecord;
  readonly receipts: Receipts;
  /**
   * The responses to the first commands, which hold once a quorum has accepted the record. Any
   * further commands wait for the next round.
   */
  readonly responses: readonly ChangeResponse[];
}

/** The result of a put, which reveals nothing about the key. */
export const PUT_RESULT: ChangeResult = {
  status: 'applied',
  existed: false,
  previous: '',
  number: '',
};

const RECEIPT_BYTES = 200;
/** A batch ends once its receipts reach this size. */
const BATCH_BYTES = 512 * 1024;
/** The size of the receipts kept from earlier rounds. Every round transmits them. */
const EARLIER_BYTES = 128 * RECEIPT_BYTES;

export function bytesOfResult({ previous, number }: ChangeResult): number {
  return RECEIPT_BYTES + previous.length + number.length;
}

export function bytesOfReceipts(receipts: readonly Receipt[]): number {
  return receipts.reduce((sum, { result }) => sum + bytesOfResult(result), 0);
}

export function applyBatch(input: BatchInput): BatchOutput {
  return new Batch(input).run();
}

class Batch {
  private readonly base: StoredRecord | undefined;
  private readonly earlier: Receipts;
  /** The receipts of this batch's commands, whether they took effect now or earlier. */
  private readonly receipts = new Set<Receipt>();
  private entry: Entry | undefined;
  private bytes = 0;
  private changes = 0;
  private hasIssuedToken = false;

  constructor(private readonly input: BatchInput) {
    const { promises, now } = input;
    const base = promises.map(({ record }) => record).reduce(newest);
    const isBase = ({ record }: KeyPromise) =>
      isSameVersion(record?.version ?? NO_VERSION, base?.version ?? NO_VERSION);
    this.base = base;
    this.earlier = promises
      .filter(isBase)
      .map(({ receipts }) => receipts)
      .reduce((a, b) => (covers(b.since, a.since) ? a : b));
    this.entry = isAlive(base, now) ? base : undefined;
  }

  run(): BatchOutput {
    const { ballot, commands, now } = this.input;
    const written: (ChangeResponse | undefined)[] = [];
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
    return {
      base: this.base?.version ?? NO_VERSION,
      changes: this.changes,
      record:
        entry === undefined
          ? tombstone(ballot)
          : { version: ballot, deleted: false, value: entry.value, expiresAt: entry.expiresAt },
      receipts: this.keptReceipts(),
      responses,
    };
  }

  private execute(command: KeyCommand): ChangeResponse {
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
      return success(PUT_RESULT, ballot);
    if (requests.some(({ firstBallot }) => covers(laterVersion(since, horizon), firstBallot)))
      return failure('unknown', 'contended', ballot);
    return order < 0 && covers(stamp, horizon)
      ? this.apply(command)
      : failure('fail', 'stale', ballot);
  }

  private apply({ type, stamp, id, change }: KeyCommand): ChangeResponse {
    const { ballot, now, promises } = this.input;
    const token = change.returns === 'token' ? tokenOf(ballot) : '';
    const { entry, result } = applyChange(change, this.entry, now, token);
    const grows = (entry?.value.length ?? -1) > (this.entry?.value.length ?? -1);
    if (grows && promises.some(({ isFull }) => isFull))
      return failure('fail', 'out of memory', ballot);
    this.entry = entry;
    if (result.status === 'applied') this.changes++;
    this.hasIssuedToken ||= token !== '' && result.status === 'applied';
    // The attempts of an ID have different stamps, but all are below the ballot that applies one.
    return this.confirm({
      stamp: id === '' ? stamp : ballot,
      id,
      result: type === 'change' ? result : PUT_RESULT,
    });
  }

  private confirm(receipt: Receipt): ChangeResponse {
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

  /** Drops the oldest receipts, and raises `since` above them. */
  private keptReceipts(): Receipts {
    const others = this.earlier.list.filter((receipt) => !this.receipts.has(receipt));
    let { since } = this.earlier;
    let dropped = 0;
    for (let bytes = bytesOfReceipts(others); bytes > EARLIER_BYTES; dropped++) {
      const { stamp, result } = others[dropped]!;
      bytes -= bytesOfResult(result);
      since = laterVersion(since, asBallot(stamp));
    }
    return { since, list: [...others.slice(dropped), ...this.receipts] };
  }
}
