/** `load`: how fast a real cluster answers. */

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
import { DEFAULT_SEED, readSeed } from './seeds';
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
  describe: 'Measure how fast a real cluster answers',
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
      `${clients} clients, ${operations} operations on ${keys} keys with ${valueBytes} bytes each`,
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
  throw new InputError('--read-ratio', `cannot be ${shown(word)}: a number from 0 to 1`);
}

const COLUMNS: readonly Column[] = [
  { head: '', align: 'left' },
  { head: 'operations', align: 'right' },
  { head: 'per second', align: 'right' },
  { head: 'p50, ms', align: 'right' },
  { head: 'p95, ms', align: 'right' },
  { head: 'p99, ms', align: 'right' },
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
    printLine(`${missing} of the reads found no value: nothing had written the key yet.`);
  for (const [reason, count] of failures) printLine(`${count} failed: ${onOneLine(reason)}`);
  if (notAsked > 0) printLine(`${notAsked} were left over when no node answered any more.`);
  const pace = `${(all.count / seconds).toFixed(0)} operations a second for ${seconds.toFixed(1)} s`;
  const isGood = failures.size === 0 && notAsked === 0;
  printLine(isGood ? `All succeeded: ${pace}.` : `Not all succeeded: ${pace}.`);
  return isGood ? 0 : 1;
}

function loadFlags(flags: Argv) {
  return withAccess(withHost(flags))
    .option('port', {
      type: 'string',
      array: true,
      default: ['7001'],
      requiresArg: true,
      describe: 'Of a node, or of several',
    } as const)
    .option('clients', {
      alias: 'threads',
      type: 'string',
      default: '8',
      requiresArg: true,
      describe: 'Clients at a time',
    } as const)
    .option('ops', {
      type: 'string',
      default: '10000',
      requiresArg: true,
      describe: 'Operations of all clients',
    } as const)
    .option('read-ratio', {
      alias: 'ratio',
      type: 'string',
      default: '0.5',
      requiresArg: true,
      describe: 'The share of reads, 0 to 1',
    } as const)
    .option('keys', {
      type: 'string',
      default: '10000',
      requiresArg: true,
      describe: 'Different keys',
    } as const)
    .option('value-size', {
      type: 'string',
      default: '100',
      requiresArg: true,
      describe: 'Bytes of a value',
    } as const)
    .option('seed', {
      type: 'string',
      default: DEFAULT_SEED,
      requiresArg: true,
      describe: 'The same one, the same operations',
    } as const)
    .example('$0 load --clients 32 --read-ratio 0.9', 'Mostly reads')
    .example('$0 load --port 7001 --port 7002', 'At two nodes');
}
