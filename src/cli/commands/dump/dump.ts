/** `dump`: writes the keys of a live cluster, or of one stopped node, to a JSON Lines file. */

import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { InputError } from '../../../common/input-error';
import type { Identity } from '../../../node/cluster/identity';
import {
  readStoredRecords,
  type StoredRecordsProblem,
} from '../../../hash-table/storage/stored-records';
import { isAlive, isExpired, visibleSiblings } from '../../../hash-table/data/record';
import type { StoredRecord } from '../../../host/stored-record';
import { PRIVATE_FILE } from '../../../os/file-modes';
import { oneBufferPerFile, runDiskTask } from '../../files/run-disk-task';
import { SingleOutputFile } from '../../files/single-output-file';
import { withStoredData } from '../../files/stopped-node';
import {
  connectionFlags,
  readClientCredentials,
  withCredentialFlags,
  withHostFlag,
} from '../../flags/connection-flags';
import { parsePort } from '../../flags/host-port';
import { CLI_NAME } from '../../terminal/cli-name';
import { printLine, printProse, Progress } from '../../terminal/terminal';
import { command, requireNoPositionals } from '../../flags/command';
import { ClusterConnection } from './cluster-connection';
import { type DumpEntry, DumpWriter, entryOf } from './dump-format';
import { readTable } from '../../files/read-table';
import { reportFailure } from './report';
import { pluralize } from '../../../common/pluralize';
import { textFlag } from '../../flags/flag-types';
import { DUMP_FORMAT } from '../../../outputs/output-formats';

export const dump = command({
  name: 'dump',
  words: '',
  describe: 'Back up a live cluster or a stopped node as JSON Lines',
  flags: (flags) =>
    withCredentialFlags(
      withHostFlag(flags).options({
        port: textFlag('Port of any node in the running cluster'),
        'data-dir': textFlag(
          'Dump this data directory of a stopped node instead of a running cluster',
        ),
        out: textFlag('Output file; an existing file is replaced only after the dump succeeds', {
          demandOption: true,
        }),
      }),
    )
      .example('$0 dump --port 7001 --out backup.jsonl', 'Back up a live cluster')
      .example('$0 dump --data-dir data/1 --out node1.jsonl', 'Export the keys of a stopped node'),
  run: async ({ host, port, dataDir, out, _: rest, ...flags }) => {
    requireNoPositionals(rest, 'dump');
    if ((port === undefined) === (dataDir === undefined)) {
      throw new InputError(
        'dump',
        'the dump command requires either --port (for a running cluster) or --data-dir (for a stopped node)',
      );
    }
    if (dataDir !== undefined)
      return withStoredData(dataDir, (identity) => dumpNode(dataDir, identity, out));
    const node = { host, port: parsePort('--port', port!) };
    const cluster = await ClusterConnection.open(
      node,
      readClientCredentials(flags),
      connectionFlags({ ...flags, host, port }),
    );
    return dumpCluster(cluster, out).finally(() => {
      cluster.close();
    });
  },
});

async function dumpCluster(cluster: ClusterConnection, out: string): Promise<number> {
  const file = new SingleOutputFile('--out', out, DUMP_FORMAT, [], PRIVATE_FILE);
  printLine(`Dumping the cluster at ${cluster.address}`);
  return writeDump(file, 'cluster', async (write) => {
    const estimate = await cluster.estimateKeys();
    const progress = new Progress(estimate, 'keys', true);
    let keys = 0;
    const onEntry = (entry: DumpEntry) => {
      write(entry);
      keys++;
    };
    try {
      await cluster.readAll(onEntry, () => progress.update(Math.min(keys, estimate)));
    } finally {
      progress.stop();
    }
  });
}

function dumpNode(directory: string, identity: Identity | undefined, out: string): Promise<number> {
  const { id = 'an unknown node', peers = [] } = identity ?? {};
  const inputs = readdirSync(directory).map((name) => join(directory, name));
  const file = new SingleOutputFile('--out', out, DUMP_FORMAT, inputs, PRIVATE_FILE);
  printLine(`Dumping ${id} from ${directory}`);
  if (peers.some(({ hasLeft }) => hasLeft !== true))
    printProse(
      `${id} is part of a multi-node cluster, so this dump may be missing keys and recent writes.`,
    );
  return writeDump(file, 'node', async (write) => {
    const now = Date.now();
    const visit = (key: string, record: StoredRecord) => {
      if (!isAlive(record, now)) return;
      const { siblings, receipts = [] } = record;
      const values = (siblings === undefined ? [record] : visibleSiblings(siblings, receipts))
        .filter((each) => !isExpired(each, now))
        .map(({ value, expiresAt }) => ({ value: Buffer.from(value, 'latin1'), expiresAt }));
      write(entryOf(key, values));
    };
    const found = await runDiskTask(directory, readStoredRecords(visit), oneBufferPerFile());
    const problem = found === 'lsm' ? await readTable(directory, visit) : found;
    if (problem !== undefined) throw new InputError(directory, PROBLEMS[problem]);
  });
}

const REPAIR = `start the node to rebuild it from its peers, or run ${CLI_NAME} salvage if they cannot`;
const PROBLEMS: Readonly<Record<Exclude<StoredRecordsProblem, 'lsm'>, string>> = {
  newer: 'the directory was written by a newer version of ringsim; upgrade ringsim to read it',
  damaged: `the directory contains a damaged file; ${REPAIR}`,
  incomplete: `the directory is missing data; ${REPAIR}`,
  setAside: `the directory is missing data that was damaged; ${REPAIR}`,
};

/**
 * Writes the entries that `produce` provides, and returns the exit code. Leaves the target
 * unchanged if anything fails.
 */
async function writeDump(
  file: SingleOutputFile,
  source: 'cluster' | 'node',
  produce: (write: (entry: DumpEntry) => void) => Promise<void>,
): Promise<number> {
  const writer = new DumpWriter((line) => {
    file.append(line);
  });
  try {
    writer.begin(source, new Date());
    await produce((entry) => {
      writer.add(entry);
    });
    writer.end();
  } catch (error) {
    file.discard();
    return reportFailure(error, `The dump failed, so ${file.path} was not written.`);
  }
  file.commitDurably();
  printLine(`Dumped ${pluralize(writer.keys, 'key')} to ${file.path}`);
  return 0;
}
