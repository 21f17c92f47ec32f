/** `restore`: validates a dump or a plain JSON object, then writes its keys to a live cluster. */

import { closeSync, openSync, readSync, statSync } from 'node:fs';
import { InputError } from '../../../common/input-error';
import { unreadable } from '../../../common/system-error';
import {
  connectionFlags,
  readClientCredentials,
  withCredentialFlags,
  withHostFlag,
} from '../../flags/connection-flags';
import { parsePort } from '../../flags/host-port';
import { CLI_NAME } from '../../terminal/cli-name';
import { printLine, printProse, Progress } from '../../terminal/terminal';
import { collectPositionals, command, requirePositionals } from '../../flags/command';
import { ClusterConnection } from './cluster-connection';
import { type DumpEntry, entryOf } from './dump-format';
import { reportFailure } from './report';
import { readEntries } from './read-entries';
import type { ReadAt } from './text-scanner';
import { pluralize } from '../../../common/pluralize';
import { textFlag } from '../../flags/flag-types';

const NO_SIBLINGS =
  'the dump contains siblings, but the cluster does not use vector clocks; restore it to a cluster with replication.clock: vector, or remove the "siblings" fields to keep only the newest values';
/** Limits on the writes in flight, which also bound memory use. */
const BATCH_KEYS = 1_000;
const BATCH_BYTES = 4 * 1024 * 1024;
const MIB = 1024 * 1024;

export const restore = command({
  name: 'restore',
  words: '[file]',
  describe: 'Load a dump or a JSON object into a live cluster',
  flags: (flags) =>
    withCredentialFlags(
      withHostFlag(flags)
        .positional('file', {
          type: 'string',
          describe: 'File written by "dump", or a JSON object of keys and values',
        } as const)
        .options({
          port: textFlag(
            'Port of any node in the target cluster; restored keys overwrite existing keys',
            { demandOption: true },
          ),
        }),
    )
      .example('$0 restore backup.jsonl --port 7001', 'Restore a dump')
      .example('$0 restore data.json --port 7001', 'Import a {"key": "value"} file'),
  run: async ({ file, host, port, _: rest, ...flags }) => {
    const words = collectPositionals(file === undefined ? [] : [file], rest, 'restore');
    const example = `${CLI_NAME} restore backup.jsonl --port 7001`;
    const [path, extra] = requirePositionals(words, 'file', example) as [string, string?];
    if (extra !== undefined)
      throw new InputError(extra, 'the restore command accepts only one file');
    const node = { host, port: parsePort('--port', port) };
    const credentials = readClientCredentials(flags);
    // Both passes use one descriptor, so a new dump that replaces the file does not affect them.
    const { descriptor, size } = openInput(path);
    const read: ReadAt = (into, position) =>
      reading(path, () => readSync(descriptor, into, 0, into.length, position));
    try {
      printLine(`Checking ${path}`);
      const { keys, hasSiblings } = await validate(path, read, size);
      const cluster = await ClusterConnection.open(
        node,
        credentials,
        connectionFlags({ ...flags, host, port }),
      );
      try {
        if (hasSiblings && !(await cluster.hasVectorClocks()))
          throw new InputError(path, NO_SIBLINGS);
        return await load(cluster, readEntries(path, read), keys);
      } finally {
        cluster.close();
      }
    } finally {
      closeSync(descriptor);
    }
  },
});

function openInput(path: string): { descriptor: number; size: number } {
  const stats = reading(path, () => statSync(path));
  if (!stats.isFile())
    throw new InputError(
      path,
      'the input must be a regular file, because it is read twice: once to validate it and once to load it',
    );
  return { descriptor: reading(path, () => openSync(path, 'r')), size: stats.size };
}

function reading<T>(path: string, action: () => T): T {
  try {
    return action();
  } catch (error) {
    throw unreadable(path, error);
  }
}

/** Reads the whole file. Returns the number of its entries, and whether any has siblings. */
async function validate(
  path: string,
  read: ReadAt,
  size: number,
): Promise<{ keys: number; hasSiblings: boolean }> {
  const progress = new Progress(Math.ceil(size / MIB), 'MiB checked', true);
  let offset = 0;
  let keys = 0;
  let hasSiblings = false;
  try {
    const entries = readEntries(path, (into, position) => read(into, (offset = position)));
    for (const batch of batchesOf(entries)) {
      keys += batch.length;
      hasSiblings ||= batch.some(({ siblings = [] }) => siblings.length > 0);
      await progress.update(Math.floor(offset / MIB));
    }
    return { keys, hasSiblings };
  } finally {
    progress.stop();
  }
}

/** Writes the entries to the cluster, and returns the exit code. */
async function load(
  cluster: ClusterConnection,
  entries: Iterable<DumpEntry>,
  total: number,
): Promise<number> {
  printLine(`Restoring ${pluralize(total, 'key')} to the cluster at ${cluster.address}`);
  const progress = new Progress(total, 'keys', true);
  let restored = 0;
  let expired = 0;
  try {
    for (const batch of batchesOf(entries)) {
      const now = Date.now();
      // Skip expired entries, because writing one would delete the key that the cluster has now.
      const live = batch.flatMap(({ key, siblings = [], ...newest }) => {
        const values = [newest, ...siblings].filter(({ expiresAt = Infinity }) => expiresAt > now);
        return values.length === 0 ? [] : [entryOf(key, values)];
      });
      // If a key appears several times, its last entry wins.
      const latest = new Map(live.map((entry) => [entry.key, entry]));
      await Promise.all([...latest.values()].map((entry) => cluster.write(entry)));
      restored += live.length;
      expired += batch.length - live.length;
      await progress.update(restored + expired);
    }
  } catch (error) {
    const done = `${restored + expired} of ${pluralize(total, 'key')}`;
    return reportFailure(error, `The restore stopped after ${done}; it is safe to run it again.`);
  } finally {
    progress.stop();
  }
  const skipped = expired === 0 ? '' : `; skipped ${pluralize(expired, 'key')} whose TTL has ended`;
  printProse(`Restored ${pluralize(restored, 'key')}${skipped}`);
  return 0;
}

function* batchesOf(entries: Iterable<DumpEntry>): Generator<DumpEntry[], void> {
  let batch: DumpEntry[] = [];
  let bytes = 0;
  for (const entry of entries) {
    for (const { value } of [entry, ...(entry.siblings ?? [])]) bytes += value.length;
    if (batch.push(entry) < BATCH_KEYS && bytes < BATCH_BYTES) continue;
    yield batch;
    batch = [];
    bytes = 0;
  }
  yield batch;
}
