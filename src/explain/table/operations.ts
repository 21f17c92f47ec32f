/** Follows each attempt of an operation through the messages, timers and syncs that it causes. */

import { quoteValue } from '../../common/quote-value';
import { requestKey, type RequestKey } from '../../history/request-key';
import type { Address } from '../../host/base/address';
import type { EventData, EventView } from '../../host/base/events';
import { cutText } from '../format/state-diff';
import { durationOf, type TickLength, timeOf } from '../format/times';

export interface Attempt {
  readonly start: EventView<'invoked'>;
  readonly request: RequestKey;
  /** Whether any node has begun the same request before. */
  readonly isRetry: boolean;
  /** False once it has ended, or its coordinator has gone down. */
  isOpen: boolean;
  /** Whether its coordinator went down first. */
  isOrphan?: true;
}

/** What descends from an attempt that has ended is soon the store's own business. */
const HOPS_MAX = 4;
const VALUE_WIDTH = 24;

export class Operations {
  /** By the ID of a handler's event or of a message: its attempt, and the hops since that ended. */
  private readonly lineage = new Map<number, { attempt: Attempt; hops: number }>();
  private readonly requests = new Set<RequestKey>();
  private readonly open = new Map<Address, Attempt[]>();

  attemptOf(event: number): Attempt | undefined {
    return this.lineage.get(event)?.attempt;
  }

  openOn(node: Address): readonly Attempt[] {
    return this.open.get(node) ?? [];
  }

  /** Returns the attempt that the event begins or ends. */
  on(event: EventView): Attempt | undefined {
    const { id, kind, node, cause } = event;
    const parent = this.lineage.get(cause);
    if (kind === 'invoked') {
      const request = requestKey(event.data);
      const isRetry = this.requests.has(request);
      const attempt = { start: event.copy(), request, isRetry, isOpen: true };
      this.requests.add(request);
      this.lineage.set(cause, { attempt, hops: 0 });
      this.open.set(node, [...this.openOn(node), attempt]);
      return attempt;
    }
    if (kind === 'completed') {
      const request = requestKey(event.data);
      const attempts = this.openOn(node).filter((each) => each.request === request);
      return this.close(attempts.find((each) => each === parent?.attempt) ?? attempts.at(-1));
    }
    if (kind === 'crashed' || kind === 'stopped')
      for (const each of this.openOn(node)) this.close(Object.assign(each, { isOrphan: true }));
    else if (parent === undefined) return undefined;
    else if (kind === 'sent' || kind === 'stored') this.lineage.set(id, parent);
    else if (kind === 'timer' && ownsTimer(parent.attempt, cause)) this.lineage.set(id, parent);
    else if (kind === 'delivered' && parent.hops < HOPS_MAX)
      this.lineage.set(id, { ...parent, hops: parent.attempt.isOpen ? 0 : parent.hops + 1 });
    return undefined;
  }

  private close(attempt: Attempt | undefined): Attempt | undefined {
    if (attempt === undefined) return undefined;
    const { node } = attempt.start;
    attempt.isOpen = false;
    this.open.set(
      node,
      this.openOn(node).filter(({ isOpen }) => isOpen),
    );
    return attempt;
  }
}

/** The timeout of a read that has ended may still start its repair. */
function ownsTimer({ isOpen, start }: Attempt, setter: number): boolean {
  return isOpen || (start.data.operation === 'read' && start.cause === setter);
}

/** Formats an operation on the table's key: `put "v" for 5 s`. */
export function describeStart({ start, isRetry }: Attempt, ticks: TickLength): string {
  const { operation, value, options: { ttlTicks = 0 } = {} } = start.data;
  const name = isRetry ? `repeated ${operation}` : operation;
  if (operation === 'read' || operation === 'delete') return name;
  return `${name} ${quote(value)}${ttlTicks > 0 ? ` for ${durationOf(ttlTicks, ticks)}` : ''}`;
}

/** Identifies an operation on any key: `the put of "k2" from 5 s`. */
export function describeAttempt(
  { start, isOrphan }: Attempt,
  key: string,
  ticks: TickLength,
): string {
  const other = start.data.key === key ? '' : ` of ${quote(start.data.key)}`;
  const boot = isOrphan ? ', before the restart' : '';
  return `the ${start.data.operation}${other} from ${timeOf(start.time, ticks)}${boot}`;
}

export function resultOf({ operation, outcome, reason, value }: EventData['completed' | 'served']) {
  if (outcome !== 'ok') return outcome === 'fail' ? reason : outcome;
  return operation === 'read' || operation === 'increment' ? quote(value) : 'ok';
}

function quote(value: string): string {
  return cutText(quoteValue(value), VALUE_WIDTH);
}
