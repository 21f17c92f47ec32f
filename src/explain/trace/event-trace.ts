/**
 * Observes the final replay of a run. It collects the causal chain, the state of the nodes and the
 * ring, and fault times, and forwards events to the explainer.
 */

import { toSimulationEvent, type SimulationEvent } from '../../history/event';
import { EVENT_LEVELS } from '../../history/history';
import type { EventSink, EventView } from '../../host/base/events';
import type { Scenario } from '../../scenario/model/scenario';
import { NodeConditions } from '../../analysis/state/node-conditions';
import { RingProgress } from '../../analysis/state/ring-progress';
import type { Lifecycles } from '../../analysis/state/lifecycles';
import type { Moment } from '../format/times';
import { RingTraffic } from './ring-traffic';

/** Receives every event of the final replay of the run. */
export interface TraceObserver {
  on(event: EventView): void;
}

/** Number of most recent events to keep when a causal chain is too long to keep in full. */
const LATEST_RETAINED = 400;
const EARLIEST_RETAINED = 20;

export class EventTrace implements EventSink {
  readonly kinds = EVENT_LEVELS.messages;
  readonly needsTransits = true;
  /** Events of the causal chain by id, omitting the middle of a long chain. */
  readonly causes = new Map<number, SimulationEvent>();
  /** When each link, clock or disk fault took effect, by step id. */
  readonly changes = new Map<string, Moment>();
  readonly nodes: NodeConditions;
  readonly ring: RingProgress;
  /** Absent if no operator can change the ring. */
  readonly ringTraffic: RingTraffic | undefined;
  readonly lifecycles: Lifecycles;
  /** The first adoption of each ring epoch. */
  readonly epochs = new Map<number, SimulationEvent>();
  /** The tick of the latest event. */
  now = 0;
  private readonly wanted: ReadonlySet<number>;

  /**
   * @param chain ids of the event and its causes, latest first
   * @param last id of the event that ends the replay: the event being explained, or a later one
   */
  constructor(
    { cluster }: Scenario,
    readonly chain: readonly number[],
    private readonly watcher: TraceObserver,
    readonly last = chain[0]!,
  ) {
    this.nodes = new NodeConditions(cluster);
    this.lifecycles = this.nodes.lifecycles;
    this.ring = new RingProgress(cluster, this.nodes);
    if (cluster.ring.policy !== 'auto') this.ringTraffic = new RingTraffic();
    const kept =
      chain.length <= LATEST_RETAINED + EARLIEST_RETAINED
        ? chain
        : [...chain.slice(0, LATEST_RETAINED), ...chain.slice(-EARLIEST_RETAINED)];
    this.wanted = new Set(kept);
  }

  /** Whether the replay has reached the last event that the explanation needs. */
  isComplete = false;

  on(event: EventView): void {
    if (this.isComplete) return;
    const { id, kind, time } = event;
    if (this.wanted.has(id)) this.causes.set(id, toSimulationEvent(event));
    if (kind === 'ringChanged') {
      const { epoch } = event.data;
      if (!this.epochs.has(epoch)) this.epochs.set(epoch, toSimulationEvent(event));
    } else if (kind === 'changed') {
      const { step } = event.data;
      // A step that affects several nodes records one event per node; keep the first.
      if (!this.changes.has(step)) this.changes.set(step, { id, time });
    }
    this.now = time;
    this.nodes.on(event);
    this.ring.on(event);
    this.ringTraffic?.on(event);
    this.watcher.on(event);
    this.isComplete = id === this.last;
  }
}
