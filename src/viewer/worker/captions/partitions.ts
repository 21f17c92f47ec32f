/** Knows whom the partitions separate at each event. Several may separate the same nodes. */

import { groups } from 'd3-array';
import { nodesIn } from '../../../analysis/state/fault-steps';
import { faultTimeline } from '../../../analysis/state/fault-timeline';
import type { ChangedEvent } from '../../../history/event';
import type { History } from '../../../history/history';
import type { RunRecord } from '../../../history/run';
import { type Address, nodeName } from '../../../host/base/address';
import { mainSide } from '../../data/describe-partition';
import type { Claim } from './claim';

interface Partition {
  readonly sides: readonly Address[][];
  readonly oneWay: boolean;
  /** The index of each node's side. */
  readonly sideOf: ReadonlyMap<string, number>;
  readonly start: ChangedEvent;
  readonly end: ChangedEvent | undefined;
}

/** The number of sentences about the partitions that outlast another. */
const REMAINING_MAX = 3;

export class Partitions {
  readonly ends: readonly ChangedEvent[];
  private readonly all: readonly Partition[];

  constructor(history: History, { plan }: RunRecord) {
    const events = new Map(history.where({ kind: 'changed' }).map((each) => [each.step, each]));
    this.all = faultTimeline(plan.faults).flatMap(({ step, endedBy }) => {
      const start = events.get(step.id);
      if (!('partition' in step) || start === undefined) return [];
      const sides = step.partition.map((side) => [...nodesIn(side)]);
      const sideOf = new Map(sides.flatMap((side, i) => side.map((node) => [nodeName(node), i])));
      const end = endedBy && events.get(endedBy.id);
      return { sides, oneWay: step.oneWay ?? false, sideOf, start, end };
    });
    this.ends = this.all.flatMap(({ end }) => end ?? []);
  }

  /** Whether either direction between two hosts is blocked just before the event with this ID. */
  separate(a: string, b: string, id: number): boolean {
    return this.all.some(
      (each) => each.start.id < id && id <= (each.end?.id ?? id) && separates(each, a, b),
    );
  }

  /** Returns undefined unless the event begins or ends a partition. */
  describe({ id, time }: ChangedEvent): Claim[] | undefined {
    const partition = this.all.findLast(({ start, end }) => start.id === id || end?.id === id);
    if (partition === undefined) return undefined;
    const { sides, oneWay, sideOf, start } = partition;
    const whole: Claim[] = [{ kind: 'partition', time, sides, oneWay, isEnd: start.id !== id }];
    if (start.id === id) return whole;
    const main: string[] = mainSide(sides).map(nodeName);
    const hosts = [...sideOf.keys()];
    const rest = hosts.filter((host) => !main.includes(host));
    const cutFrom = (node: string) =>
      hosts.filter((peer) => separates(partition, node, peer) && this.separate(node, peer, id + 1));
    const remaining = groups(rest, (node) => cutFrom(node).join())
      .map(([, nodes]) => ({ kind: 'stillCut' as const, nodes, peers: cutFrom(nodes[0]!) }))
      .filter(({ peers }) => peers.length > 0);
    if (remaining.length === 0) return whole;
    const blocked = new Set(remaining.flatMap(({ peers }) => peers));
    const peers = oneWay ? [] : main.filter((peer) => !blocked.has(peer));
    return [{ kind: 'healed', time, nodes: rest, peers }, ...remaining.slice(0, REMAINING_MAX)];
  }
}

function separates({ sideOf, oneWay }: Partition, a: string, b: string): boolean {
  const one = sideOf.get(a);
  const other = sideOf.get(b);
  if (one === undefined || other === undefined || one === other) return false;
  return !oneWay || one === 0 || other === 0;
}
