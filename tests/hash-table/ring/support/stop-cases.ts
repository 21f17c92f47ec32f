/** Generates clusters with faults that last until a test ends them, one at a time. */

import type { Address } from '../../../../src/host/base/address';
import type { ScenarioSpec } from '../../../../src/scenario/fluent/input-types';
import type { Action } from '../../../../src/scenario/model/fault-plan';
import { oneOf, someOf } from '../../../../src/search/generate/random-choice';
import type { Stream } from '../../../../src/simulation/random';
import type { ProductionCluster } from '../../../support/production-cluster';

export interface Fault {
  readonly kind: string;
  /** The fault ends with the return of any of these nodes. */
  readonly nodes: readonly Address[];
  readonly isOnNetwork: boolean;
  begin(sim: ProductionCluster): void;
  end(sim: ProductionCluster): void;
}

export interface StopCase {
  readonly spec: ScenarioSpec;
  readonly faults: readonly Fault[];
  /** The time from the faults to the question. */
  readonly seconds: number;
}

/** The actions that begin a fault, and those that end it. Its network faults are healed as well. */
type Steps = readonly [begin: Action[], end?: Action[]];

const on = (...nodes: Address[]) => ({ nodes });
const isOnNetwork = (action: Action) => 'link' in action || 'partition' in action;
const delayOf = (ticks: number) => ({ delay: { distribution: 'constant', ticks } }) as const;
const noStreamTo = (node: Address): Action => ({
  link: { loss: 1 },
  to: on(node),
  messages: ['streamKeys'],
});

const NODE_FAULTS: Record<string, (node: Address, others: Address[]) => Steps> = {
  crash: (node) => [[{ crash: on(node) }], [{ start: on(node) }]],
  stop: (node) => [[{ stop: on(node) }], [{ start: on(node) }]],
  pause: (node) => [[{ pause: on(node) }], [{ resume: on(node) }]],
  restart: (node) => [[{ crash: on(node), restartAfter: 4000 }]],
  rebuild: (node) => [[noStreamTo(node), { crash: on(node), wipe: true, restartAfter: 10 }]],
  'full disk': (node) => [[{ disk: on(node), full: true }], [{ disk: on(node), full: false }]],
  'slow disk': (node) => [
    [{ disk: on(node), slowTicks: 7000 }],
    [{ disk: on(node), slowTicks: 0 }],
  ],
  'wrong clock': (node) => [
    [{ clock: on(node), stepTicks: 20_000 }],
    [{ clock: on(node), stepTicks: -20_000 }],
  ],
  isolation: (node, others) => [[{ partition: [on(node), on(...others)] }]],
  deafness: (node, others) => [[{ partition: [on(...others), on(node)], oneWay: true }]],
  'slow node': (node, others) => [[{ link: delayOf(6000), from: on(node), to: on(...others) }]],
};

const LINK_FAULTS: Record<string, (from: Address, to: Address) => Steps> = {
  cut: (from, to) => [[{ partition: [on(from), on(to)] }]],
  'one-way cut': (from, to) => [[{ partition: [on(from), on(to)], oneWay: true }]],
  'slow link': (from, to) => [[{ link: delayOf(6000), from: on(from), to: on(to) }]],
};

export function drawCase(draw: Stream): StopCase {
  const owners = oneOf(draw, [2, 3, 3, 4, 4, 5, 5, 6, 7]);
  const n = oneOf(
    draw,
    [2, 3, 3, 3, 3, 4, 5, 5, 5].filter((count) => count <= Math.max(3, owners)),
  );
  const quorum = Math.floor(n / 2) + 1;
  const change = oneOf(draw, ['none', 'none', 'none', 'spare', 'join', 'removal'] as const);
  const hasSpare = change === 'spare' || change === 'join';
  const all = Array.from({ length: owners + Number(hasSpare) }, (_, i) => i + 1);
  const spare = owners + 1;
  const spec: ScenarioSpec = {
    nodes: owners + 1,
    later: [`n${spare}`],
    replication: { n, r: quorum, w: quorum },
    ring: { tokens: oneOf(draw, [1, 2, 16]) },
    ...(owners >= 4 && draw.below(3) === 0 && { zones: 3 }),
    // A step that adds a node makes it a spare, even if the step never comes.
    ...(hasSpare && { faults: [{ at: '59min', addOwner: `n${spare}` }] }),
  };

  const faults: Fault[] = [];
  if (hasSpare) faults.push(faultOf('spare', [], [[{ start: on(spare) }]], 4));
  if (change === 'join')
    faults.push(faultOf('join', [spare], [[noStreamTo(spare), { addOwner: spare }]], 2));
  if (change === 'removal' && owners > n) {
    const steps: Steps = [
      [{ link: { loss: 1 }, messages: ['streamKeys'] }, { removeOwner: owners }],
    ];
    faults.push(faultOf('removal', all, steps, 2));
  }
  for (const node of someOf(draw, all, oneOf(draw, [0, 1, 1, 1, 2, 2]))) {
    const [kind, steps] = oneOf(draw, Object.entries(NODE_FAULTS));
    const others = all.filter((each) => each !== node);
    faults.push(faultOf(kind, [node], steps(node, others)));
  }
  for (let left = oneOf(draw, [0, 0, 1, 1, 2, 3]); left > 0; left--) {
    const ends = someOf(draw, all, 2);
    const [kind, steps] = oneOf(draw, Object.entries(LINK_FAULTS));
    faults.push(faultOf(kind, ends, steps(ends[0]!, ends[1]!)));
  }
  return { spec, faults, seconds: oneOf(draw, [5, 6, 9, 15, 30]) };
}

/** @param seconds how long the fault takes to begin */
function faultOf(kind: string, nodes: Address[], [begin, end = []]: Steps, seconds = 0): Fault {
  let heals: Action[] = [];
  return {
    kind,
    nodes,
    isOnNetwork: begin.every(isOnNetwork),
    begin: (sim) => {
      heals = begin.flatMap((action) => {
        const heal = sim.inject(action).lastFaultId;
        return isOnNetwork(action) ? { heal } : [];
      });
      sim.wait(seconds);
    },
    end: (sim) => sim.inject(...heals, ...end),
  };
}
