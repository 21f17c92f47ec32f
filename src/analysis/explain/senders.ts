/** Counts sent messages by type and by sender, to explain a failed `messageLoad` check. */

import { typeOf } from '../../history/event';
import { nodeName } from '../../node/address';
import type { EventSink, EventView } from '../../node/events';
import { percent } from './change-words';
import { listed } from './listed';

/** Maximum number of message types, and of senders, listed individually. */
const NAMED_MAX = 5;

export class Senders implements EventSink {
  readonly kinds = ['sent'];
  private count = 0;
  private readonly byType = new Map<string, number>();
  private readonly byNode = new Map<string, number>();

  on(event: EventView): void {
    this.count++;
    addOne(this.byType, typeOf(event));
    addOne(this.byNode, nodeName(event.node));
  }

  lines(): string[] {
    if (this.count === 0) return ['No messages were sent.'];
    return [
      `Messages sent: ${this.count}.`,
      `By type: ${this.most(this.byType)}.`,
      `By sender: ${this.most(this.byNode)}.`,
    ];
  }

  private most(counts: ReadonlyMap<string, number>): string {
    const sorted = [...counts].sort(([, a], [, b]) => b - a);
    const first = sorted.slice(0, NAMED_MAX).map(([what, count]) => {
      return `${what} ${count} (${percent(Math.round((1000 * count) / this.count) / 1000)})`;
    });
    return listed([...first, ...(sorted.length > NAMED_MAX ? ['others'] : [])]);
  }
}

function addOne(counts: Map<string, number>, what: string): void {
  counts.set(what, (counts.get(what) ?? 0) + 1);
}
