/** Tracks the latest handler call, for the error message when a handler throws or hangs. */

import { nodeName } from '../host/base/address';
import type { Catalog } from '../host/base/message';
import { type EventSink, type EventView, createView, type PackedEvent } from '../host/base/events';
import { noteProgress } from '../simulation/time-limit';

/** The kinds of event for which a node's handler is called. */
export const HANDLER_KINDS = [
  'started',
  'delivered',
  'timer',
  'stored',
  'command',
  'acted',
] as const;

export class LastHandled implements EventSink {
  readonly kinds = HANDLER_KINDS;
  /** Describes the plug-in code that is running outside any handler, if there is some. */
  outside: string | undefined;
  /** A copy of the latest event's fields. It is formatted only on demand, because that is slow. */
  private readonly last = createView({});

  constructor(private readonly messages: Catalog) {}

  /** ID of the event that the latest handler call was for; 0 if no handler has run yet. */
  get event(): number {
    return this.last.id;
  }

  /** Describes the latest handler call, such as `event 45: n3 received beat from n2, tick 12`. */
  get description(): string {
    if (this.outside !== undefined) return this.outside;
    const { id, node, time } = this.last;
    if (id === 0) return 'no handler has run yet';
    return `event ${id}: ${nodeName(node)} ${this.describe()}, tick ${time}`;
  }

  on(event: EventView): void {
    noteProgress();
    const last: PackedEvent = this.last;
    last.id = event.id;
    last.time = event.time;
    last.node = event.node;
    last.kind = event.kind;
    last.a = event.a;
    last.c = event.c;
    last.data = event.data;
  }

  private describe(): string {
    const { last } = this;
    switch (last.kind) {
      case 'delivered':
        return `received ${this.messages.nameOf(last.messageType)} from ${nodeName(last.from)}`;
      case 'timer':
        return `ran its timer ${last.data}`;
      case 'acted':
        return `ran its action ${last.data.name}`;
      case 'started':
        return `started, boot ${last.boot}`;
      default:
        return last.kind === 'stored' ? 'received a disk result' : 'received a client request';
    }
  }
}
