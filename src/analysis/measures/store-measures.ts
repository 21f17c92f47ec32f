import type { Address } from '../../host/base/address';
import type { EventSink } from '../../host/base/events';
import type { Scenario } from '../../scenario/model/scenario';
import { NodeConditions } from '../state/node-conditions';
import { RingProgress, type UnfinishedRingChange } from '../state/ring-progress';
import { type Damage, DamageCollector } from './storage-damage';
import { type HintCounts, HintCounter } from './hint-counts';
import { type RefusedMove, RefusedMoves } from './refused-moves';

/** The store measurements of a run. Times are in ticks. */
export interface StoreMeasures {
  readonly damage: Damage;
  /**
   * Ring changes requested by the operator that were rejected or abandoned, in chronological order.
   */
  readonly refusedMoves: readonly RefusedMove[];
  /**
   * Nodes that were still waiting to join or leave the ring when the run ended. The node whose
   * change was in progress comes first.
   */
  readonly pendingMoves: readonly Address[];
  /** The ring change that was due to complete next when the run ended, and what blocked it. */
  readonly unfinishedRingChange?: UnfinishedRingChange;
  readonly hints: HintCounts;
}

export class StoreMeasureCollector {
  private readonly damage = new DamageCollector();
  private readonly moves = new RefusedMoves();
  private readonly ring: RingProgress;
  private readonly hints = new HintCounter();
  /** The event listeners to attach to the run. */
  readonly sinks: readonly EventSink[];

  constructor(cluster: Scenario['cluster']) {
    const nodes = new NodeConditions(cluster);
    this.ring = new RingProgress(cluster, nodes);
    const ringSinks = cluster.ring.policy === 'auto' ? [] : [nodes, this.ring];
    this.sinks = [this.damage, this.moves, this.hints, ...ringSinks];
  }

  finish(): StoreMeasures {
    const { damage, moves, ring, hints } = this;
    const unfinishedRingChange = ring.unfinished();
    return {
      damage: damage.finish(),
      refusedMoves: moves.all,
      pendingMoves: ring.moving,
      ...(unfinishedRingChange && { unfinishedRingChange }),
      hints: hints.counts(),
    };
  }
}
