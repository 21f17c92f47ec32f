/** Generated faults and loads that test whether a production cluster keeps serving. */

import type { FaultKindName } from '../../../common/fault-kinds';
import type { Address } from '../../../host/base/address';
import { ATTEMPT_TICKS } from '../../../node/client/cluster-client';
import type { Action, FaultStep, Target } from '../../../scenario/model/fault-plan';
import type { Stream } from '../../../simulation/random';
import {
  type FaultKind,
  type FaultKinds,
  type FaultTargets,
  isolating,
  someNodes,
  type Span,
} from '../fault-kind';
import { memoryPressure } from './memory-pressure';
import { logUniform, oneOf, someOf } from '../random-choice';

/** A cluster accepts a step of most clocks as the new time. Steps above 10 s trip the clock guard. */
const CLOCK_STEP_TICKS = { min: 1_000, max: 3_600_000 };
/** More requests than a key's recent history can hold. */
const BURST_REQUESTS = 150;
/** More requests than the client library runs at once, and more than a node admits at once. */
const OVERLOAD_REQUESTS = [700, 1_300];

/** As many values as one connection reads ahead, which together take seconds to send. */
const LARGE_VALUES = { count: 128, valueBytes: 262_144 };

/** Few requests per key keep the search for a linearization short. */
const CONTENTION_REQUESTS = 200;
const CONTENDED_KEYS_MAX = 5;

const WRITES = ['put', 'put', 'increment', 'increment', 'delete'] as const;

const inProduction = ({ isProduction }: FaultTargets) => isProduction;

const slowDisks: FaultKind = {
  needs: ['slow-disk'],
  timing: 'once',
  appliesTo: inProduction,
  steps: (draw, { id, at }, { nodes, spareTicks, snapshotsOften, lastTick }) => [
    {
      id,
      at,
      disk: { nodes },
      slowSyncTicks: Math.ceil(
        oneOf(draw, [spareTicks.uncontended, spareTicks.contended, spareTicks.contended / 4]) /
          (snapshotsOften ? 3 : 1),
      ),
    },
    { id: `${id} ends`, at: lastTick, disk: { nodes }, slowSyncTicks: 0 },
  ],
};

const distantNode: FaultKind = {
  needs: ['delay'],
  timing: 'once',
  appliesTo: inProduction,
  steps: (draw, span, { nodes, clients, spareTicks, firstTick, lastTick }) => {
    const ticks = Math.ceil(spareTicks.contended / oneOf(draw, [2.1, 4, 8]));
    // This is the node to which the last client sends its requests.
    const node = nodes.at((clients.length - 1) % nodes.length)!;
    const whole = { ...span, at: firstTick, ticks: lastTick - firstTick };
    return slowLinks(whole, node, ticks, nodes);
  },
};

const clockStepOnMost: FaultKind = {
  needs: ['clock', 'loss'],
  faultClass: 'largeSkew',
  timing: 'once',
  // A jump needs a majority of correct clocks.
  conflicts: () => ['clock jump'],
  appliesTo: inProduction,
  steps: clockStepSteps,
};

/** Longer than the default grace period, which a run is too short to wait for. */
const PURGE_STEP_TICKS_MIN = 120_000;

/**
 * Deletes keys while their writes to one replica are held, and steps all clocks past the grace period
 * so that the tombstones are purged. The writes arrive after the clocks have been corrected.
 */
const earlyPurge: FaultKind = {
  needs: ['clock', 'delay'],
  faultClass: 'largeSkew',
  isSevere: true,
  focuses: ['order'],
  timing: 'once',
  conflicts: () => ['clock jump', 'clock step on most nodes'],
  appliesTo: ({ isProduction, clients }) => isProduction && clients.length > 0,
  steps: (draw, span, targets) => {
    const { id } = span;
    const { nodes, clients, keyOn, firstTick, lastTick, mayLimitMemory } = targets;
    const at = (percent: number) =>
      firstTick + Math.floor((percent * (lastTick - firstTick)) / 100);
    const stepTicks = logUniform(draw, PURGE_STEP_TICKS_MIN, CLOCK_STEP_TICKS.max);
    const burst = {
      // The last client may use gRPC, whose puts always take a round.
      burst: clients.slice(0, 1),
      keys: nodes.map((node) => keyOn(node, `purged ${node} `)),
    };
    return [
      {
        id: `${id} hold`,
        at: at(5),
        link: { hold: true },
        to: { nodes: [oneOf(draw, nodes)] },
        messages: ['replicaRequest', 'copy'],
        for: at(85) - at(5),
      },
      { id: `${id} puts`, at: at(6), ...burst, operations: ['put'] },
      { id: `${id} deletes`, at: at(15), ...burst, operations: ['delete'] },
      { id, at: at(25), clock: { nodes }, stepTicks },
      { id: `${id} ends`, at: at(70), clock: { nodes }, stepTicks: -stepTicks },
      { id: `${id} reads`, at: at(90), ...burst, operations: ['read'] },
      ...(mayLimitMemory
        ? memoryPressure.steps(
            draw,
            { ...span, id: `${id} fill`, at: at(16) },
            { ...targets, lastTick: at(70) },
          )
        : []),
    ];
  },
};

