/** The SWIM benchmarks, with reference figures from other systems. */

import { measureSwim, type SwimFigures, type SwimWorkload } from './swim-cluster';

/** One result line of the benchmark. */
export interface SwimLine {
  readonly what: string;
  readonly figure: string;
  readonly reference: string;
  readonly ratio: string;
  readonly goal: string;
}

const QUIET = {
  protocol: 'swim',
  start: 'converged',
  seconds: 60,
  within: 12,
  crashes: 0,
  joins: 0,
  loss: 0,
  warmUps: 1,
} as const;
const CHURN = { ...QUIET, crashes: 100, joins: 100, loss: 0.01 } as const;

const PEERSIM = 'PeerSim, Newscast: 1.8 M at 10^4, 0.96 M at 10^5, 0.35 M at 10^6 events/s';
const MEMBERLIST = 'memberlist itself, in real time: 60 s';

/**
 * With a million nodes, suspicion of a crash spreads within 15 seconds and the suspicion timeout is
 * 24 seconds.
 */
const LARGEST = {
  ...QUIET,
  nodes: 1_000_000,
  seconds: 48,
  within: 1,
  crashes: 10,
  runs: 1,
  warmUps: 0,
} as const;

/** Yields each result as soon as it is measured. */
export function* swimLines(): Generator<SwimLine> {
  const slope = new Slope();
  yield slope.line({ ...QUIET, nodes: 1_000, runs: 20, warmUps: 5 }, '4 M events/s');
  yield slope.line({ ...QUIET, nodes: 10_000, runs: 2 }, '3 M events/s');
  const large = { ...QUIET, nodes: 100_000, runs: 1, warmUps: 0 };
  yield slope.line(large, '2 M events/s, 1 KB per node in steady state');
  yield slope.line(LARGEST, '0.5 M events/s, 4 GB');
  const churn = new Slope();
  yield churn.line({ ...CHURN, nodes: 1_000, runs: 3 }, 'none');
  yield churn.line({ ...CHURN, nodes: 10_000, runs: 1, warmUps: 0 }, 'none');
  const largeChurn = { ...CHURN, nodes: 100_000, runs: 1, warmUps: 0 };
  yield churn.line(largeChurn, '1 M events/s, 1 KB per node in steady state');
  const joining = { ...QUIET, start: 'joining', runs: 1, warmUps: 0 } as const;
  yield slope.line({ ...joining, nodes: 4_000 }, 'none');
  const lan = {
    ...QUIET,
    protocol: 'lifeguard',
    nodes: 300,
    crashes: 1,
    runs: 10,
    warmUps: 3,
  } as const;
  yield line(lan, measureSwim(lan), MEMBERLIST, '0.3 s');
}

/** Reports the cost per event relative to the first, smallest cluster. */
class Slope {
  private smallest: number | undefined;

  line(workload: SwimWorkload, goal: string): SwimLine {
    const figures = measureSwim(workload);
    this.smallest ??= figures.eventsPerSecond;
    const times = (this.smallest / figures.eventsPerSecond).toFixed(2);
    const { ratio, ...rest } = line(workload, figures, PEERSIM, goal);
    return { ...rest, ratio: `${times} times as long per event as with 1,000 nodes; ${ratio}` };
  }
}

function line(
  workload: SwimWorkload,
  figures: SwimFigures,
  reference: string,
  goal: string,
): SwimLine {
  const { protocol, nodes, start, crashes, joins, seconds } = workload;
  const churn = crashes === 0 ? '' : `, ${crashes} crashes, ${joins} joins`;
  const who = `${nodes}${start === 'joining' ? ' joining' : ''} nodes`;
  const what = `${protocol}, ${who}, ${seconds} virtual seconds${churn}`;
  return { what, figure: figureOf(figures), reference, ratio: memoryOf(figures), goal };
}

function figureOf({ eventsPerSecond, wallSeconds, wrong }: SwimFigures): string {
  if (wrong.length > 0) return `invalid run: ${wrong.join('; ')}`;
  return `${(eventsPerSecond / 1e6).toFixed(2)} M events/s, ${wallSeconds.toFixed(2)} s`;
}

function memoryOf({ peakMB, peakBytesPerNode, restBytesPerNode }: SwimFigures): string {
  const bytes = `${peakBytesPerNode.toFixed(0)} B per node at peak, ${restBytesPerNode.toFixed(0)} B in steady state`;
  return `peak ${peakMB.toFixed(0)} MB: ${bytes}`;
}
