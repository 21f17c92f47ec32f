/**
 * The run that tests stabilization. It writes many keys, and then changes the ring a few times while
 * copies are lost. Between the changes, it rewrites some keys, so that former replicas hold old versions.
 */

import { settleTicksOf } from '../../../analysis/measures/settle-time';
import type { FaultKindName } from '../../../common/fault-kinds';
import type { Address } from '../../../host/base/address';
import { noticeTicksOf } from '../../../scenario/model/cluster-plugins';
import type { Expectation } from '../../../scenario/model/expectation';
import type { FaultStep } from '../../../scenario/model/fault-plan';
import type { Stream } from '../../../simulation/random';
import { isolating } from '../fault-kind';
import { logUniform, oneOf, someOf } from '../random-choice';
import { FRESH_READS, lossRatesOf, type RingPlan, type RingSetting } from './ring-run';
import { Writer } from './writer';

const CHANGES_MAX = 4;

/** Requests in a quiet cluster must be answered, unless a few meet the tail of a random latency. */
const SERVES: Expectation = { check: 'availability', atLeast: 0.9 };
/** With a shorter timeout, even a quiet cluster may answer too late. */
const ROUND_TRIPS_PER_TIMEOUT = 8;

/** The nodes of the cluster as the run goes on. */
interface Nodes {
  readonly running: Address[];
  /** The nodes that have yet to join. */
  readonly spare: Address[];
  /** The running nodes that may stop permanently. */
  readonly expendable: Address[];
}

interface Turn {
  readonly id: string;
  readonly at: number;
  /** For a node that returns, how long it is away. */
  readonly ticks: number;
  readonly nodes: Nodes;
  readonly draw: Stream;
}

interface Change {
  readonly needs: readonly FaultKindName[];
  readonly isTemporary?: true;
  /** Returns undefined if no node is left to which the change can happen. */
  readonly step: (turn: Turn) => FaultStep | undefined;
}

const CHANGES: Readonly<Record<string, Change>> = {
  'lost node': {
    needs: ['crash'],
    step: (turn) => lasting(turn, (nodes) => ({ crash: { nodes } })),
  },
  'retired node': {
    needs: ['crash', 'membership'],
    step: (turn) => lasting(turn, (nodes) => ({ leave: { nodes } })),
  },
  'new node': {
    needs: ['membership'],
    step: ({ id, at, nodes }) => {
      const node = nodes.spare.shift();
      if (node === undefined) return undefined;
      nodes.running.push(node);
      return { id, at, start: { nodes: [node] } };
    },
  },
  'restarted node': temporary(['restart'], ({ ticks }, nodes) => ({
    crash: { nodes },
    restartAfter: ticks,
  })),
  'replaced disk': temporary(['restart', 'disk-loss'], ({ ticks }, nodes) => ({
    crash: { nodes },
    restartAfter: ticks,
    wipe: true,
  })),
  'returning node': temporary(['restart', 'membership'], ({ ticks }, nodes) => ({
    leave: { nodes },
    restartAfter: ticks,
  })),
  'isolated node': temporary(['partition'], ({ ticks, nodes }, [node]) => ({
    partition: isolating(node!, nodes.running),
    for: ticks,
  })),
  'split cluster': temporary(['partition'], ({ ticks, draw, nodes: { running } }) => {
    const side = someOf(draw, running, Math.floor(running.length / 2));
    const rest = running.filter((node) => !side.includes(node));
    return { partition: [{ nodes: side }, { nodes: rest }], for: ticks };
  }),
  'paused node': temporary(['pause'], ({ ticks }, nodes) => ({ pause: { nodes }, for: ticks })),
};

