/**
 * Measures how fast a key's other replicas are, while a slow command is still running. If they are slow
 * too, its coordinator need not be avoided even briefly, which would start a duel on each busy key.
 */

import type { Address } from '../../host/base/address';
import type { RequestId } from '../messages/store-messages';
import type { RequestContext } from './request-context';
import { SLOW_FACTOR, type UsualTime } from './usual-time';

export class Baseline {
  private sentAt = -Infinity;
  private replicas: readonly Address[] = [];
  private probes = new Map<Address, RequestId>();

  constructor(
    private readonly context: RequestContext,
    private readonly usual: UsualTime,
  ) {}

  /** A later answer probably reports that the key has no quorum. */
  get isMeasuring(): boolean {
    return this.waitedTicks < this.context.options.operationTimeoutTicks / 2;
  }

  begin(replicas: readonly Address[], probes: Map<Address, RequestId>): void {
    if (probes.size === 0) return;
    this.sentAt = this.context.host.monotonicNow();
    this.replicas = replicas;
    this.probes = probes;
  }

  /** No coordinator could be faster than the first probe to be answered. */
  onResponse(node: Address, isAnswered: (probe: RequestId | undefined) => boolean): void {
    if (!this.isMeasuring || !isAnswered(this.probes.get(node))) return;
    this.usual.raiseTo(this.waitedTicks);
    this.sentAt = -Infinity;
  }

  /** Whether the probes have already taken longer than a usual command. */
  get isOverdue(): boolean {
    return this.isMeasuring && this.waitedTicks > this.usual.limit / SLOW_FACTOR;
  }

  /** Overdue probes say nothing about a key with other replicas, because their key may lack a quorum. */
  covers(replicas: readonly Address[]): boolean {
    return replicas.every((node) => this.replicas.includes(node));
  }

  private get waitedTicks(): number {
    return this.context.host.monotonicNow() - this.sentAt;
  }
}