/** The length of `lateFirstCommit`, in timeouts of an attempt. Each of its two writes needs a failover. */
const LATE_COMMIT_ATTEMPTS = 5.5;

/**
 * Holds the first commit of a write while its retry succeeds unnoticed. It arrives after the key has been
 * written again and the other replicas have lost their receipts, so its node finds no trace of the retry.
 */
const lateFirstCommit: FaultKind = {
  needs: ['delay', 'loss', 'restart', 'load'],
  isSevere: true,
  focuses: ['order'],
  timing: 'once',
  appliesTo: ({ testsBuiltInNode, hasLibraryClient, clients, firstTick, lastTick }) =>
    testsBuiltInNode &&
    hasLibraryClient &&
    clients.length > 1 &&
    lastTick - firstTick >= LATE_COMMIT_ATTEMPTS * ATTEMPT_TICKS,
  steps: (draw, span, { nodes, clients, keyOn, replicasOf, lastTick }) => {
    const { id } = span;
    const start = Math.min(span.at, lastTick - LATE_COMMIT_ATTEMPTS * ATTEMPT_TICKS);
    const at = (attempts: number) => start + Math.floor(attempts * ATTEMPT_TICKS);
    const between = (from: number, to: number) => ({ at: at(from), for: at(to) - at(from) });
    const primary = oneOf(draw, nodes);
    const key = keyOn(primary, 'late-');
    const [own, others] = isolating(primary, nodes) as [Target, Target];
    const client = { nodes: clients.slice(0, 1) };
    const replicas = replicasOf(key).filter((node) => node !== primary && nodes.includes(node));
    if (replicas.length === 0) return [];
    return [
      {
        id,
        ...between(0, 5),
        link: { hold: true },
        from: client,
        to: own,
        messages: ['clientCommit'],
      },
      { id: `${id} put`, at: at(0), burst: client.nodes, keys: [key], operations: ['put'] },
      {
        id: `${id} lost replies`,
        ...between(0.9, LATE_COMMIT_ATTEMPTS),
        link: { loss: 1 },
        from: others,
        to: client,
        messages: ['clientReply'],
      },
      {
        id: `${id} missed rounds`,
        ...between(0.9, 4),
        link: { loss: 1 },
        to: own,
        messages: ['keyCommand', 'keyAccept', 'replicaRequest'],
      },
      { id: `${id} increment`, at: at(2.4), burst: clients.slice(-1), keys: [key] },
      {
        id: `${id} lost receipts`,
        at: at(4),
        crash: { nodes: replicas },
        restartAfter: at(0.1) - start,
      },
    ];
  },
};

const clientDisconnect: FaultKind = {
  needs: ['load'],
  appliesTo: ({ isProduction, clients }) => isProduction && clients.length > 0,
  steps: (draw, { id, since, at }, { clients, shortTicks }) => {
    const client = oneOf(draw, clients);
    const trigger = { when: { kind: 'asked', node: client }, first: since, last: at, times: 1 };
    const restartAfter = logUniform(draw, 1, Math.ceil(shortTicks / 8));
    return [
      { id, ...trigger, after: logUniform(draw, 1, 20), crash: { nodes: [client] }, restartAfter },
    ];
  },
};

/** The kinds that any run of a production cluster may have. */
export const SERVING_KINDS: FaultKinds = {
  'graceful stop': {
    needs: ['restart'],
    appliesTo: inProduction,
    steps: (draw, { id, at, ticks }, { nodes }) => [
      { id, at, stop: someNodes(draw, nodes), restartAfter: ticks },
    ],
  },
  'slow disks on every node': slowDisks,
  'distant node': distantNode,
  'clock step on most nodes': clockStepOnMost,
  'early purge': earlyPurge,
  'late first commit': lateFirstCommit,
  'client disconnect': clientDisconnect,
  'memory pressure': memoryPressure,
  scan: {
    needs: ['load'],
    focuses: ['ranges'],
    appliesTo: ({ hasLibraryClient }) => hasLibraryClient,
    steps: (_, { id, at }, { clients }) => [
      { id, at, burst: clients.slice(0, 1), operations: ['read'], scan: true },
    ],
  },
};

