/** The conformance cases with large clusters, long uptimes, clock steps and repeated faults. */

import { allNodes, nodeName } from '../../host/base/address';
import type { StepSpec } from '../../scenario/fluent/input-types';
import { type ConformanceCase, ms, type ProtocolTiming } from './case';

/** How long the cluster runs before the restart in the case `uptime`, in detection times. */
const UPTIME_NOTICES = 50;
/** A refutation of SWIM can come too late, but not this many times in a row. */
const SUSPICIONS = 10;
/** The case `traffic` repeats its faults, so that a small leak adds up. */
const ROUNDS = 3;
/** The detection times from one fault of that case to the next. */
const NOTICES_PER_FAULT = 3;

/** Returns the nodes of the cluster whose address leaves this remainder when divided by three. */
function third({ nodes }: ProtocolTiming, remainder: number) {
  return allNodes(nodes)
    .filter((node) => node % 3 === remainder)
    .map(nodeName);
}

/** The restarts come first, because they discard what a node has leaked. */
function trafficFaults({ notice, blink, settle }: ProtocolTiming): StepSpec[] {
  const long = ms(2 * notice);
  const restarts = [
    { crash: { nodes: 'n2', restartAfter: long } },
    { crash: { nodes: 'n2', restartAfter: ms(blink) } },
    { leave: { nodes: 'n3', restartAfter: long } },
  ] as const;
  const outages = [
    { pause: { nodes: 'n4', for: long } },
    { pause: { nodes: 'n5', for: ms(notice / 3) } },
    {
      partition: {
        groups: [
          ['n1', 'n2'],
          ['n3', 'n4', 'n5'],
        ],
        for: long,
      },
    },
    { link: { loss: '30%', duplicate: '20%', reorder: '20%', for: long } },
  ] as const;
  const repeated = <T>(faults: readonly T[]) => Array<readonly T[]>(ROUNDS).fill(faults).flat();
  return [...repeated(restarts), ...repeated(outages)].map((fault, i) => ({
    at: ms(3 * settle + i * NOTICES_PER_FAULT * notice),
    ...fault,
  }));
}

function trafficRecovery(pace: ProtocolTiming): number {
  return 3 * pace.settle + trafficFaults(pace).length * NOTICES_PER_FAULT * pace.notice;
}

/** Sets all wall clocks back at twice `notice`. They start ahead, so that none becomes negative. */
function clocksBack({ notice, clockStep, nodes }: ProtocolTiming): StepSpec[] {
  const all = allNodes(nodes).map(nodeName);
  return [
    { at: '0ms', clock: { nodes: all, step: ms(clockStep) } },
    { at: ms(2 * notice), clock: { nodes: all, step: ms(-clockStep) } },
  ];
}

