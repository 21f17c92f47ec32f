/**
 * The replica's part in preparing a write with vector clocks: it gives the write a dot, and stores
 * the resulting record before anyone else sees it.
 *
 * A vector entry claims all earlier dots of its actor, so this replica's record must contain every
 * dot that the actor has issued for the key. The actor id is therefore random and held only in
 * memory, and is replaced when a record with its dots is dropped. A node that restarts, loses its
 * disk, is restored from a backup or is cloned never uses an earlier id. The counter is shared by all
 * keys, so a key that is purged and written again gets dots that no old context contains.
 */

import type { Address } from '../../host/base/address';
import type { Host } from '../../host/host';
import {
  applyWrite,
  containsWrite,
  repeatWrite,
  type SiblingOptions,
} from '../conflicts/dotted-write';
import { counterOf } from '../data/version-vector';
import type { Dot, StoredRecord } from '../../host/stored-record';
import {
  type DotRequest,
  isTransient,
  type PreparationReply,
  type Reason,
  type RequestId,
  type SiblingsRequest,
} from '../messages/store-messages';
import { tombstone, versionAt } from '../data/record';
import type { StoreClock } from '../clock/wall-clock';
import { isPastGrace } from './expiry';
import { recordBytes } from '../data/record-size';
import type { Replica } from './replica';
import type { ReplicaOptions } from './replica-options';
import { ReplyCache } from './reply-cache';

interface Decision extends RequestId {
  /** The reason for a final rejection; empty if a duplicate of the request may be applied. */
  readonly rejection: Reason;
}

export class DotIssuer {
  private actor: number | undefined;
  private counter = 0;
  private readonly decisions: ReplyCache<Decision>;

  constructor(
    private readonly host: Host,
    private readonly options: ReplicaOptions & SiblingOptions,
    private readonly replica: Replica,
    private readonly clock: StoreClock,
  ) {
    this.decisions = new ReplyCache(() => 0, replica.retryMemory);
  }

  onRequest(from: Address, request: SiblingsRequest | DotRequest): void {
    if (request.kind === 'dotRequest') this.onDotRequest(from, request);
    else this.reply(from, request, '', this.replica.get(request.key));
  }

  reply(
    to: Address,
    asked: SiblingsRequest | DotRequest,
    reason: Reason,
    record?: StoredRecord,
  ): void {
    const { client, request } = asked;
    const kind = asked.kind === 'dotRequest' ? 'dotReply' : 'siblingsReply';
    const reply: PreparationReply = { kind, client, request, reason, record };
    this.host.send(to, reply);
  }

  /** Called when the replica drops a key that it no longer owns. */
  onDropped({ version: { vector = [] } }: StoredRecord): void {
    if (this.actor !== undefined && counterOf(vector, this.actor) > 0) this.actor = undefined;
  }

  private onDotRequest(from: Address, asked: DotRequest): void {
    const { client, request, key, found } = asked;
    const { replica } = this;
    const earlier = this.decisions.get(asked);
    const record = found.reduce<StoredRecord | undefined>(
      (present, each) => replica.conflicts.merge(present, each),
      replica.stateOf(key),
    );
    const write = earlier === undefined ? asked.write : { ...asked.write, isRetry: true };
    const result = (earlier?.rejection ?? '') || this.apply({ ...asked, write }, record);
    const rejection = typeof result === 'string' && !isTransient(result) ? result : '';
    this.decisions.add({ client, request, rejection });
    if (typeof result !== 'string') {
      replica.commit(key, result, (isStored) => {
        this.reply(from, asked, isStored ? '' : 'full', isStored ? result : undefined);
      });
      return;
    }
    // Report only the stamp to exceed, because the vector may contain dots that are not stored yet.
    const newest = result === 'stale' ? record?.version : undefined;
    this.reply(from, asked, result, newest && tombstone(versionAt(newest, 0, 0)));
  }

  private apply(
    { key, write }: DotRequest,
    record: StoredRecord | undefined,
  ): StoredRecord | Reason {
    const { replica, options, clock } = this;
    if (containsWrite(record, write)) return repeatWrite(record!, write, this.nextDot());
    if (replica.isTooFarAhead(write.stamp, record)) return 'clock ahead';
    // The write's receipt may have been purged with the key's tombstone.
    if (isPastGrace(write.stamp, options, clock.now())) return 'stale';
    const now = clock.isTrusted() ? clock.now() : -Infinity;
    const result = applyWrite(record, write, this.nextDot(), now, options);
    if (typeof result === 'string' || write.operation === 'delete') return result;
    const growth = recordBytes(key, result) - recordBytes(key, replica.get(key));
    return replica.memory.admitsWrite(growth) ? result : 'out of memory';
  }

  private nextDot(): Dot {
    const { random } = this.host;
    this.actor ??= random.below(0x20_0000) * 0x1_0000_0000 + random.below(0x1_0000_0000);
    return { actor: this.actor, counter: ++this.counter };
  }
}
