/** `load`: benchmarks a real cluster. */

import type { Argv } from 'yargs';
import { InputError, onOneLine, shown } from '../scenario/input-error';
import {
  type Latencies,
  load as generate,
  type LoadOptions,
  type LoadResult,
} from '../server/load';
import { command, requireNoWords } from './command';
import { accessOf, reached, withAccess, withHost } from './node-reached';
import { DEFAULT_SEED } from './default-seed';
import { readSeed } from './seeds';
import { type Column, tableText } from './table';
import { printLine, Progress } from './terminal';
import { wholeFlag } from './whole-flag';

const CLIENTS_MAX = 1000;
const OPERATIONS_MAX = 1_000_000_000;
const KEYS_MAX = 1_000_000_000;
const VALUE_BYTES_MAX = 1_048_576;
const PROGRESS_MS = 200;

export const load = command({
  name: 'load',
  words: '',
  describe: 'Benchmark a real cluster',
  flags: loadFlags,
  run: async (flags) => {
    requireNoWords(flags._, 'load');
    const { host, port } = flags;
    const access = accessOf(flags);
    const servers = port.map((each) => ({ host, port: wholeFlag('--port', each, 1, 65_535) }));
    const clients = wholeFlag('--clients', flags.clients, 1, CLIENTS_MAX);
    const operations = wholeFlag('--ops', flags.ops, 1, OPERATIONS_MAX);
    const reads = shareOf(flags.readRatio);
    const keys = wholeFlag('--keys', flags.keys, 1, KEYS_MAX);
    const valueBytes = wholeFlag('--value-size', flags.valueSize, 1, VALUE_BYTES_MAX);
    const seed = readSeed(flags.seed);
    printLine(
      `${clients} clients, ${operations} operations on ${keys} keys, ${valueBytes}-byte values`,
    );
    return report(
      await measured({ servers, access, clients, operations, reads, keys, valueBytes, seed }),
    );
  },
});

async function measured(options: Omit<LoadOptions, 'onProgress'>): Promise<LoadResult> {
  const progress = new Progress(options.operations, 'operations', true);
  let done = 0;
  const onProgress = (ended: number) => (done = ended);
  const clock = setInterval(() => void progress.update(done), PROGRESS_MS);
  try {
    return await reached(generate({ ...options, onProgress }));
  } finally {
    clearInterval(clock);
    progress.stop();
  }
}

function shareOf(word: string): number {
  const share = /^[0-9.]+$/.test(word) ? Number(word) : NaN;
  if (share >= 0 && share <= 1) return share;
  throw new InputError('--read-ratio', `must be a number from 0 to 1, got ${shown(word)}`);
}

const COLUMNS: readonly Column[] = [
  { head: '', align: 'left' },
  { head: 'operations', align: 'right' },
  { head: 'ops/s', align: 'right' },
  { head: 'p50 (ms)', align: 'right' },
  { head: 'p95 (ms)', align: 'right' },
  { head: 'p99 (ms)', align: 'right' },
];

function report(result: LoadResult): number {
  const { reads, writes, all, seconds, missing, failures, notAsked } = result;
  const rowOf = (name: string, { count, p50, p95, p99 }: Latencies) => {
    const latencies = [p50, p95, p99].map((each) => (count === 0 ? '-' : each.toFixed(2)));
    return [name, count, (count / seconds).toFixed(0), ...latencies];
  };
  const rows = [rowOf('reads', reads), rowOf('writes', writes), rowOf('all', all)];
  printLine(tableText(COLUMNS, rows));
  if (missing > 0)
    printLine(`${missing} reads found no value, because the key had not been written yet.`);
  for (const [reason, count] of failures) printLine(`${count} failed: ${onOneLine(reason)}`);
  if (notAsked > 0)
    printLine(`${notAsked} operations were skipped, because no node was reachable.`);
  const pace = `${(all.count / seconds).toFixed(0)} ops/s over ${seconds.toFixed(1)} s`;
  const isGood = failures.size === 0 && notAsked === 0;
  printLine(
    isGood ? `All operations succeeded: ${pace}.` : `Some operations did not succeed: ${pace}.`,
  );
  return isGood ? 0 : 1;
}

function loadFlags(flags: Argv) {
  return withAccess(withHost(flags))
    .option('port', {
      type: 'string',
      array: true,
      default: ['7001'],
      requiresArg: true,
      describe: 'Port of a node; repeat the flag to spread the clients over several nodes',
    } as const)
    .option('clients', {
      alias: 'threads',
      type: 'string',
      default: '8',
      requiresArg: true,
      describe: 'Number of concurrent clients, each with its own connection',
    } as const)
    .option('ops', {
      type: 'string',
      default: '10000',
      requiresArg: true,
      describe: 'Total number of operations across all clients',
    } as const)
    .option('read-ratio', {
      alias: 'ratio',
      type: 'string',
      default: '0.5',
      requiresArg: true,
      describe: 'Fraction of operations that are reads, from 0 to 1',
    } as const)
    .option('keys', {
      type: 'string',
      default: '10000',
      requiresArg: true,
      describe: 'Number of distinct keys',
    } as const)
    .option('value-size', {
      type: 'string',
      default: '100',
      requiresArg: true,
      describe: 'Size of each value in bytes',
    } as const)
    .option('seed', {
      type: 'string',
      default: DEFAULT_SEED,
      requiresArg: true,
      describe: 'Random seed; the same seed repeats the same operations',
    } as const)
    .example('$0 load --clients 32 --read-ratio 0.9', 'Run 32 clients with 90% reads')
    .example('$0 load --port 7001 --port 7002', 'Spread the load over two nodes');
}
