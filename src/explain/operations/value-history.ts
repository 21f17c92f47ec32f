/** Follows the writes of one key, to explain why an operation found no value. */

import {
  type AnsweredEvent,
  type AskedEvent,
  type InvokedEvent,
  type OutcomeEvent,
  toSimulationEvent,
} from '../../history/event';
import type { EventView } from '../../host/base/events';
import { describeOperation } from '../format/describe-event';
import { quoteValue } from '../../common/quote-value';
import { eventTimeOf, type TickLength } from '../format/times';

type End = AnsweredEvent | OutcomeEvent;

interface Started {
  readonly event: AskedEvent | InvokedEvent;
  /** The earliest tick at which the value expires, if the operation sets a TTL. */
  readonly expiresAt: number | undefined;
}

export class ValueHistory {
  /** The writes without a definite outcome, by client and request. */
  private readonly open = new Map<string, Started>();
  /** The last acknowledged write of a value. */
  private write: (Pick<Started, 'expiresAt'> & { readonly end: End }) | undefined;
  /** The last acknowledged delete since that write. */
  private deletion: End | undefined;

  /**
   * Handles an event about the key.
   * @param isConcurrent whether the explained operation has begun, so that it may have missed a
   * value that is acknowledged now
   */
  on(view: EventView, isConcurrent: boolean): void {
    const { kind, time, data } = view;
    if (kind !== 'asked' && kind !== 'invoked' && kind !== 'answered' && kind !== 'completed')
      return;
    const { client, request, operation } = data;
    if (operation === 'read') return;
    const id = `${client} ${request}`;
    const started = this.open.get(id);
    if (started === undefined && (kind === 'asked' || kind === 'invoked')) {
      const event = toSimulationEvent(view);
      this.open.set(id, {
        event,
        expiresAt: data.options?.ttlTicks ? time + data.options.ttlTicks : undefined,
      });
    } else if (started !== undefined && (kind === 'answered' || kind === 'completed')) {
      const end = toSimulationEvent(view);
      if (end.outcome === 'ok' || end.outcome === 'fail') this.open.delete(id);
      if (end.outcome !== 'ok') return;
      if (operation === 'delete') this.deletion = end;
      else if (!isConcurrent) this.onWritten(started, end);
    }
  }

  /** Returns sentences about the last value and what became of it, as far as that is known. */
  describe(now: number, tickLength: TickLength): string[] {
    const { write, deletion } = this;
    const when = (end: End) => `${nameOf(end)}, acknowledged at ${eventTimeOf(end, tickLength)}`;
    const written = write
      ? [`The value ${quoteValue(write.end.value)} was written by ${when(write.end)}.`]
      : [];
    if (deletion !== undefined) return [...written, `The key was deleted by ${when(deletion)}.`];
    if (write === undefined) return [];
    if ((write.expiresAt ?? Infinity) <= now)
      return [...written, 'That value had a TTL and may have expired.'];
    const possible = [...this.open.values()].findLast(({ event }) => event.operation === 'delete');
    if (possible !== undefined)
      return [
        ...written,
        `It may have been deleted by ${nameOf(possible.event)}, whose outcome was not known.`,
      ];
    return write.expiresAt === undefined ? written : [...written, 'That value had a TTL.'];
  }

  private onWritten({ event, expiresAt }: Started, end: End): void {
    // An increment keeps the TTL of the value that it finds.
    const previous = this.deletion === undefined ? this.write?.expiresAt : undefined;
    const isKept = end.operation === 'increment' && (previous ?? 0) > event.time;
    this.write = { end, expiresAt: expiresAt ?? (isKept ? previous : undefined) };
    this.deletion = undefined;
  }
}

function nameOf(event: AskedEvent | InvokedEvent | End): string {
  return `the ${describeOperation(event)}`;
}
