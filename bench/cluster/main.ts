/** `make bench-cluster`: compares real clusters under the same load. docs/internals/benchmarks.md describes the method. */

import {
  formatNumber,
  IS_QUICK,
  median,
  printHeader,
  printRow,
  ROUNDS,
  withRanges,
} from '../report';
import { selectBase } from '../compare/builds';
import { buildDriver, drive, type Load, type Measurement } from './go-driver';
import { Processes } from './processes';
import { type Cluster, isAvailable, WITH_PEERS, withBase } from './systems';

const { BASE = '', DURATION = '15s' } = process.env;
const SYSTEMS = BASE === '' ? WITH_PEERS : withBase(selectBase(BASE).build);
/** The system of the ratios. */
const RIVAL = SYSTEMS[1]!.name;
const PLAN = IS_QUICK
  ? { turns: 1, warmUp: '0.3s', duration: '0.3s' }
  : { turns: 5, warmUp: '4s', duration: DURATION };

const LOADS: Readonly<Record<string, Pick<Load, 'reads' | 'write'>>> = {
  SET: { reads: 0 },
  GET: { reads: 1 },
  CAS: { reads: 0, write: 'cas' },
  'hot INCR': { reads: 0, write: 'incr' },
  DELIFEQ: { reads: 0, write: 'delifeq' },
  'unlock script': { reads: 0, write: 'script' },
};
const WORKLOADS = Object.entries(LOADS).flatMap(([name, load]) =>
  [16, 64].map((clients) => ({ name: `${name}, ${clients}`, ...load, clients })),
);

function throughput({ operations, seconds }: Measurement): number {
  return operations / seconds;
}

/** Returns a load's row, given the rounds of each system that supports the load. */
function figures(results: ReadonlyMap<string, readonly Measurement[]>): string[] {
  const rangeOf = (system: string, digits: number, of: (one: Measurement, i: number) => number) =>
    withRanges(results.get(system)?.map((one, i) => formatNumber(of(one, i), digits)) ?? ['–']);
  const medianOf = (system: string, digits: number, of: (one: Measurement) => number) =>
    results.has(system) ? formatNumber(median(results.get(system)!.map(of)), digits) : '–';
  const rates = SYSTEMS.map(({ name }) => {
    const failures = (results.get(name) ?? []).reduce((sum, one) => sum + one.failures, 0);
    return rangeOf(name, 0, throughput) + (failures === 0 ? '' : ` (${failures} failed)`);
  });
  const both = (digits: number, of: (one: Measurement) => number) =>
    ['ringsim', RIVAL].map((system) => medianOf(system, digits, of)).join('/');
  const ours = results.get('ringsim')!;
  return [
    ...rates,
    rangeOf(RIVAL, 2, (one, round) => throughput(ours[round]!) / throughput(one)),
    both(1, (one) => one.p99Ms),
    both(0, (one) => one.serverCpuUs / one.operations),
  ];
}

async function compare(clusters: readonly Cluster[]): Promise<void> {
  const systems = SYSTEMS.map(({ name }) => name);
  printHeader(['Load, clients', ...systems, `Ratio to ${RIVAL}`, 'p99, ms', 'CPU, µs/op']);
  const order = [...clusters];
  for (const { name, ...load } of WORKLOADS) {
    const isCapable = ({ system }: Cluster) =>
      load.write === undefined || system.lacks?.includes(load.write) !== true;
    const results = new Map(
      clusters.filter(isCapable).map(({ system }) => [system.name, new Array<Measurement>()]),
    );
    for (let round = 0; round < ROUNDS; round++) {
      for (const cluster of order.filter(isCapable)) {
        results
          .get(cluster.system.name)!
          .push(await drive(cluster, { ...load, duration: PLAN.duration }));
      }
      // Alternate the order, so that no system always runs during the same neighbor's background
      // work.
      order.reverse();
    }
    printRow([name, ...figures(results)]);
  }
}

/** The clusters take turns, so that none has been idle for long when the measurement begins. */
async function warmUp(clusters: readonly Cluster[]): Promise<void> {
  const load = { clients: 64, duration: PLAN.warmUp };
  for (let turn = 0; turn < PLAN.turns; turn++)
    for (const cluster of clusters) {
      await drive(cluster, { ...load, reads: 0.5, fill: turn === 0 });
      // Atomic writes run other code, which the JIT compiler has not seen yet.
      if (cluster.system.lacks?.includes('cas') !== true)
        await drive(cluster, { ...load, reads: 0, write: 'cas' });
    }
}

async function main(): Promise<void> {
  console.error('Building the load generator');
  buildDriver();
  const started: Processes[] = [];
  const clusters: Cluster[] = [];
  try {
    for (const system of SYSTEMS.filter(isAvailable)) {
      console.error(`Starting ${system.name}`);
      const processes = new Processes();
      started.push(processes);
      clusters.push({ system, processes, ports: await system.start(processes) });
    }
    console.error('Warming up');
    await warmUp(clusters);
    await compare(clusters);
  } finally {
    for (const processes of started) await processes.end();
  }
}

main().catch((error: unknown) => {
  console.error((error as Error).message);
  process.exitCode = 1;
});
