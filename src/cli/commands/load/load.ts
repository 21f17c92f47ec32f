/** `load`: benchmarks a real cluster. */

import type { Argv } from 'yargs';
import { InputError, escapeControlCharacters, quoteInput } from '../../../common/input-error';
import {
  type Latencies,
  generateLoad as generate,
  type LoadOptions,
  type LoadPhase,
  type LoadResult,
} from '../../../server/client/load-generator';
import { type Connector, connectResp } from '../../../server/client/load-connection';
import { PROTO_FILE } from '../../../inputs/bundled-proto';
import { interceptNextSignal, stopIntercepting } from '../../../os/exit-hooks';
import { GRPC_PORT_OFFSET } from '../cluster/cluster-plan';
import { command, requireNoPositionals } from '../../flags/command';
import {
  readClientCredentials,
  withConnectionHint,
  withCredentialFlags,
  withHostFlag,
} from '../../flags/connection-flags';
import { DEFAULT_SEED } from '../../../inputs/default-seed';
import { parseSeed } from '../../flags/seeds';
import { type Column, formatTable } from '../../terminal/table';
import { printLine, printProse, Progress } from '../../terminal/terminal';
import { parseIntegerFlag } from '../../flags/integer-flag';
import { textFlag } from '../../flags/flag-types';

const CLIENTS_MAX = 1000;
const OPERATIONS_MAX = 1_000_000_000;
const KEYS_MAX = 1_000_000_000;
const VALUE_BYTES_MAX = 1_048_576;
const PROGRESS_MS = 200;
const DEFAULT_PORT = 7001;
const PROTOCOLS = ['resp', 'grpc', 'client'] as const;

export const load = command({
  name: 'load',
  words: '',
  describe: 'Benchmark a real cluster',
  flags: loadFlags,
  run: async (flags) => {
    requireNoPositionals(flags._, 'load');
    const { host, protocol } = flags;
    const port = flags.port ?? [
      String(DEFAULT_PORT + (protocol === 'grpc' ? GRPC_PORT_OFFSET : 0)),
    ];
    const credentials = readClientCredentials(flags);
    const servers = port.map((each) => ({
      host,
      port: parseIntegerFlag('--port', each, 1, 65_535),
    }));
    const clients = parseIntegerFlag('--clients', flags.clients, 1, CLIENTS_MAX);
    const operations = parseIntegerFlag('--ops', flags.ops, 1, OPERATIONS_MAX);
    const readRatio = parseRatio('--read-ratio', flags.readRatio);
    const deleteRatio = parseRatio('--delete-ratio', flags.deleteRatio);
    if (readRatio + deleteRatio > 1)
      throw new InputError(
        '--delete-ratio',
        `the sum of --delete-ratio and --read-ratio (${readRatio}) must not exceed 1`,
      );
    const keys = parseIntegerFlag('--keys', flags.keys, 1, KEYS_MAX);
    const valueBytes = parseIntegerFlag('--value-size', flags.valueSize, 1, VALUE_BYTES_MAX);
    const seed = parseSeed(flags.seed);
    printLine(
      `${clients} clients, ${operations} operations on ${keys} keys, ${valueBytes}-byte values`,
    );
    const connect = await loadConnector(protocol);
    const plan = { clients, operations, readRatio, deleteRatio, keys, seed };
    const signal = interceptNextSignal();
    try {
      const options = { ...plan, servers, connect, credentials, valueBytes, signal };
      return printReport(await runWithProgress(options), signal);
    } finally {
      stopIntercepting();
    }
  },
});

const UNITS: Readonly<Record<LoadPhase, string>> = {
  preload: 'keys written',
  measure: 'operations',
  remove: 'keys removed',
};

async function runWithProgress(options: Omit<LoadOptions, 'onProgress'>): Promise<LoadResult> {
  let current: { phase: LoadPhase; progress: Progress } | undefined;
  let done = 0;
  const onProgress = (phase: LoadPhase, ended: number, total: number) => {
    done = ended;
    if (current?.phase === phase) return;
    current?.progress.stop();
    current = { phase, progress: new Progress(total, UNITS[phase], true) };
  };
  const clock = setInterval(() => void current?.progress.update(done), PROGRESS_MS);
  try {
    return await withConnectionHint(generate({ ...options, onProgress }));
  } finally {
    clearInterval(clock);
    current?.progress.stop();
  }
}

