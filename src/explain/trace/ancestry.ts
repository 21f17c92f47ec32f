/**
 * Finds an event and its causes during the first replay of a run. To bound memory use, it records
 * only each event's cause and the times of each node's recent gossip rounds.
 */

import { type SimulationEvent, toSimulationEvent } from '../../history/event';
import { EVENT_LEVELS } from '../../history/history';
import type { EventSink, EventView } from '../../host/base/events';

/**
 * Highest event ID that can be explained. The limit bounds memory use, since four bytes are stored
 * for every earlier event.
 */
export const EXPLAINED_MAX = 100_000_000;
const PAGE = 1 << 16;
/** Name of the timer that drives a node's gossip rounds. */
const PERIOD = 'period';

export class Ancestry implements EventSink {
  readonly kinds = EVENT_LEVELS.messages;
  /** The target event, once it has occurred. */
  event: SimulationEvent | undefined;
  /** The data that the target event was recorded with, which can say more than its fields. */
  data: unknown;
  /** Number of events seen so far. */
  count = 0;
  private readonly pages: Int32Array[] = [];
  /** Ticks of each node's most recent gossip rounds. */
  private readonly rounds = new Map<number, number[]>();
  private roundsOfNode: readonly number[] = [];

  /**
   * @param id id of the target event, from 1 to `EXPLAINED_MAX`
   * @param roundsKept number of past gossip rounds to retain per node
   */
  constructor(
    private readonly id: number,
    private readonly roundsKept: number,
  ) {}

  on(event: EventView): void {
    const { id, cause } = event;
    this.count = id;
    if (this.event !== undefined) return;
    const page = id >> 16;
    (this.pages[page] ??= new Int32Array(PAGE))[id & (PAGE - 1)] = cause;
    if (event.kind === 'timer' && event.data === PERIOD) this.addRound(event);
    if (id !== this.id) return;
    this.event = toSimulationEvent(event);
    this.data = event.data;
    this.roundsOfNode = this.rounds.get(event.node) ?? [];
    this.rounds.clear();
  }

  /** Returns the ids of the event and its causes, latest first. */
  chain(): number[] {
    const ids: number[] = [];
    for (let id = this.id; id > 0; id = this.causeOf(id)) ids.push(id);
    return ids;
  }

  /**
   * Returns the tick of the gossip round that the target event's node ran `rounds` rounds before
   * the event. If the node has run fewer rounds, returns the tick of its first.
   */
  roundBefore(rounds: number): number {
    const ticks = this.roundsOfNode;
    return ticks[Math.max(0, ticks.length - 1 - rounds)] ?? 0;
  }

  private addRound({ node, time }: EventView): void {
    const ticks = this.rounds.get(node);
    if (ticks === undefined) this.rounds.set(node, [time]);
    else if (ticks.push(time) > this.roundsKept + 1) ticks.shift();
  }

  private causeOf(id: number): number {
    return this.pages[id >> 16]?.[id & (PAGE - 1)] ?? 0;
  }
}