export function ringChanges(setting: RingSetting): RingPlan | undefined {
  const { scenario, random, targets, allows } = setting;
  const { cluster } = scenario;
  const draw = random.stream('search: ring changes');
  const nodes: Nodes = {
    running: [...targets.nodes],
    spare: [...cluster.later, ...(targets.newcomer === undefined ? [] : [targets.newcomer])],
    expendable: [...targets.expendable],
  };
  const kinds = Object.entries(CHANGES).filter(
    ([, { needs }]) => allows(...needs) && (targets.hasLog || !needs.includes('disk-loss')),
  );
  const noticeTicks = noticeTicksOf(scenario);
  const settleTicks = settleTicksOf(scenario);
  // A store that tolerates only lasting crashes is promised time to recover between them.
  const mayOverlap = allows('restart') || allows('partition');
  const writer = new Writer(draw, scenario);
  const faults: FaultStep[] = [];
  let at = writer.writeAll(targets.firstTick);
  let calmAt = at;
  // If each write reaches all replicas, and each change has ended before the next, no read is stale.
  const isOrderly = random.stream('search: orderly changes').below(2) === 0;
  for (let i = 1, count = draw.integer(1, CHANGES_MAX); i <= count; i++) {
    // A short absence ends before the node is removed.
    const ticks = draw.below(3) === 0 ? logUniform(draw, 1, noticeTicks) : settleTicks;
    const made = firstPossible(someOf(draw, kinds, kinds.length), i, { at, ticks, nodes, draw });
    if (made === undefined) break;
    const lastChange = at + (made.isTemporary ? ticks : 0);
    faults.push(made.step);
    calmAt = Math.max(calmAt, lastChange + 1);
    if (made.isTemporary && ticks === settleTicks && draw.below(3) > 0 && !isOrderly)
      writer.rewriteSome(at + noticeTicks);
    if (allows('loss') && targets.storeMessages.length > 0 && draw.below(4) > 0) {
      // Copies are sent once the change has been noticed, which takes up to `noticeTicks`.
      const lossTicks = Math.ceil(1.2 * noticeTicks);
      calmAt = Math.max(calmAt, lastChange + lossTicks);
      faults.push({
        id: `generated lost copies ${i}`,
        at: lastChange,
        link: { loss: oneOf(draw, lossRatesOf(setting)) },
        messages: targets.storeMessages,
        for: lossTicks,
      });
    }
    if (i === count) break;
    const isEarly = mayOverlap && draw.below(4) === 0 && !isOrderly;
    at = isEarly ? lastChange + logUniform(draw, 1, settleTicks) : calmAt + settleTicks + 1;
    if (!isEarly) at = writer.rewriteSome(at);
  }
  if (faults.length === 0) return undefined;
  const endTick = Math.max(calmAt, writer.endTick) + 1;
  // A rejection of a write can need the replies of all replicas.
  const canServe =
    targets.shortTicks >= ROUND_TRIPS_PER_TIMEOUT * targets.roundTripTicks &&
    targets.nodes.length - (targets.expendable.length - nodes.expendable.length) >=
      cluster.store!.replicas;
  const checks =
    isOrderly && cluster.store!.replicas > 1 ? [...FRESH_READS, ...(canServe ? [SERVES] : [])] : [];
  return { faults, operations: writer.operations, endTick, quorumChecks: checks };
}

function firstPossible(
  kinds: readonly (readonly [string, Change])[],
  number: number,
  turn: Omit<Turn, 'id'>,
) {
  for (const [name, { step, isTemporary }] of kinds) {
    const made = step({ ...turn, id: `generated ${name} ${number}` });
    if (made !== undefined) return { step: made, isTemporary };
  }
  return undefined;
}

function lasting({ id, at, nodes }: Turn, stop: (nodes: Address[]) => object) {
  const node = nodes.expendable.shift();
  if (node === undefined) return undefined;
  nodes.running.splice(nodes.running.indexOf(node), 1);
  return { id, at, ...stop([node]) } as FaultStep;
}

function temporary(
  needs: Change['needs'],
  action: (turn: Turn, nodes: Address[]) => object,
): Change {
  const step = (turn: Turn) => {
    const { id, at, draw, nodes } = turn;
    return { id, at, ...action(turn, [oneOf(draw, nodes.running)]) } as FaultStep;
  };
  return { needs, isTemporary: true, step };
}
