/** Explains which writes, and which retries of them, produced the siblings of a key. */

import type { AnsweredEvent, OutcomeEvent } from '../../history/event';
import { nodeName } from '../../host/base/address';
import type { EventSink, EventView, ViewFor } from '../../host/base/events';
import type { StoreInvokedEvent } from '../../hash-table/messages/store-events';
import { abridge } from '../format/abridge';
import { describeOperation } from '../format/describe-event';
import { quoteValue } from '../../common/quote-value';
import { joinWithAnd } from '../../common/join-with-and';
import { eventTimeOf, type Moment, timeOf } from '../format/times';
import type { EventAnalysis, ExplainContext, Explainer } from '../model/types';
import type { DiagramMark } from '../diagram/model';
import { versionKey } from '../../history/version-key';

interface Attempt extends Moment {
  readonly node: string;
  /** The first replica that stored the attempt's version, if any did. */
  stored?: Moment & { readonly node: string };
}

interface Write {
  readonly operation: StoreInvokedEvent;
  readonly attempts: Attempt[];
}

const LINES_MAX = 12;

export class SiblingsExplainer implements Explainer {
  /** The writes of the values in question, by client and request. */
  private readonly writes = new Map<string, Write>();
  /** The attempt that each message in flight, or its delivery, belongs to. */
  private readonly attemptOf = new Map<number, Attempt>();
  private readonly versions = new Set<string>();
  private readonly values: readonly string[];

  /** @param event the end of a read or a write under vector clocks */
  constructor(private readonly event: AnsweredEvent | OutcomeEvent) {
    this.values = event.operation === 'read' ? (event.siblings ?? []) : [event.value];
  }

  on(view: EventView): void {
    const { kind, id, time, cause, data } = view;
    if (kind === 'invoked' && this.isWanted(data)) {
      const name = `${data.client} ${data.request}`;
      const write = this.writes.get(name) ?? { operation: data, attempts: [] };
      const attempt = { id, time, node: nodeName(view.node) };
      this.writes.set(name, write);
      write.attempts.push(attempt);
      this.attemptOf.set(cause, attempt);
      return;
    }
    const attempt = this.attemptOf.get(cause);
    if (attempt !== undefined && ['sent', 'delivered', 'stored'].includes(kind))
      this.attemptOf.set(id, attempt);
    if (kind !== 'copied' || data.key !== this.event.key) return;
    const version = versionKey(data.version);
    if (attempt !== undefined && !this.versions.has(version))
      attempt.stored ??= { id, time, node: nodeName(view.node) };
    this.versions.add(version);
  }

  analyze(context: ExplainContext): EventAnalysis {
    const isRead = this.event.operation === 'read';
    const all = [...this.writes.values()];
    const retried = all.filter((write) => storedAttempts(write).length > 1);
    const writes = isRead && this.values.length > 1 ? all : retried;
    const stored = writes.flatMap(storedAttempts).map((attempt) => attempt.stored!);
    const attempts = writes.flatMap((write) => write.attempts);
    const lines = writes.flatMap((write) =>
      write.attempts.map((attempt, i) => {
        const what = `${quoteValue(write.operation.value)}, attempt ${i + 1} of the ${describeOperation(write.operation)}`;
        const where = attempt.stored
          ? `${attempt.stored.node} stored a new version at ${eventTimeOf(attempt.stored, context)}`
          : 'no replica reported a new version';
        return `${what}: began on ${attempt.node} at ${timeOf(attempt.time, context)}; ${where}.`;
      }),
    );
    return {
      why: [...this.describeValues(), ...writes.flatMap(describeRetries)].join(' '),
      parts: [
        { isPicture: true, title: 'Origin of the siblings', lines: abridge(lines, LINES_MAX) },
      ],
      marks: [
        ...attempts.map(({ time, node }): DiagramMark => ({
          time,
          node,
          text: 'request',
          weight: 3,
        })),
        ...stored.map(({ time, node }): DiagramMark => ({
          time,
          node,
          text: 'sibling',
          weight: 3,
        })),
      ],
      nodes: [...stored, ...attempts].map(({ node }) => node),
      events: [...attempts, ...stored].map(({ id }) => id),
    };
  }

  private isWanted({ operation, key, value }: StoreInvokedEvent): boolean {
    return operation !== 'read' && key === this.event.key && this.values.includes(value);
  }

  private describeValues(): string[] {
    const { values } = this;
    if (values.length < 2) return [];
    const counted = [...new Set(values)].map((value) => {
      const count = values.filter((each) => each === value).length;
      return `${quoteValue(value)}${count === 1 ? '' : ` ${count} times`}`;
    });
    return [`The read returned ${values.length} siblings: ${joinWithAnd(counted)}.`];
  }
}

function storedAttempts({ attempts }: Write): Attempt[] {
  return attempts.filter(({ stored }) => stored !== undefined);
}

function describeRetries(write: Write): string[] {
  const stored = storedAttempts(write).length;
  const retries = write.attempts.length - 1;
  if (stored < 2) return [];
  return [
    `The ${describeOperation(write.operation)} was retried ${retries === 1 ? 'once' : `${retries} times`}, and ${stored} of its attempts were each stored as a separate sibling.`,
  ];
}

/** Finds the first read that returned the same value as several siblings. */
export class DuplicateSiblingsFinder implements EventSink {
  readonly kinds = ['completed'] as const;
  event: number | undefined;

  on({ id, data }: ViewFor<DuplicateSiblingsFinder>): void {
    const { siblings = [] } = data;
    if (new Set(siblings).size < siblings.length) this.event ??= id;
  }
}
