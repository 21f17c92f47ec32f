/** Finds the nodes that cannot join the cluster or its ring, which no event reports. */

import { groups } from 'd3-array';
import { builtInIntroducersOf } from '../../../application/faults/readiness';
import type { EventOf, SimulationEvent } from '../../../history/event';
import type { History } from '../../../history/history';
import type { RunRecord } from '../../../history/run';
import { type Address, allNodes, nodeName } from '../../../host/base/address';
import type { EventView } from '../../../host/base/events';
import type { Claim } from './claim';
import type { Conditions } from './conditions';
import type { RingHistory } from './ring-history';

/** A node had no other member after the event with the ID `from`, and before that with `to`. */
interface Solitude {
  readonly node: string;
  readonly from: number;
  to: number;
}

/** From the tick `at`, `by` tries to add a node to the ring. The event `endId` completes that. */
interface RingJoin {
  readonly node: string;
  readonly by: string | undefined;
  readonly at: number;
  readonly endId: number;
}

const VIEW_KINDS = ['started', 'knewAll', 'joined', 'removed', 'left'] as const;

export class StalledJoins {
  private readonly introducers: readonly string[];
  private readonly solitudes: readonly Solitude[];
  private readonly ringJoins: readonly RingJoin[];
  private readonly refusals: readonly EventOf<'moveRefused'>[];

  constructor(
    history: History,
    run: RunRecord,
    private readonly conditions: Conditions,
    private readonly rings: RingHistory,
  ) {
    const { cluster } = run.scenario;
    const introducers = cluster.recorded ? undefined : builtInIntroducersOf(run.scenario);
    this.introducers = introducers?.map(nodeName) ?? [];
    this.solitudes = introducers === undefined ? [] : solitudesIn(history, cluster.nodes);
    this.ringJoins = ringJoinsIn(history, run, rings);
    this.refusals = history.where({ kind: 'moveRefused' });
  }

  /** Returns what keeps each such node from joining, just after an event. */
  at(event: SimulationEvent): Claim[] {
    // At the start of a run, every node is alone.
    if (event.time === 0) return [];
    const alone = this.alone(event);
    const explained = alone.flatMap((claim) => (claim.kind === 'alone' ? claim.nodes : []));
    return [...alone, ...this.offRing(event, explained)];
  }

  private alone({ id }: SimulationEvent): Claim[] {
    const { conditions } = this;
    const stranded = this.solitudes.flatMap(({ node, from, to }) => {
      if (id < from || to <= id || conditions.stateOf(node, id + 1) !== 'up') return [];
      const seen = { id: id + 1, node };
      const introducers = this.introducers.filter((each) => each !== node);
      if (conditions.troubled(introducers, seen).length < introducers.length) return [];
      return { node, introducers, why: conditions.describe(introducers, seen) };
    });
    return groups(stranded, ({ introducers }) => introducers.join()).flatMap(
      ([, some]): Claim[] => [
        { kind: 'alone', nodes: some.map(({ node }) => node), introducers: some[0]!.introducers },
        ...joinObservers(some.flatMap(({ why }) => why)),
      ],
    );
  }

  private offRing({ id, time }: SimulationEvent, explained: readonly string[]): Claim[] {
    const { conditions, rings } = this;
    const stalled = this.ringJoins.flatMap(({ node, by, at, endId }) => {
      if (time < at || endId <= id || conditions.stateOf(node, id + 1) !== 'up') return [];
      if (explained.includes(node)) return [];
      if (by === undefined) return { node, by, why: [] };
      const owners = rings.ownersAt(id, by);
      const refusal = this.refusals.findLast(
        (each) => each.member === node && each.time >= at && each.id <= id,
      );
      if (owners.includes(node) || refusal?.id === id) return [];
      const seen = { id: id + 1, node: by };
      // A crash makes a node forget the command, so its past matters too.
      const others = [...owners, node].filter((each) => each !== by);
      const own = conditions.describeTroubled(by === node ? [] : [by], { ...seen, since: at });
      const why: Claim[] = refusal
        ? [{ kind: 'happened', event: refusal, members: [node] }]
        : own.length > 0
          ? own
          : conditions.describeTroubled(others, seen);
      return why.length === 0 ? [] : { node, by, why };
    });
    return groups(stalled, ({ node, by }) => (by === node ? 'itself' : by)).flatMap(
      ([by, some]): Claim[] => [
        { kind: 'offRing', nodes: some.map(({ node }) => node), by },
        ...joinObservers(some.flatMap(({ why }) => why)),
      ],
    );
  }
}

/** Makes one claim of the conditions that differ only in their observers. */
function joinObservers(claims: readonly Claim[]): Claim[] {
  return groups(claims, (claim) => JSON.stringify({ ...claim, observers: [] })).map(([, alike]) => {
    const observers = new Set(alike.flatMap((each) => ('observers' in each ? each.observers : [])));
    const first = alike[0]!;
    return first.kind === 'condition' ? { ...first, observers: [...observers] } : first;
  });
}

function ringJoinsIn(
  history: History,
  { scenario, plan }: RunRecord,
  rings: RingHistory,
): RingJoin[] {
  const { preset, recorded, nodes } = scenario.cluster;
  // A production node adds itself.
  const automatic = preset === undefined || recorded !== undefined ? [] : allNodes(nodes);
  const joins = [
    ...automatic.map((node) => ({ addOwner: node, by: node, at: 0 })),
    ...plan.faults.filter((step) => 'addOwner' in step),
  ].map(({ addOwner, by, at }) => ({
    node: nodeName(addOwner),
    by: by === undefined ? by : nodeName(by),
    at,
    endId: Infinity,
  }));
  for (const { id, time, node } of history.where({ kind: 'ringChanged' })) {
    const open = joins.filter(({ at, endId }) => at <= time && id < endId);
    const owners = open.length === 0 ? [] : rings.ownersAt(id, node);
    for (const join of open) if (owners.includes(join.node)) join.endId = id;
  }
  return joins;
}

function solitudesIn(history: History, nodes: number): Solitude[] {
  const solitudes: Solitude[] = [];
  const views = new Map<Address, { size: number; solitude?: Solitude | undefined }>();
  const on = (event: EventView<(typeof VIEW_KINDS)[number]>) => {
    const { id, node, kind } = event;
    if (node > nodes || nodes === 1) return;
    const view = views.get(node) ?? { size: 0 };
    views.set(node, view);
    if (event.kind === 'knewAll') view.size = event.data.members;
    else view.size = kind === 'started' ? 0 : view.size + (kind === 'joined' ? 1 : -1);
    if (view.size <= 1 && view.solitude === undefined) {
      view.solitude = { node: nodeName(node), from: id, to: Infinity };
      solitudes.push(view.solitude);
    } else if (view.size > 1 && view.solitude !== undefined) {
      view.solitude.to = id;
      view.solitude = undefined;
    }
  };
  history.replayInto({ kinds: VIEW_KINDS, on });
  return solitudes;
}