async function loadConnector(protocol: (typeof PROTOCOLS)[number]): Promise<Connector> {
  if (protocol === 'resp') return connectResp;
  if (protocol === 'client') return (await import('./library-connection.js')).connectLibrary;
  const { grpcConnector } = await import('../../../server/client/grpc-connection.js');
  return grpcConnector(PROTO_FILE);
}

function parseRatio(flag: string, word: string): number {
  const share = /^[0-9.]+$/.test(word) ? Number(word) : NaN;
  if (share >= 0 && share <= 1) return share;
  throw new InputError(flag, `must be a number from 0 to 1, got ${quoteInput(word)}`);
}

const COLUMNS: readonly Column[] = [
  { head: '', align: 'left' },
  { head: 'operations', align: 'right' },
  { head: 'ops/s', align: 'right' },
  { head: 'p50 (ms)', align: 'right' },
  { head: 'p95 (ms)', align: 'right' },
  { head: 'p99 (ms)', align: 'right' },
];

function printReport(result: LoadResult, signal: AbortSignal): number {
  const { reads, writes, deletes, all, seconds, missing, failures, skipped, leftovers } = result;
  const rowOf = (name: string, { count, p50, p95, p99 }: Latencies) => {
    const latencies = [p50, p95, p99].map((each) => (count === 0 ? '-' : each.toFixed(2)));
    return [name, count, (count / seconds).toFixed(0), ...latencies];
  };
  const rows = [
    rowOf('reads', reads),
    rowOf('writes', writes),
    rowOf('deletes', deletes),
    rowOf('all', all),
  ];
  printLine(formatTable(COLUMNS, rows));
  if (missing.read > 0)
    printLine(`${missing.read} reads returned no value because their keys did not exist.`);
  if (missing.delete > 0)
    printLine(`${missing.delete} deletes had no effect because their keys did not exist.`);
  for (const [reason, count] of failures)
    printLine(`${count} failed: ${escapeControlCharacters(reason)}`);
  const cause = signal.aborted ? 'the command was interrupted' : 'no node was reachable';
  if (skipped > 0) printLine(`${skipped} operations were skipped because ${cause}.`);
  if (leftovers.count > 0)
    printProse(
      `${leftovers.count} keys could not be removed. Delete the keys that match ${leftovers.prefix}* yourself.`,
    );
  const throughput = `${(all.count / seconds).toFixed(0)} ops/s over ${seconds.toFixed(1)} s`;
  const isGood = failures.size === 0 && skipped === 0 && leftovers.count === 0;
  printLine(
    isGood
      ? `All operations succeeded. Throughput: ${throughput}.`
      : `Some operations did not succeed. Throughput: ${throughput}.`,
  );
  if (signal.aborted) return signal.reason as number;
  return isGood ? 0 : 1;
}

function loadFlags(flags: Argv) {
  return withCredentialFlags(withHostFlag(flags))
    .options({
      port: textFlag(
        `Port to connect to (default: ${DEFAULT_PORT}, or ${DEFAULT_PORT + GRPC_PORT_OFFSET} for gRPC); repeat the flag to spread the clients across several nodes`,
        { array: true },
      ),
      protocol: {
        choices: PROTOCOLS,
        default: 'resp',
        requiresArg: true,
        describe: 'How the clients connect: with the Redis protocol, gRPC or the client library',
      } as const,
      clients: textFlag('Number of concurrent clients, each with its own connection', {
        default: '8',
      }),
      ops: textFlag('Total number of operations across all clients', { default: '10000' }),
      'read-ratio': textFlag('Fraction of operations that are reads, from 0 to 1', {
        default: '0.5',
      }),
      'delete-ratio': textFlag(
        'Fraction of operations that are deletes; operations that are neither reads nor deletes are writes',
        { default: '0' },
      ),
      keys: textFlag('Number of distinct keys', { default: '10000' }),
      'value-size': textFlag('Size of each value in bytes', { default: '100' }),
      seed: textFlag('Random seed; the same seed generates the same sequence of operations', {
        default: DEFAULT_SEED,
      }),
    })
    .example('$0 load --clients 32 --read-ratio 0.9', 'Run 32 clients with 90% reads')
    .example('$0 load --protocol grpc --delete-ratio 0.1', 'Use gRPC, with 10% deletes')
    .example('$0 load --port 7001 --port 7002', 'Spread the load over two nodes');
}
