/** Finds what was really the matter with some nodes, which an observer cannot know. */

import { group, groups } from 'd3-array';
import type { SimulationEvent } from '../../../history/event';
import type { History } from '../../../history/history';
import { type NodeState, STATES } from '../../data/cluster-state';
import type { Claim, Condition } from './claim';
import type { Partitions } from './partitions';

/** A host that waits for others, just before the event with this ID. */
export interface Observation {
  readonly id: number;
  readonly node: string;
  /** The tick from which an earlier trouble is relevant. By default, none is. */
  readonly since?: number | undefined;
}

const HOST_STATES: typeof STATES = { ...STATES, clientStarted: 'up', clientCrashed: 'down' };

export class Conditions {
  private readonly changes: ReadonlyMap<string | undefined, readonly SimulationEvent[]>;

  constructor(
    history: History,
    private readonly partitions: Partitions,
  ) {
    const kind = Object.keys(HOST_STATES) as SimulationEvent['kind'][];
    this.changes = group(history.where({ kind }), ({ node }) => node);
  }

  /** Returns the state of a node just before the event with this ID. */
  stateOf(node: string, id: number): NodeState {
    const change = this.changes.get(node)?.findLast((each) => each.id < id);
    return change === undefined ? 'not started' : HOST_STATES[change.kind]!;
  }

  /** Returns those of the nodes that were down, paused or cut off. */
  troubled(nodes: readonly string[], seen: Observation): string[] {
    return nodes.filter((node) => isTrouble(this.conditionOf(node, seen)));
  }

  describe(nodes: readonly string[], seen: Observation): Claim<'condition'>[] {
    const alike = groups(nodes, (node) => JSON.stringify(this.conditionOf(node, seen)));
    return alike.map(([, some]) => ({
      kind: 'condition',
      nodes: some,
      observers: [seen.node],
      ...this.conditionOf(some[0]!, seen),
    }));
  }

  describeTroubled(nodes: readonly string[], seen: Observation): Claim<'condition'>[] {
    return this.describe(this.troubled(nodes, seen), seen);
  }

  /** Returns the present trouble of a node, or else its latest relevant one, or else its health. */
  private conditionOf(node: string, { id, node: observer, since }: Observation): Condition {
    const before = (event: number): Condition => {
      const state = this.stateOf(node, event);
      const isRunning = state === 'up' || state === 'paused';
      return { state, isCut: isRunning && this.partitions.separate(node, observer, event) };
    };
    const present = before(id);
    if (isTrouble(present) || since === undefined) return present;
    const end = [...(this.changes.get(node) ?? []), ...this.partitions.ends]
      .filter((each) => each.id < id && each.time >= since && each.time > 0)
      .sort((a, b) => a.id - b.id)
      .findLast((each) => isTrouble(before(each.id)));
    return end === undefined ? present : { ...before(end.id), until: end.time };
  }
}

function isTrouble({ state, isCut }: Condition): boolean {
  return state !== 'up' || isCut;
}
