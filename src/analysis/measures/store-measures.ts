import type { Address } from '../../node/address';
import type { EventSink } from '../../node/events';
import { type Damage, DamageCollector } from './storage-damage';
import { type HintCounts, HintCounter } from './hint-counts';
import { PendingMoves } from './pending-moves';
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
  readonly hints: HintCounts;
}

export class StoreMeasureCollector {
  private readonly damage = new DamageCollector();
  private readonly moves = new RefusedMoves();
  private readonly pending = new PendingMoves();
  private readonly hints = new HintCounter();
  /** The event listeners to attach to the run. */
  readonly sinks: readonly EventSink[] = [this.damage, this.moves, this.pending, this.hints];

  finish(): StoreMeasures {
    const { damage, moves, pending, hints } = this;
    return {
      damage: damage.finish(),
      refusedMoves: moves.all,
      pendingMoves: pending.all,
      hints: hints.counts(),
    };
  }
}