/** A single-fault run has one of these kinds. */
export const SINGLE_FAULTS: FaultKinds = {
  'single crash': single('restart', (node, ticks) => ({ crash: node, restartAfter: ticks })),
  'single graceful stop': single('restart', (node, ticks) => ({ stop: node, restartAfter: ticks })),
  'single pause': single('pause', (node, ticks) => ({ pause: node, for: ticks })),
  'single slow link': {
    needs: ['delay'],
    timing: 'consecutive',
    steps: (draw, span, { victim, shortTicks }) =>
      slowLinks(span, victim, slowTicksOf(draw, shortTicks)),
  },
  'single slow disk': {
    needs: ['slow-disk'],
    timing: 'consecutive',
    steps: (draw, { id, at, ticks }, { victim, shortTicks }) => [
      { id, at, disk: { nodes: [victim] }, slowSyncTicks: slowTicksOf(draw, shortTicks) },
      { id: `${id} ends`, at: at + ticks, disk: { nodes: [victim] }, slowSyncTicks: 0 },
    ],
  },
  'slow disks on every node': slowDisks,
  'distant node': distantNode,
  'clock step on most nodes': clockStepOnMost,
  overload: {
    needs: ['load'],
    timing: 'once',
    steps: (draw, { id, at }, { clients }) => {
      const keys = Array.from({ length: 16 }, (_, i) => `load${i + 1}`);
      const overTicks = oneOf(draw, [0, 10]);
      const burst = [oneOf(draw, clients)];
      return [{ id, at, burst, keys, count: oneOf(draw, OVERLOAD_REQUESTS), overTicks }];
    },
  },
  'large values': {
    needs: ['load'],
    timing: 'once',
    appliesTo: ({ valueBytesMax }) => LARGE_VALUES.valueBytes <= valueBytesMax,
    steps: (draw, { id }, { clients, nodes, firstTick, lastTick, healthyBandwidth }) => {
      const burst = [oneOf(draw, clients)];
      const keys = Array.from({ length: LARGE_VALUES.count }, (_, i) => `large${i + 1}`);
      const overTicks = Math.floor((lastTick - firstTick) / 10);
      const at = firstTick + 2 * overTicks;
      const { valueBytes } = LARGE_VALUES;
      const limit = { link: { bandwidth: healthyBandwidth }, from: { nodes }, to: { nodes } };
      return [
        {
          id: `${id} writes`,
          at: firstTick,
          burst,
          keys,
          operations: ['put'],
          valueBytes,
          overTicks,
        },
        { id: `${id} bandwidth`, at, ...limit, for: lastTick - at },
        { id, at, burst, keys, operations: [oneOf(draw, ['expire', 'expire', 'read', 'delete'])] },
      ];
    },
  },
};

/** The loads that a single-fault run may have besides its fault. */
export const SINGLE_FAULT_LOADS: FaultKinds = {
  'hot key burst': {
    needs: ['load'],
    timing: 'once',
    conflicts: () => ['overload', 'large values'],
    steps: (draw, { id, at }, { clients, victim, keyOn }) => {
      // The last clients are those that use a single node each.
      const burst = clients.slice(-3);
      const operations = oneOf(draw, [['increment'], ['increment'], ['put']] as const);
      return [
        {
          id,
          at,
          burst,
          keys: [keyOn(victim, 'hot')],
          operations,
          count: BURST_REQUESTS,
          overTicks: logUniform(draw, 50, 400),
        },
      ];
    },
  },
  'client disconnect': clientDisconnect,
};

/**
 * During a long fault, all clients compete for one key of each node. Ordinary clients rarely make
 * two coordinators interrupt each other while a replica is silent.
 */
export const CONTENTION: FaultKinds = {
  contention: {
    needs: ['load'],
    timing: 'once',
    appliesTo: ({ isProduction, clients }) => isProduction && clients.length > 0,
    steps: (_, { id }, { nodes, outsiders, clients, keyOn, firstTick, durationTicks }) => [
      {
        id,
        at: firstTick,
        burst: clients,
        keys: [...outsiders, ...nodes]
          .slice(0, CONTENDED_KEYS_MAX)
          .map((node) => keyOn(node, `hot${node}-`)),
        operations: ['put'],
        count: CONTENTION_REQUESTS,
        overTicks: durationTicks - firstTick,
      },
    ],
  },
};

