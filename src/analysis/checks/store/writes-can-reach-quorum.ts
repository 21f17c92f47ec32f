/**
 * `writesReachQuorum` for a transparent store, whose replies ringsim cannot read. However the store
 * passes a write on, it can be only on the nodes that a chain of messages from its coordinator has
 * reached since it began.
 */

import { formatTime } from '../../../common/time-format';
import { requestKey, type RequestKey } from '../../../history/request-key';
import type { RawVerdict } from '../../../history/verdict';
import { type Address, isClient } from '../../../host/base/address';
import type { EventSink, ViewFor } from '../../../host/base/events';
import { Violations } from '../violations';

export class WritesCanReachQuorum implements EventSink {
  readonly kinds = ['invoked', 'delivered', 'completed'] as const;
  /** The writes that have yet to reach a quorum. */
  private readonly spreading = new Map<RequestKey, { quorum: number; reached: Set<Address> }>();
  /** The requests of which an attempt has reached a quorum, or may still do so. */
  private readonly spread = new Set<RequestKey>();
  private readonly violations = new Violations();

  constructor(
    private readonly writeQuorum: number,
    private readonly tickMicros?: number,
  ) {}

  on(event: ViewFor<WritesCanReachQuorum>): void {
    const { kind, id, node, time, data } = event;
    if (kind === 'delivered') {
      if (isClient(node)) return;
      for (const [request, { reached }] of this.spreading)
        if (reached.has(event.from)) this.reach(request, node);
      return;
    }
    if (data.operation === 'read') return;
    const request = requestKey(data);
    if (kind === 'invoked') {
      // A planted record has no coordinator.
      if (isClient(node) || this.spread.has(request)) return;
      const given = data.options?.quorum ?? 0;
      const quorum = given === 0 ? this.writeQuorum : given;
      if (!this.spreading.has(request)) this.spreading.set(request, { quorum, reached: new Set() });
      this.reach(request, node);
    } else if (data.outcome !== 'ok') this.release(request);
    else {
      this.violations.examined++;
      const write = this.spreading.get(request);
      if (write === undefined) return;
      const { key, operation } = data;
      const what = `the ${operation} of ${JSON.stringify(key)} was acknowledged at ${formatTime(time, this.tickMicros)}`;
      const description = `${what}, but only ${write.reached.size} of the required ${write.quorum} nodes could know of it`;
      this.violations.add({ code: 'belowQuorum', key, description }, id);
    }
  }

  verdict(): RawVerdict {
    const passed = `every acknowledged write can have reached its quorum (${this.violations.examined} checked)`;
    return this.violations.verdict('writesReachQuorum', passed, 'acknowledged writes to check');
  }

  private reach(request: RequestKey, node: Address): void {
    const { quorum, reached } = this.spreading.get(request)!;
    if (reached.add(node).size >= quorum) this.release(request);
  }

  private release(request: RequestKey): void {
    this.spreading.delete(request);
    this.spread.add(request);
  }
}
