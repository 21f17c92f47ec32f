/**
 * Traces how each replica that served a read obtained the value that it returned. Used to explain
 * reads of values that no client wrote.
 */

import { nodeName } from '../../../host/base/address';
import type { StoreEvent } from '../../../hash-table/messages/store-events';
import type { EventSink, EventView, ViewFor } from '../../../host/base/events';
import type { OperationEndEvent } from './stale-read';
import { eventTimeOf, type Moment, type TickLength } from '../times';

type KeyEvent = StoreEvent | EventView<'recalled'>['data'];

export class ValueOrigins implements EventSink {
  readonly kinds = ['crashed', 'stopped', 'served', 'copied', 'recalled'] as const;
  /** How each node obtained its current value of the key. */
  private readonly origins = new Map<string, string>();
  private readonly downs = new Map<string, Moment>();
  /** One output line per replica that served the read. */
  readonly lines: string[] = [];
  /** True once the replay has passed the end of the read. */
  isOver = false;

  constructor(
    private readonly read: OperationEndEvent,
    private readonly tickLength: TickLength,
  ) {}

  on(event: ViewFor<ValueOrigins>): void {
    const node = nodeName(event.node);
    this.isOver ||= event.id > this.read.id;
    if (event.kind === 'crashed' || event.kind === 'stopped') {
      this.downs.set(node, { id: event.id, time: event.time });
    } else if (!this.isOver) this.onKeyEvent(node, event, event.data);
  }

  private onKeyEvent(node: string, { id, time }: EventView, data: KeyEvent): void {
    if (!('key' in data) || data.key !== this.read.key) return;
    const when = eventTimeOf({ id, time }, this.tickLength);
    if (data.kind === 'recalled') {
      const down = this.downs.get(node);
      const after =
        down === undefined ? '' : `, after going down at ${eventTimeOf(down, this.tickLength)}`;
      this.origins.set(node, `recovered it from disk at ${when}${after}`);
    } else if (data.kind === 'copied') {
      this.origins.set(node, `received a copy from ${nodeName(data.from)} at ${when}`);
    } else if (data.kind === 'served') {
      if (data.operation !== 'read' && data.outcome === 'ok')
        this.origins.set(node, `stored it at ${when}`);
      else if (data.client === this.read.client && data.request === this.read.request) {
        this.lines.push(`  ${node} ${this.origins.get(node) ?? 'had no value'}.`);
      }
    }
  }
}
