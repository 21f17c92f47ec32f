/** Says what was really the matter with some nodes, which an observer cannot know. */

import { groups } from 'd3-array';
import type { SimulationEvent } from '../../history/event';
import type { History } from '../../history/history';
import type { RunRecord } from '../../history/run';
import { parseAddress } from '../../host/base/address';
import { type NodeState, STATES } from '../data/cluster-state';
import { listOf } from '../data/describe-partition';
import { type FaultBand, faultBands } from '../data/fault-bands';

/** An event, and the host that is waiting for others at that point. */
type Observation = Pick<SimulationEvent, 'id' | 'time'> & { readonly node: string };

export class Conditions {
  private readonly changes: readonly SimulationEvent[];
  private readonly faults: readonly FaultBand[];

  constructor(history: History, { plan, scenario }: RunRecord) {
    this.changes = history.where({ kind: Object.keys(STATES) as SimulationEvent['kind'][] });
    this.faults = faultBands(plan.faults, scenario);
  }

  /** Whether a node was up, and no partition separated it from the observer. */
  isReachable(node: string, seen: Observation): boolean {
    return this.conditionOf(node, seen) === 'running';
  }

  /** Returns sentences such as `n1 and n2 were down.` */
  describe(nodes: readonly string[], seen: Observation): string[] {
    return groups(nodes, (node) => this.conditionOf(node, seen)).map(
      ([condition, some]) => `${listOf(some)} ${some.length === 1 ? 'was' : 'were'} ${condition}.`,
    );
  }

  private conditionOf(node: string, { id, time, node: observer }: Observation): string {
    const change = this.changes.findLast((each) => each.id < id && each.node === node);
    const state: NodeState = change === undefined ? 'not started' : STATES[change.kind]!;
    if (state !== 'up') return state === 'paused' ? 'only paused' : state;
    const isCut = this.faults.some(({ from, to, sides = [] }) => {
      const [a, b] = [node, observer].map((name) =>
        sides.findIndex((side) => side.includes(parseAddress(name)!)),
      );
      return from <= time && time < to && a !== b && Math.min(a!, b!) >= 0;
    });
    return isCut ? `running, but cut off from ${observer}` : 'running';
  }
}
