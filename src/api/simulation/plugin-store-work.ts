/** Says what keeps a transparent store from being settled. */

import { OwedCopies } from '../../analysis/state/owed-copies';
import { UnnoticedRestarts } from '../../analysis/state/unnoticed-restarts';
import type { Application } from '../../application/application';
import { quoteValue } from '../../common/quote-value';
import { nodeName } from '../../host/base/address';
import { type EventSink, hasKind, type ViewFor } from '../../host/base/events';
import type { Message } from '../../host/base/message';
import { storeBehind } from '../../plugins/running/attached-store';
import type { Scenario } from '../../scenario/model/scenario';

export class PluginStoreWork implements EventSink {
  readonly kinds;
  private readonly owed: OwedCopies;
  private readonly restarts: UnnoticedRestarts;
  /** When a record, a view or an operation last changed. */
  private lastChange = 0;
  /** The keys that a replica may lack, so that a wait need not visit the others. Undefined means all. */
  private doubtful: Set<string> | undefined;

  constructor(private readonly scenario: Scenario) {
    this.owed = new OwedCopies(scenario);
    this.restarts = new UnnoticedRestarts(scenario.cluster);
    this.kinds = this.owed.kinds;
  }

  on(event: ViewFor<OwedCopies>): void {
    this.owed.on(event);
    this.restarts.on(event);
    if (hasKind(event, ['invoked', 'served', 'completed'])) this.doubtful?.add(event.data.key);
    else if (event.kind !== 'looked') this.doubtful = undefined;
    for (const { key } of this.owed.changed) this.doubtful?.add(key);
    if (event.kind !== 'looked' || event.data.changes.length > 0) this.lastChange = event.time;
  }

  *unfinished({ kernel, observer }: Application): Generator<string> {
    const { owed, restarts } = this;
    const { store, customStore } = this.scenario.cluster;
    for (const node of kernel.upNodes())
      if (observer!.storeAt(node)?.isRecovered === false)
        yield `${nodeName(node)} is reading its disk`;
    const doubtful = (this.doubtful ??= new Set(owed.writes.keys()));
    for (const key of doubtful) {
      const lacking = owed.lacking(key, kernel.now);
      if (lacking.length === 0) doubtful.delete(key);
      for (const node of lacking) {
        if (restarts.isUnnoticed(node, owed.holders(key))) continue;
        yield `${nodeName(node)} is a replica of ${quoteValue(key)}, but has not received it`;
      }
    }
    // A store that keeps repairing may always have a message in flight.
    if (kernel.now > this.lastChange + store!.operationTimeoutTicks) return;
    const { messages } = storeBehind(customStore)!;
    const found: string[] = [];
    kernel.net.forEachUndelivered((from, to, content) => {
      const kind = messages.fromWire(content as Message)?.kind;
      if (kind !== undefined && kernel.isUp(to))
        found.push(`a ${kind} message from ${nodeName(from)} to ${nodeName(to)} is on its way`);
    });
    yield* found;
  }
}
