/** `make bench-cluster`: compares real clusters under the same load. docs/internals/benchmarks.md describes the method. */

import { buildDriver, drive, type Load, type Measurement } from './go-driver';
import { isInstalled, Processes } from './processes';
import { median, printRow } from './report';
import { type Cluster, type System, SYSTEMS } from './systems';

/** QUICK=1 only checks that the benchmark runs. */
const PLAN =
  process.env['QUICK'] === '1'
    ? { rounds: 1, warmUp: '0.3s', duration: '0.3s' }
    : { rounds: 3, warmUp: '20s', duration: '2.5s' };

const LOADS: Readonly<Record<string, Pick<Load, 'reads' | 'write'>>> = {
  SET: { reads: 0 },
  GET: { reads: 1 },
  mixed: { reads: 0.5 },
  CAS: { reads: 0, write: 'cas' },
  'hot INCR': { reads: 0, write: 'incr' },
};
const WORKLOADS = Object.entries(LOADS).flatMap(([name, load]) =>
  [16, 64].map((clients) => ({ name: `${name}, ${clients}`, ...load, clients })),
);
const COLUMNS = ['load', 'system', 'ops/s', 'ratio', 'p50', 'p99', 'server CPU', 'driver CPU'];

function throughput({ operations, seconds }: Measurement): number {
  return operations / seconds;
}

function figures(
  rounds: readonly Measurement[],
  etcd: readonly Measurement[] | undefined,
): string[] {
  const medianOf = (digits: number, figure: (one: Measurement, round: number) => number) =>
    median(rounds.map(figure)).toLocaleString('en-US', {
      minimumFractionDigits: digits,
      maximumFractionDigits: digits,
    });
  const failures = rounds.reduce((sum, one) => sum + one.failures, 0);
  return [
    medianOf(0, throughput) + (failures === 0 ? '' : ` (${failures} failed)`),
    etcd === undefined
      ? ''
      : medianOf(2, (one, round) => throughput(one) / throughput(etcd[round]!)),
    medianOf(1, (one) => one.p50Ms),
    medianOf(1, (one) => one.p99Ms),
    medianOf(0, (one) => one.serverCpuUs / one.operations),
    medianOf(0, (one) => one.driverCpuUs / one.operations),
  ];
}

async function compare(clusters: readonly Cluster[]): Promise<void> {
  console.log('\nLoad: operation, clients. Ratio: to etcd. Latency: ms. CPU: µs per operation.\n');
  printRow(COLUMNS);
  printRow(COLUMNS.map(() => '---'));
  const order = [...clusters];
  for (const { name, ...load } of WORKLOADS) {
    const isCapable = ({ system }: Cluster) =>
      load.write === undefined || system.lacks !== load.write;
    const results = new Map(
      clusters.filter(isCapable).map(({ system }) => [system.name, new Array<Measurement>()]),
    );
    for (let round = 0; round < PLAN.rounds; round++) {
      for (const cluster of order.filter(isCapable)) {
        results
          .get(cluster.system.name)!
          .push(await drive(cluster, { ...load, duration: PLAN.duration }));
      }
      // Alternate the order, so that no system always runs during the same neighbor's background
      // work.
      order.reverse();
    }
    for (const [system, rounds] of results)
      printRow([name, system, ...figures(rounds, results.get('etcd'))]);
  }
}

function isAvailable({ needs }: System): boolean {
  if (needs === undefined || isInstalled(needs.program)) return true;
  console.error(`Skipping ${needs.program}. To include it: apt-get install ${needs.debianPackage}`);
  return false;
}

async function main(): Promise<void> {
  console.error('Building the load generator');
  buildDriver();
  const started: Processes[] = [];
  const clusters: Cluster[] = [];
  try {
    for (const system of SYSTEMS.filter(isAvailable)) {
      console.error(`Starting and warming up ${system.name}`);
      const processes = new Processes();
      started.push(processes);
      const cluster = { system, processes, ports: await system.start(processes) };
      await drive(cluster, { clients: 64, reads: 0.5, duration: PLAN.warmUp, fill: true });
      clusters.push(cluster);
    }
    await compare(clusters);
  } finally {
    for (const processes of started) await processes.end();
  }
}

main().catch((error: unknown) => {
  console.error((error as Error).message);
  process.exitCode = 1;
});
