/** Checks that the machine has enough memory for a run. */

import { totalmem } from 'node:os';
import { getHeapStatistics } from 'node:v8';
import { InputError } from '../../common/input-error';
import { formatTime } from '../../common/time-format';
import { estimatedMemory, type MemoryEstimate } from '../../scenario/model/memory-estimate';
import type { Scenario } from '../../scenario/model/scenario';
import { workloadClientsOf } from '../../scenario/model/machines';
import { valueSizeOf } from '../../scenario/sections/clients';

/** Memory limits in bytes. */
export interface MemoryLimits {
  /** Physical memory. */
  readonly all: number;
  /** The V8 heap limit. */
  readonly objects: number;
}

interface MemoryUse {
  /** The number of concurrent runs, each on its own thread. */
  readonly concurrentRuns?: number;
  /** Whether a run computes the measures of the store. */
  readonly isMeasured?: boolean;
  readonly memory?: MemoryLimits;
}

/**
 * Checks that the scenario's estimated memory use fits on this machine.
 * @throws InputError with the estimate and a suggested fix, if there are too many nodes or keys
 */
export function requireMemory(
  scenario: Scenario,
  { concurrentRuns = 1, isMeasured = false, memory = machineMemory() }: MemoryUse = {},
): void {
  const wanted = estimatedMemory(scenario, isMeasured);
  const { place, what } = largestPart(scenario, wanted);
  const refuse = (bytes: number, why: string) => {
    throw new InputError(place, `${what} need about ${formatGigabytes(bytes)}${why}`);
  };
  const has = `this machine has ${formatGigabytes(memory.all)}`;
  if (wanted.total > memory.all) refuse(wanted.total, `; ${has}`);
  if (wanted.objects > memory.objects) {
    const limit = `the Node.js heap limit is ${formatGigabytes(memory.objects)}`;
    const megabytes = Math.ceil(wanted.objects / 1e6);
    const help = `use fewer, or set NODE_OPTIONS=--max-old-space-size=${megabytes}`;
    refuse(wanted.objects, `, but ${limit}; ${help}`);
  }
  if (wanted.total * concurrentRuns > memory.all) {
    const fewer = Math.floor(memory.all / wanted.total);
    const limit = `${concurrentRuns} parallel runs do not fit in memory (${has}); use --jobs ${fewer}`;
    refuse(wanted.total, ` per run; ${limit}`);
  }
}

/** What a comparison keeps in the heap for each combination of settings, and for each run. */
const RESULT_BYTES = { combination: 25_000, run: 2000 };

/** @throws InputError if the results of a comparison would not fit in the heap */
export function requireResultMemory(
  combinations: number,
  runs: number,
  { objects }: MemoryLimits = machineMemory(),
): void {
  const bytes = combinations * RESULT_BYTES.combination + runs * RESULT_BYTES.run;
  // The limit includes the young generation, and the runs and the report need room too.
  if (2 * bytes <= objects) return;
  throw new InputError(
    '--seeds',
    `the results of ${runs} runs need a heap of about ${formatGigabytes(2 * bytes)}, but the Node.js heap limit is ${formatGigabytes(objects)}; use fewer seeds or --vary values, or raise NODE_OPTIONS=--max-old-space-size`,
  );
}

/** The estimate leaves out what a run keeps for its requests, and V8 would not say what to reduce. */
export function describeFullHeap(scenario: Scenario, now: number): string {
  const { what } = largestPart(scenario, estimatedMemory(scenario, true));
  const timeOf = (tick: number) => formatTime(tick, scenario.tickMicros);
  const fix = `use fewer than ${what}, a shorter duration or fewer requests, or raise NODE_OPTIONS=--max-old-space-size`;
  return `the heap is almost full at ${timeOf(now)} of ${timeOf(scenario.durationTicks)}; if the run does not finish, ${fix}`;
}

function largestPart(scenario: Scenario, estimate: MemoryEstimate) {
  const { cluster } = scenario;
  const { keys, keyBytes, nodeBytes, valueBytes } = estimate;
  if (valueBytes > Math.max(keyBytes, nodeBytes)) {
    const { maxBytes } = valueSizeOf(workloadClientsOf(scenario))!;
    const what = `${keys} workload keys with values of up to ${maxBytes} bytes`;
    return { place: 'workload: valueSize', what };
  }
  return keyBytes > nodeBytes
    ? { place: 'workload: keys', what: `${keys} workload keys` }
    : { place: 'nodes', what: `${cluster.nodes} nodes running ${cluster.membership.protocol}` };
}

/**
 * Returns how many concurrent runs fit in memory. Throws if there is not enough memory for one run.
 */
export function maxConcurrentRuns(
  scenario: Scenario,
  memory: MemoryLimits = machineMemory(),
): number {
  requireMemory(scenario, { memory });
  return Math.floor(memory.all / estimatedMemory(scenario).total);
}

function machineMemory(): MemoryLimits {
  return { all: totalmem(), objects: getHeapStatistics().heap_size_limit };
}

/** Formats a size such as `18 GB` or `0.50 GB`. */
export function formatGigabytes(bytes: number): string {
  const count = bytes / 1e9;
  return `${count < 10 ? count.toPrecision(2) : count.toFixed(0)} GB`;
}
