/** Tracks the latest handler call, for the error message when a user's protocol fails. */

import { nodeName } from '../node/address';
import type { Catalog } from '../node/message';
import type { EventSink, EventView } from '../node/events';

export class LastHandled implements EventSink {
  readonly kinds = ['started', 'delivered', 'timer', 'stored', 'command'];
  private readonly types: ReadonlyMap<number, string>;
  private last = 'no handler has run yet';

  constructor(messages: Catalog) {
    this.types = new Map(messages.kinds().map(({ name, number }) => [number, name]));
  }

  /** Describes the latest handler call, such as `event 45: n3 received beat from n2, tick 12`. */
  get description(): string {
    return this.last;
  }

  on(event: EventView): void {
    this.last = `event ${event.id}: ${nodeName(event.node)} ${this.describe(event)}, tick ${event.time}`;
  }

  private describe({ kind, a, c, data }: EventView): string {
    switch (kind) {
      case 'delivered':
        return `received ${this.types.get(c) ?? 'a message'} from ${nodeName(a)}`;
      case 'timer':
        return `ran its timer ${String(data)}`;
      case 'started':
        return `started, boot ${a}`;
      default:
        return kind === 'stored' ? 'received a disk result' : 'received a client request';
    }
  }
}