/** A liveness run has one of these kinds, on the nodes outside its healthy majority. */
export const LASTING_FAULTS: FaultKinds = {
  'lasting crash': lasting('crash', (_, { outsiders }) => ({ crash: { nodes: outsiders } })),
  'lasting pause': lasting('pause', (_, { outsiders }) => ({ pause: { nodes: outsiders } })),
  'lasting partition': lasting('partition', (draw, { outsiders, nodes }) => ({
    partition: someOf(draw, [{ nodes: outsiders }, { nodes }], 2),
    oneWay: draw.below(2) === 0,
  })),
  'lasting loss': lasting('loss', (draw, { outsiders }) => ({
    link: { loss: oneOf(draw, [0.3, 0.6, 0.9]) },
    [oneOf(draw, ['from', 'to'])]: { nodes: outsiders },
  })),
  'lasting slow link': lasting('delay', (draw, { outsiders, shortTicks }) => ({
    link: { delay: { distribution: 'constant', ticks: slowTicksOf(draw, shortTicks) } },
    [oneOf(draw, ['from', 'to'])]: { nodes: outsiders },
  })),
  'lasting slow disk': lasting('slow-disk', (draw, { outsiders, shortTicks }) => ({
    disk: { nodes: outsiders },
    slowSyncTicks: shortTicks * oneOf(draw, [1, 1000]),
  })),
  'lasting full disk': lasting('full-disk', (_, { outsiders }) => ({
    disk: { nodes: outsiders },
    full: true,
  })),
};

/** Repeats a fault on one node, each time while the clients write a key that it coordinates. */
function single(
  name: FaultKindName,
  actionOf: (node: { nodes: Address[] }, ticks: number) => Action,
): FaultKind {
  return {
    needs: [name],
    timing: 'consecutive',
    steps: (draw, { id, at, ticks }, { victim, clients, keyOn }) => {
      // Few writes per key keep the search for a linearization short.
      const keys = [keyOn(victim, `at${at}-`)];
      const writes = (name: string, start: number, overTicks: number): FaultStep => {
        const operations = someOf(draw, WRITES, 2);
        const burst = someOf(draw, clients, 3);
        return { id: `${id} ${name}`, at: start, burst, keys, operations, overTicks };
      };
      const lead = Math.min(logUniform(draw, 2, 30), ticks - 1);
      return [
        writes('writes', at, 2 * lead),
        { id, at: at + lead, ...actionOf({ nodes: [victim] }, ticks - lead) },
        writes('later writes', at + lead, ticks),
      ];
    },
  };
}

/** Starts a fault that never ends. In half of the runs, an operator then removes the node. */
function lasting(
  name: FaultKindName,
  actionOf: (draw: Stream, targets: FaultTargets) => Action,
): FaultKind {
  return {
    needs: [name],
    timing: 'once',
    steps: (draw, { id, at, ticks }, targets) => {
      const { removable, nodes } = targets;
      const fault = { id, at, ...actionOf(draw, targets) };
      if (removable === undefined || draw.below(2) === 0) return [fault];
      return [
        fault,
        { id: `${id} remove`, at: at + ticks, removeOwner: removable, by: oneOf(draw, nodes) },
      ];
    },
  };
}

/** Returns a delay between a fiftieth of the timeout and the whole of it. */
function slowTicksOf(draw: Stream, timeoutTicks: number): number {
  return logUniform(draw, Math.ceil(timeoutTicks / 50), timeoutTicks);
}

/** Delays a node's messages in both directions: those of some nodes, or by default all. */
function slowLinks(
  { id, at, ticks }: Span,
  node: Address,
  delayTicks: number,
  nodes?: readonly Address[],
): FaultStep[] {
  const step = {
    at,
    link: { delay: { distribution: 'constant', ticks: delayTicks } as const },
    for: ticks,
  };
  const [own, others] = isolating(node, nodes ?? []);
  return [
    { id, ...step, from: own!, ...(nodes && { to: others! }) },
    { id: `${id} inbound`, ...step, ...(nodes && { from: others! }), to: own! },
  ];
}

/** Steps most or all clocks, and corrects them just after a round of consensus has been cut short. */
function clockStepSteps(
  draw: Stream,
  { id, at }: Span,
  { nodes, clients, lastTick }: FaultTargets,
): FaultStep[] {
  const count = oneOf(draw, [nodes.length, Math.floor(nodes.length / 2) + 1]);
  const clock = { nodes: someOf(draw, nodes, count) };
  const stepTicks =
    logUniform(draw, CLOCK_STEP_TICKS.min, CLOCK_STEP_TICKS.max) * oneOf(draw, [1, 1, -1]);
  const end = draw.integer(at + 1, lastTick);
  const last = Math.max(at, end - logUniform(draw, 20, 500));
  const unfinished: FaultStep[] = [
    {
      id: `${id} lost accepts`,
      at: last,
      link: { loss: 1 },
      messages: ['keyAccept'],
      for: 2 * (end - last),
    },
    { id: `${id} writes`, at: last, burst: clients.slice(-1), keys: ['unfinished'] },
  ];
  return [
    { id, at, clock, stepTicks },
    ...(draw.below(4) > 0 && clients.length > 0 ? unfinished : []),
    { id: `${id} ends`, at: end, clock, stepTicks: -stepTicks },
  ];
}
