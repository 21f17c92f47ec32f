/** `make bench`: prints the simulator's table in docs/internals/benchmarks.md. */

import { execFileSync } from 'node:child_process';
import { courseRun, startUp } from './course';
import { cpuQueue } from './cpu-queue';
import { kernelAveraging } from './kernel-averaging';
import { linearizability } from './linearizability';
import { malformedConf } from './malformed-conf';
import { pluginAveraging } from './plugin-averaging';
import { programSearch, requests } from './programs';
import { formatNumber, IS_QUICK, printHeader, printRow, ROUNDS, withRanges } from './report';
import { describeAtScale, describeValueCost } from './scale/measure';
import { runawayScripts } from './scripts';
import { search } from './search/speed';
import { swim } from './swim';

/** A row's name and measurement. */
type Benchmark = readonly [string, () => string];

function bySize(sizes: number[], name: string, measure: (size: number) => string): Benchmark[] {
  return sizes.map((size) => [
    name.replace('#', formatNumber(size)),
    () => measure(IS_QUICK ? 20 : size),
  ]);
}

const BENCHMARKS: readonly Benchmark[] = [
  ['`./Application testcases/create.conf`', () => startUp([])],
  ['The same with `--seed 7`', () => startUp(['--seed', '7'])],
  ...bySize([100, 1_000], 'Course run, # nodes, with logs', courseRun),
  ['30 nodes with 100,000 keys, in a rolling restart', () => describeAtScale('rolling-restart')],
  ['The same with the production preset, and one crash', () => describeAtScale('production')],
  ['Preloading those keys', () => describeAtScale('preload')],
  ['Values of 1,000 bytes, in a rolling restart', () => describeValueCost('rolling-restart')],
  ['Values of 1,000 bytes, with the production preset', () => describeValueCost('production')],
  ['Five idle production nodes', () => describeAtScale('idle')],
  ['`search testcases/production.yaml --faults`', search],
  ['`search examples/ring-store/system.yaml --faults`, whole command', programSearch],
  ['A `fetch` and its reply, whole command', requests],
  ...bySize([10_000, 100_000], 'SWIM, # nodes', swim),
  ...bySize(
    [100, 10_000, 100_000],
    'Averaging gossip as a plug-in, # nodes, whole command',
    pluginAveraging,
  ),
  ...bySize(
    [10_000, 1_000_000],
    'Averaging gossip on the internal kernel, # nodes',
    kernelAveraging,
  ),
  ...bySize([10, 1_000], 'An event with `cluster.cpu`, # concurrent requests', cpuQueue),
  ...bySize([1, 100], 'Linearizability check, #-key history', linearizability),
  ['Slowest runaway Lua script, until a limit stops it', runawayScripts],
  ['Slowest malformed `.conf` file of up to 60 kB', malformedConf],
];

const [, script, row] = process.argv;
if (row === undefined) {
  printHeader(['Benchmark', 'Result']);
  BENCHMARKS.forEach(([name], i) => {
    // Each round has its own process, which isolates its heap and JIT state.
    const measure = () =>
      execFileSync(process.execPath, [script!, String(i)], { encoding: 'utf8' });
    printRow([name, withRanges(Array.from({ length: ROUNDS }, measure))]);
  });
} else {
  process.stdout.write(BENCHMARKS[Number(row)]![1]());
}