const CASES: readonly ConformanceCase[] = [
  {
    name: 'size',
    what: 'a large cluster forms, and loses a third of its nodes',
    isCalm: true,
    removals: 'none',
    nodes: 'many',
    faults: (pace) => [{ at: ms(pace.settle), crash: third(pace, 2) }],
    last: ({ settle }) => settle,
  },
  {
    name: 'size-restarts',
    what: 'nodes of a large cluster leave, crash and return',
    removals: 'none',
    nodes: 'many',
    faults: (pace) => {
      const restartAfter = ms(1.5 * pace.notice);
      const nodes = third(pace, 2);
      return [
        { at: ms(pace.settle), leave: { nodes, restartAfter } },
        { at: ms(3 * pace.settle), crash: { nodes, restartAfter } },
      ];
    },
    last: ({ settle, notice }) => 3 * settle + 1.5 * notice,
  },
  {
    name: 'size-partition',
    what: 'the parts of a large cluster merge',
    removals: 'some',
    nodes: 'many',
    faults: (pace) => {
      const groups = [1, 2, 0].map((each) => third(pace, each)).filter(({ length }) => length > 0);
      return [{ at: ms(pace.settle), partition: { groups, for: ms(2 * pace.notice) } }];
    },
    last: ({ settle, notice }) => settle + 2 * notice,
  },
  {
    name: 'size-loss',
    what: 'a large cluster loses 10% of its messages',
    removals: 'none',
    requires: 'loss',
    nodes: 'many',
    faults: ({ settle, notice }) => [
      { at: ms(settle), link: { loss: '10%', for: ms(2 * notice) } },
    ],
    last: ({ settle, notice }) => settle + 2 * notice,
  },
  {
    name: 'duplicates',
    what: 'duplicated and reordered messages remove nobody',
    removals: 'none',
    faults: ({ notice }) => [
      { at: '0ms', link: { duplicate: '50%', reorder: '50%', for: ms(4 * notice) } },
      { at: ms(notice), leave: 'n4' },
      { at: ms(2 * notice), crash: 'n5' },
    ],
    last: ({ notice }) => 4 * notice,
  },
  {
    name: 'traffic',
    what: 'quiet traffic is no higher after faults than before',
    removals: 'any',
    faults: trafficFaults,
    isQuiet: true,
    last: (pace) => trafficRecovery(pace) + 2 * pace.settle,
  },
  {
    name: 'uptime',
    what: 'a node restarts after a long time',
    removals: 'none',
    returns: 3,
    faults: ({ notice, blink }) => [
      { at: ms(UPTIME_NOTICES * notice), crash: { nodes: 'n3', restartAfter: ms(blink) } },
    ],
    last: ({ notice, blink }) => UPTIME_NOTICES * notice + blink,
  },
  {
    name: 'suspicion',
    what: 'a node that answers again is no longer suspected',
    removals: 'any',
    refutes: { node: 3, times: SUSPICIONS },
    faults: ({ notice, settle }) =>
      Array.from({ length: SUSPICIONS }, (_, i): StepSpec[] => {
        const end = (i + 1) * (notice + settle);
        const from = ms(end - notice);
        return [
          { at: from, pause: 'n3' },
          { when: { event: 'suspected', member: 'n3' }, from, to: ms(end), resume: 'n3' },
          { at: ms(end), resume: 'n3' },
        ];
      }).flat(),
    last: ({ notice, settle }) => SUSPICIONS * (notice + settle),
  },
  {
    name: 'second-fault',
    what: 'nodes that were removed and readmitted fail again',
    removals: 'any',
    returns: 3,
    faults: ({ notice, settle, blink }) => {
      const round = 2 * notice + settle;
      const pause = { nodes: ['n3', 'n4'], for: ms(2 * notice) } as const;
      return [
        { at: ms(notice), pause },
        { at: ms(notice + round), pause },
        { at: ms(notice + 2 * round), crash: { nodes: 'n3', restartAfter: ms(blink) } },
        { at: ms(2 * notice + 2 * round), crash: 'n4' },
      ];
    },
    last: ({ notice, settle }) => 6 * notice + 2 * settle,
  },
  {
    name: 'late-farewell',
    what: 'a farewell that arrives late does not permanently undo a rejoin',
    removals: 'any',
    faults: ({ notice, blink }) => [
      { at: ms(notice - blink), link: { from: 'n3', latency: ms(notice), for: ms(1.5 * blink) } },
      { at: ms(notice), leave: { nodes: 'n3', restartAfter: ms(blink) } },
    ],
    last: ({ notice, blink }) => 2 * notice + blink,
  },
  {
    name: 'introducer-lost',
    what: 'failures are detected without the introducer',
    removals: 'none',
    faults: ({ notice }) => [
      { at: ms(notice), crash: 'n1' },
      { at: ms(3 * notice), crash: 'n3' },
    ],
    last: ({ notice }) => 3 * notice,
  },
  {
    name: 'introducer-split',
    what: 'two halves merge without the introducer',
    removals: 'some',
    faults: ({ notice }) => [
      { at: ms(notice), crash: 'n1' },
      {
        at: ms(3 * notice),
        partition: {
          groups: [
            ['n2', 'n3'],
            ['n4', 'n5'],
          ],
          for: ms(2 * notice),
        },
      },
    ],
    last: ({ notice }) => 5 * notice,
  },
  {
    name: 'clock-forward',
    what: 'a wall clock that jumps ahead removes nobody',
    removals: 'none',
    stepsClocks: true,
    faults: ({ notice, clockStep }) =>
      (['n1', 'n3', 'n5'] as const).map((nodes, i) => ({
        // Each step has another phase, because a protocol may be exposed for only part of a period.
        at: ms((1 + 1.37 * i) * notice),
        clock: { nodes, step: ms(clockStep) },
      })),
    last: ({ notice }) => 4 * notice,
  },
  {
    name: 'clock-back',
    what: 'wall clocks that jump back delay no removal',
    removals: 'none',
    stepsClocks: true,
    faults: (pace) => [...clocksBack(pace), { at: ms(2 * pace.notice - 1), crash: 'n5' }],
    last: ({ notice }) => 2 * notice,
  },
  {
    name: 'clock-restart',
    what: 'a node rejoins although its wall clock was set back',
    removals: 'any',
    stepsClocks: true,
    faults: (pace) => [
      ...clocksBack(pace),
      { at: ms(pace.notice), crash: { nodes: 'n3', restartAfter: ms(pace.blink) } },
      { at: ms(2 * pace.notice), crash: { nodes: 'n3', restartAfter: ms(pace.blink) } },
    ],
    // The old boot may be removed first, which restarts the time for the views to converge.
    last: ({ notice }) => 3 * notice,
  },
];

export const EXTENDED_CASES = CASES.map((each): ConformanceCase => ({ ...each, isExtended: true }));
