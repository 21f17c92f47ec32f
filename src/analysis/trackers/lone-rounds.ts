/**
 * Finds the records of rounds that repair has spread from the only replica that accepted them. Such
 * a copy has no receipts, so only that replica can tell a retry what became of its write.
 */

import { isSameVersion } from '../../hash-table/data/record';
import type { ClientCommit } from '../../hash-table/messages/client-messages';
import type { Copy } from '../../hash-table/repair/send-window';
import { isBallot } from '../../hash-table/requests/linearizable/ballot';
import type { Accept, KeyCommand, Receipt } from '../../hash-table/requests/linearizable/messages';
import { requestKey, type RequestKey } from '../../history/request-key';
import type { Address } from '../../host/base/address';
import type { EventSink, EventView, ViewFor } from '../../host/base/events';
import type { Version } from '../../host/stored-record';
import type { Request } from './request-tracker';

interface Round {
  readonly ballot: Version;
  readonly proposer: Address;
  /** When the round was proposed. */
  readonly time: number;
  /** The writes that it applied. */
  readonly receipts: readonly Receipt[];
  /** The number of nodes that have stored it. */
  holders: number;
  /** The node that sent a copy while it was the only holder. */
  sender?: Address;
}

/** A key's rounds are kept for this long, which outlasts the retries of a write. */
const KEPT_TICKS = 60_000;

export class LoneRounds implements EventSink {
  readonly kinds = ['sent', 'copied', 'answered'] as const;
  /** For each key, the last round and the recent ones that were spread, oldest first. */
  private readonly rounds = new Map<string, Round[]>();
  /** The stamp of each write of the client library that is in progress. */
  private readonly stamps = new Map<RequestKey, Version>();
  /** The nodes that have forwarded a command with a stamp of each storage ID. */
  private readonly forwarders = new Map<number, Set<Address>>();

  on(event: ViewFor<LoneRounds>): void {
    const { kind, node, data } = event;
    if (kind === 'answered') this.stamps.delete(requestKey(data));
    else if (kind === 'copied') {
      const round = this.roundOf(data.key, data.version);
      if (round !== undefined) round.holders++;
    } else if (data?.kind === 'keyAccept') this.onAccept(event, data as Accept);
    else if (data?.kind === 'copy') {
      const { key, record } = data as Copy;
      const round = this.roundOf(key, record.version);
      if (round?.holders === 1) round.sender = node;
    } else if (data?.kind === 'clientCommit')
      this.stamps.set(requestKey(data as ClientCommit), (data as ClientCommit).version);
    else if (data?.kind === 'keyCommand') {
      const { storageId } = (data as KeyCommand).stamp;
      this.forwarders.getOrInsertComputed(storageId, () => new Set()).add(node);
    }
  }

  /** Returns the replica from which repair spread a round that had applied a write, if there is one. */
  senderOf(write: Request): Address | undefined {
    const rounds = write.key === undefined ? undefined : this.rounds.get(write.key);
    return rounds?.findLast(
      (round) =>
        round.sender !== undefined &&
        round.time >= write.askedAt &&
        round.receipts.some((receipt) => this.isReceiptOf(write, receipt, round)),
    )?.sender;
  }

  /** The library chooses its stamp, gRPC has a request ID, and otherwise the contacted node stamps a write. */
  private isReceiptOf({ id, node }: Request, receipt: Receipt, round: Round): boolean {
    const { stamp } = receipt;
    if (receipt.id !== '') return receipt.id.startsWith(`${id?.client}/${id?.request}/`);
    if (node === undefined) {
      const own = this.stamps.get(requestKey(id!));
      return own !== undefined && isSameVersion(own, stamp);
    }
    if ([...this.stamps.values()].some((each) => isSameVersion(each, stamp))) return false;
    if (stamp.storageId === round.ballot.storageId) return node === round.proposer;
    return this.forwarders.get(stamp.storageId)?.has(node) === true;
  }

  private onAccept({ node, time }: EventView, { key, record, receipts }: Accept): void {
    if (this.roundOf(key, record.version) !== undefined) return;
    const kept = (this.rounds.get(key) ?? []).filter(
      (each) => (each.sender !== undefined || each.holders < 2) && each.time + KEPT_TICKS >= time,
    );
    const round = { ballot: record.version, proposer: node, time, receipts: receipts.list };
    this.rounds.set(key, [...kept, { ...round, holders: 0 }]);
  }

  private roundOf(key: string, version: Version): Round | undefined {
    if (!isBallot(version)) return undefined;
    return this.rounds.get(key)?.findLast(({ ballot }) => isSameVersion(ballot, version));
  }
}
