/** Explains a read that a client served from its cache: where the entry came from, and its age. */

import { clientNumber, nodeName } from '../../host/base/address';
import type { CacheOptions } from '../../node/client/cache/cache-options';
import { LEASE_TICKS } from '../../node/client/cache/subscriptions';
import { type EventSink, type EventView, type ViewFor, hasKind } from '../../host/base/events';
import { cacheOf } from '../../scenario/sections/client-cache';
import type { ClientsOptions } from '../../scenario/sections/clients';
import {
  InvalidationTracker,
  type TrackedEntry,
} from '../../analysis/trackers/invalidation-tracker';
import { describeOperation } from '../format/describe-event';
import { quoteValue } from '../../common/quote-value';
import { durationOf, eventTimeOf, type Moment, timeOf } from '../format/times';
import type { EventAnalysis, ExplainContext, Explainer } from '../model/types';
import type { OperationEndEvent } from './stale-read';
import type { DiagramMark } from '../diagram/model';

/** The read that filled a cache entry. */
interface Fill {
  readonly begunAt: number;
  readonly isPrefetch: boolean;
  readonly filled: Moment;
}

export interface CacheHit extends Fill {
  readonly client: string;
  readonly time: number;
  readonly options: CacheOptions;
  readonly entry: TrackedEntry;
}

/** Finds the cache entry from which a read was served. Attach it to a replay up to that read. */
export class CacheHitFinder implements EventSink {
  private readonly entries = new InvalidationTracker();
  readonly kinds = [
    'asked',
    'prefetching',
    'cacheRead',
    'answered',
    ...this.entries.kinds,
  ] as const;
  hit: CacheHit | undefined;
  /** The requests in flight, by client and request number. */
  private readonly begun = new Map<string, Omit<Fill, 'filled'>>();
  /** The latest fill, by client and key. */
  private readonly fills = new Map<string, Fill>();
  /** Whether the operation that is about to end is a cache hit. */
  private isHit = false;

  /** @param id the ID of the event that ended the read */
  constructor(
    private readonly clients: ClientsOptions,
    private readonly id: number,
  ) {}

  on(event: ViewFor<CacheHitFinder>): void {
    const { kind, id, time, node, data } = event;
    if (hasKind(event, this.entries.kinds)) this.entries.on(event);
    if (data === undefined || !('request' in data)) return;
    const { request, key } = data;
    const name = `${node} ${request}`;
    if (kind === 'asked' || kind === 'prefetching')
      this.begun.set(name, { begunAt: time, isPrefetch: kind === 'prefetching' });
    else if (kind === 'cacheRead') this.isHit = data.result !== 'miss';
    else if (kind === 'cacheFilled') {
      this.fills.set(`${node} ${key}`, { ...this.begun.get(name)!, filled: { id, time } });
      this.begun.delete(name);
    } else if (kind === 'answered') {
      if (id === this.id && this.isHit) this.onHit(event, key);
      this.isHit = false;
      this.begun.delete(name);
    }
  }

  private onHit({ node, time }: EventView, key: string): void {
    const options = cacheOf(this.clients, clientNumber(node))!;
    // A validated hit is explained like any other quorum read.
    if (options.policy === 'validate') return;
    const entry = { ...this.entries.entryOf(clientNumber(node), key)! };
    this.hit = {
      ...this.fills.get(`${node} ${key}`)!,
      client: nodeName(node),
      time,
      options,
      entry,
    };
  }
}

export class CachedReadExplainer implements Explainer {
  /** @param newer the end of the write that the read missed, if the read is stale */
  constructor(
    private readonly hit: CacheHit,
    private readonly newer: OperationEndEvent | undefined,
  ) {}

  on(): void {
    return;
  }

  analyze(context: ExplainContext): EventAnalysis {
    const { client, entry } = this.hit;
    const marks = this.marks();
    return {
      why: `${client} served the read from its cache without contacting a node.${this.staleness(context)}`,
      parts: [
        {
          isPicture: true,
          title: 'Cache entry',
          lines: [this.origin(context), ...this.policy(context)],
        },
      ],
      marks,
      nodes: [client, nodeName(entry.from), ...marks.map(({ node }) => node)],
    };
  }

  private staleness(context: ExplainContext): string {
    const { newer } = this;
    if (newer === undefined) return '';
    const value = newer.operation === 'delete' ? '' : ` with value ${quoteValue(newer.value)}`;
    const write = `${newer.node}'s ${describeOperation(newer, context)}${value}`;
    return ` The entry is stale: ${write} was acknowledged at ${eventTimeOf(newer, context)}.`;
  }

  private origin(context: ExplainContext): string {
    const { client, begunAt, isPrefetch, filled, entry } = this.hit;
    const began = `${client} began to ${isPrefetch ? 'prefetch' : 'read'} the key at ${timeOf(begunAt, context)}`;
    return `${began}, and cached the reply of ${nodeName(entry.from)} at ${eventTimeOf(filled, context)}.`;
  }

  private policy(context: ExplainContext): string[] {
    const { client, time, begunAt, options, entry } = this.hit;
    const age = `The entry was ${durationOf(time - begunAt, context)} old, and the cache's TTL is ${durationOf(options.ttlTicks, context)}.`;
    if (options.policy === 'ttl')
      return [age, 'With the ttl policy, nodes do not report changes to the client.'];
    const { outdated, isInvalidated } = entry;
    const tracker = `${nodeName(entry.from)}, which tracked the key for ${client},`;
    if (outdated === undefined) return [age, `${tracker} had not stored a newer version.`];
    const when = eventTimeOf({ id: outdated.event, time: outdated.time }, context);
    const notice = isInvalidated
      ? `${client} had received the invalidation.`
      : `${client} had not been notified yet. Without news from a node, an entry is used for up to ${durationOf(LEASE_TICKS, context)}.`;
    return [age, `${tracker} ${outdated.cause} at ${when}.`, notice];
  }

  private marks(): DiagramMark[] {
    const { hit, newer } = this;
    const { client: node, filled, time } = hit;
    const marks: DiagramMark[] = [
      { time: filled.time, node, text: 'cached', weight: 4 },
      { time, node, text: 'cache hit', weight: 4 },
    ];
    if (newer === undefined) return marks;
    return [
      ...marks,
      { time: newer.time, node: newer.node, text: `${newer.operation} ok`, weight: 4 },
    ];
  }
}
