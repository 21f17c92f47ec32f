/** Counts sent messages by type and by sender, to explain a failed `messageLoad` check. */

import { messageTypeOf } from '../../history/event';
import { isClient, nodeName } from '../../host/base/address';
import type { EventSink, EventView } from '../../host/base/events';
import { joinWithAnd } from '../../common/join-with-and';
import { formatShortPercent } from '../../common/percent';

/** Maximum number of entries in the report's lists of message types and of senders. */
const NAMED_MAX = 5;

export class MessageLoadCounter implements EventSink {
  readonly kinds = ['sent'] as const;
  private count = 0;
  readonly byType = new Map<string, number>();
  private readonly byNode = new Map<string, number>();

  on(event: EventView<'sent'>): void {
    if (isClient(event.node)) return;
    this.count++;
    addOne(this.byType, messageTypeOf(event));
    addOne(this.byNode, nodeName(event.node));
  }

  lines(): string[] {
    if (this.count === 0) return ['No messages were sent.'];
    return [
      `Messages sent: ${this.count}.`,
      `By type: ${this.formatTopCounts(this.byType)}.`,
      `By sender: ${this.formatTopCounts(this.byNode)}.`,
    ];
  }

  private formatTopCounts(counts: ReadonlyMap<string, number>): string {
    const sorted = [...counts].sort(([, a], [, b]) => b - a);
    const first = sorted.slice(0, NAMED_MAX).map(([what, count]) => {
      return `${what} ${count} (${formatShortPercent(count / this.count)})`;
    });
    return joinWithAnd([...first, ...(sorted.length > NAMED_MAX ? ['others'] : [])]);
  }
}

function addOne(counts: Map<string, number>, what: string): void {
  counts.set(what, (counts.get(what) ?? 0) + 1);
}
