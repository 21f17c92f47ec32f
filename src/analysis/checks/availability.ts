/**
 * Availability: the share of operations, of those that ended, that were answered: carried out, or
 * refused by the state of their key (a read, update or delete of a key that is not there, a create of
 * one that is). One that a full disk or the want of a quorum refused was not, nor was one of unknown
 * end. Scripted operations count as their coordinator saw them, clients' as they did. In a window those
 * count that began in it, whenever they ended: an outage is that of the operations that ran into it.
 */

import type { Address } from '../../node/address';
import type { CompletedEvent } from '../../node/store/store-events';
import type { Reason } from '../../node/store/store-messages';
import type { EventSink, EventView } from '../../node/events';
import { idOf, type RequestName } from '../../history/request-id';
import { against, type Judged, nothingToJudge, pass } from '../../history/verdict';
import type { CheckOptions } from '../../scenario/shapes';

const CHECK = 'availability';
const BY_STATE: readonly Reason[] = ['no such key', 'exists'];
/** A client lives on, whatever becomes of nodes. */
const CLIENT = 0;

export class Availability implements EventSink {
  readonly kinds = ['asked', 'invoked', 'completed', 'answered', 'crashed', 'stopped'];
  /** Operations under way, each with the node that it ends with. */
  private readonly open = new Map<RequestName, Address>();
  private ended = 0;
  private answered = 0;

  /** @param onUnanswered is shown the end of each operation that was not answered and whose coordinator is there */
  constructor(
    private readonly options: CheckOptions['availability'],
    private readonly onUnanswered?: (event: EventView) => void,
  ) {}

  on(event: EventView): void {
    const { kind, node, data } = event;
    if (kind === 'crashed' || kind === 'stopped') {
      this.abandon(node);
      return;
    }
    const told = data as CompletedEvent;
    const isOfClient = kind === 'asked' || kind === 'answered';
    // A client's operation is invoked once an attempt; what counts is what the client was told.
    if (isOfClient !== told.client > 0) return;
    const id = idOf(told);
    if (kind === 'asked' || kind === 'invoked') {
      if (this.isInWindow(event.time)) this.open.set(id, isOfClient ? CLIENT : node);
    } else if (this.open.delete(id)) {
      this.ended++;
      if (isAnswered(told)) this.answered++;
      else this.onUnanswered?.(event);
    }
  }

  /** Of the operations that ended, from 0 to 1; undefined where none did. */
  share(): number | undefined {
    return this.ended === 0 ? undefined : this.answered / this.ended;
  }

  verdict(): Judged {
    const { ended, answered, options } = this;
    const { firstTick, lastTick } = options;
    const isPart = firstTick !== undefined || lastTick !== undefined;
    const end = lastTick === undefined ? 'the end of the run' : `tick ${lastTick}`;
    const window = ` that began between tick ${firstTick ?? 0} and ${end}`;
    const which = `operations${isPart ? window : ''}`;
    const reason = `${answered} of ${ended} ${which} were answered`;
    if (ended === 0) return nothingToJudge(CHECK, 'operation ended');
    if (answered >= options.atLeast * ended) return pass(CHECK, reason);
    return against(CHECK, 'fail', [reason], []);
  }

  private isInWindow(time: number): boolean {
    const { firstTick = 0, lastTick = Infinity } = this.options;
    return time >= firstTick && time <= lastTick;
  }

  /** Nobody will ever tell what became of the scripted operations of a node that is gone. */
  private abandon(node: Address): void {
    for (const [id, coordinator] of this.open) {
      if (coordinator !== node) continue;
      this.open.delete(id);
      this.ended++;
    }
  }
}

function isAnswered({ outcome, reason }: CompletedEvent): boolean {
  return outcome === 'ok' || (outcome === 'fail' && BY_STATE.includes(reason));
}
