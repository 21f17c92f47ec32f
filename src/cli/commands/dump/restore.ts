/** `restore`: validates a dump or a plain JSON object, then writes its keys to a live cluster. */

import { closeSync, openSync, readSync, statSync } from 'node:fs';
import { InputError, quoteInput } from '../../../common/input-error';
import { unreadable } from '../../../common/system-error';
import {
  connectionFlags,
  readClientCredentials,
  withCredentialFlags,
  withHostFlag,
} from '../../flags/connection-flags';
import { parsePort } from '../../flags/host-port';
import { CLI_NAME } from '../../terminal/cli-name';
import { printLine, printProse, Progress, warn } from '../../terminal/terminal';
import { collectPositionals, command, requirePositionals } from '../../flags/command';
import { ClusterConnection } from './cluster-connection';
import { type DumpEntry, valuesOf } from './dump-format';
import { reportFailure } from './report';
import { readEntries } from './read-entries';
import { liveAt, RestorePlan } from './restore-plan';
import type { ReadAt } from './text-scanner';
import { pluralize } from '../../../common/pluralize';
import { switchFlag, textFlag } from '../../flags/flag-types';

const NO_SIBLINGS =
  'the dump contains siblings, but the cluster does not use vector clocks; restore it to a cluster with replication.clock: vector, or remove the "siblings" fields and pass --skip-checksum to keep only the newest values';
const OVERWRITE_HINT = "To replace the cluster's values with the file's, pass --overwrite.";
/** Limits on the requests in flight, which also bound memory use. */
const BATCH_KEYS = 1_000;
const BATCH_BYTES = 4 * 1024 * 1024;
const MIB = 1024 * 1024;
const EXAMPLES_MAX = 3;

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
          port: textFlag('Port of any node in the target cluster', { demandOption: true }),
          overwrite: switchFlag('Replace the keys that have a different value in the cluster'),
          'skip-checksum': switchFlag('Accept a dump that has been edited or is damaged'),
        }),
    )
      .example('$0 restore backup.jsonl --port 7001', 'Restore a dump')
      .example('$0 restore data.json --port 7001', 'Import a {"key": "value"} file'),
  run: async ({ file, host, port, overwrite, skipChecksum, _: rest, ...flags }) => {
    const words = collectPositionals(file === undefined ? [] : [file], rest, 'restore');
    const example = `${CLI_NAME} restore backup.jsonl --port 7001`;
    const [path, extra] = requirePositionals(words, 'file', example) as [string, string?];
    if (extra !== undefined)
      throw new InputError(extra, 'the restore command accepts only one file');
    const node = { host, port: parsePort('--port', port) };
    const credentials = readClientCredentials(flags);
    // All passes use one descriptor, so a new dump that replaces the file does not affect them.
    const { descriptor, size } = openInput(path);
    const read: ReadAt = (into, position) =>
      reading(path, () => readSync(descriptor, into, 0, into.length, position));
    try {
      printLine(`Checking ${path}`);
      const plan = await validate(path, read, size, !skipChecksum);
      const entries = () => plan.select(readEntries(path, read, false));
      const cluster = await ClusterConnection.open(
        node,
        credentials,
        connectionFlags({ ...flags, host, port }),
      );
      try {
        if (plan.hasSiblings && !(await cluster.hasVectorClocks()))
          throw new InputError(path, NO_SIBLINGS);
        return await load(cluster, entries, plan, overwrite);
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
      'the input must be a regular file, because it is read to validate it, and again to load it',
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

/** Reads the whole file. */
async function validate(
  path: string,
  read: ReadAt,
  size: number,
  verifiesChecksum: boolean,
): Promise<RestorePlan> {
  const progress = new Progress(Math.ceil(size / MIB), 'MiB checked', true);
  const plan = new RestorePlan(Date.now());
  let offset = 0;
  try {
    const readAt: ReadAt = (into, position) => read(into, (offset = position));
    for (const batch of batchesOf(readEntries(path, readAt, verifiesChecksum))) {
      for (const entry of batch) plan.add(entry);
      await progress.update(Math.floor(offset / MIB));
    }
    return plan;
  } finally {
    progress.stop();
  }
}

/** Writes the entries to the cluster, and returns the exit code. */
async function load(
  cluster: ClusterConnection,
  entries: () => Iterable<DumpEntry>,
  plan: RestorePlan,
  overwrites: boolean,
): Promise<number> {
  const total = plan.entries - plan.expired;
  const conflicts = new Conflicts();
  let restored = 0;
  let expired = plan.expired;
  const compare = async (entry: DumpEntry) => {
    if (await cluster.differsFrom(entry)) conflicts.add(entry.key);
  };
  const write = async (entry: DumpEntry) => {
    // Skip an expired entry, because writing it would delete the key that the cluster has now.
    const live = liveAt(entry, Date.now());
    if (live === undefined) expired++;
    else if (overwrites) await cluster.overwrite(live).then(() => restored++);
    else if (await cluster.create(live)) restored++;
    else conflicts.add(entry.key);
  };
  printLine(`Restoring ${pluralize(total, 'key')} to the cluster at ${cluster.address}`);
  try {
    if (!overwrites) await forEachEntry(entries(), total, 'keys compared', compare);
    if (conflicts.count > 0) {
      warn(
        `Nothing was restored, because the cluster has a different value or TTL for ${conflicts.describe()}. ${OVERWRITE_HINT}`,
      );
      return 1;
    }
    await forEachEntry(entries(), total, 'keys', write);
  } catch (error) {
    const done = `${restored} of ${pluralize(total, 'key')}`;
    return reportFailure(error, `The restore stopped after ${done}; it is safe to run it again.`);
  }
  const skipped = expired === 0 ? '' : `; skipped ${pluralize(expired, 'key')} whose TTL has ended`;
  printProse(`Restored ${pluralize(restored, 'key')}${skipped}`);
  if (conflicts.count === 0) return 0;
  warn(
    `Skipped ${conflicts.describe()}, which other clients wrote during the restore. ${OVERWRITE_HINT}`,
  );
  return 1;
}

/** The keys whose values in the cluster differ from those in the file. */
class Conflicts {
  count = 0;
  private readonly examples: string[] = [];

  add(key: string): void {
    if (++this.count <= EXAMPLES_MAX) this.examples.push(quoteInput(key));
  }

  describe(): string {
    const more = this.count > EXAMPLES_MAX ? ', ...' : '';
    return `${pluralize(this.count, 'key')} (${this.examples.join(', ')}${more})`;
  }
}

async function forEachEntry(
  entries: Iterable<DumpEntry>,
  total: number,
  unit: string,
  action: (entry: DumpEntry) => Promise<void>,
): Promise<void> {
  const progress = new Progress(total, unit, true);
  let done = 0;
  try {
    for (const batch of batchesOf(entries)) {
      await Promise.all(batch.map(action));
      await progress.update((done += batch.length));
    }
  } finally {
    progress.stop();
  }
}

function* batchesOf(entries: Iterable<DumpEntry>): Generator<DumpEntry[], void> {
  let batch: DumpEntry[] = [];
  let bytes = 0;
  for (const entry of entries) {
    for (const { value } of valuesOf(entry)) bytes += value.length;
    if (batch.push(entry) < BATCH_KEYS && bytes < BATCH_BYTES) continue;
    yield batch;
    batch = [];
    bytes = 0;
  }
  yield batch;
}
