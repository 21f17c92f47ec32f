/** `salvage`: recovers the readable data of a damaged node, and accepts the loss of the rest. */

import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { Identity } from '../../node/cluster/identity';
import { TableSalvage } from '../../hash-table/storage/lsm/table-salvage';
import {
  applySalvage,
  countKeys,
  diagnose,
  type NeededTable,
  type SalvagePlan,
  withoutVote,
} from '../../hash-table/storage/salvage';
import type { FileReport } from '../../hash-table/storage/salvage-reader';
import {
  readStoredRecords,
  type StoredRecordsProblem,
} from '../../hash-table/storage/stored-records';
import { TABLE } from '../../host/table';
import { InputError, InputErrors } from '../../common/input-error';
import { command, requireNoPositionals } from '../flags/command';
import { confirm, YES_FLAG } from '../terminal/confirm';
import { CLI_NAME } from '../terminal/cli-name';
import { readTable, withDamagedTable } from '../files/read-table';
import { runDiskTask } from '../files/run-disk-task';
import { withStoppedNode } from '../files/stopped-node';
import { printLine, printProse } from '../terminal/terminal';
import { textFlag } from '../flags/flag-types';
import { formatShortPercent } from '../../common/percent';

export const salvage = command({
  name: 'salvage',
  words: '',
  describe: 'Recover damaged data that peers cannot rebuild',
  flags: (flags) =>
    flags
      .options({
        'data-dir': textFlag('Data directory of the stopped node', { demandOption: true }),
        yes: YES_FLAG,
      })
      .example(
        '$0 salvage --data-dir data/1',
        'Report the damage, ask for confirmation and recover the data',
      )
      .example(
        '$0 salvage --data-dir data/1 --yes',
        'Recover the data without asking for confirmation',
      ),
  run: async ({ dataDir, yes, _: rest }) => {
    requireNoPositionals(rest, 'salvage');
    await withStoppedNode(dataDir, (identity) => salvageNode(dataDir, identity, yes));
    return 0;
  },
});

async function salvageNode(directory: string, identity: Identity, yes: boolean): Promise<void> {
  // Ignore peers that have left, and peers with port 0, whose addresses were cleared by `fork`.
  const hasPeers = identity.peers.some(({ hasLeft, port }) => hasLeft !== true && port !== 0);
  if (hasPeers) await requireUnfinishedRebuild(directory, identity.id);
  printLine(`Checking the data of ${identity.id} in ${directory}`);
  const names = readdirSync(directory);
  const plan = await runDiskTask(directory, diagnose(names, hasPeers));
  if (plan.kind === 'intact' || (names.includes(TABLE) && !(await problemOf(directory)))) {
    printLine('The data directory does not need to be salvaged. Nothing was changed.');
    return;
  }
  if (plan.kind === 'newer') {
    throw new InputError(
      join(directory, plan.file),
      'the file was written by a newer version of ringsim; upgrade to read it',
    );
  }
  for (const report of plan.reports) printProse(`  ${describe(report)}`);
  for (const problem of otherLosses(plan)) printProse(`  ${problem}`);
  const { table: needed, suffix } = plan;
  const name = needed?.name;
  if (needed === undefined || name === undefined)
    await confirmAndWrite(directory, plan, hasPeers, yes);
  else {
    await withDamagedTable(directory, name, (table) => {
      if (table === undefined)
        throw new InputError(join(directory, name), 'too damaged to be opened; restore a backup');
      printLine(`Reading ${name}`);
      const records = new TableSalvage(table, plan.records);
      const keys = countKeys(records);
      for (const line of describeTable(records, needed)) printProse(`  ${name}: ${line}`);
      return confirmAndWrite(directory, { records, keys, suffix }, hasPeers, yes);
    });
  }
  printProse(`Salvage complete. Start ${identity.id} with its usual serve command.`);
  if (hasPeers) printProse('It then merges the data of its peers. Salvage each damaged peer too.');
}

/** Why the current files do not hold the node's complete data; undefined if they do. */
async function problemOf(directory: string): Promise<StoredRecordsProblem | undefined> {
  const ignore = () => undefined;
  const problem = await runDiskTask(directory, readStoredRecords(ignore));
  return problem === 'lsm' ? readTable(directory, ignore) : problem;
}

async function confirmAndWrite(
  directory: string,
  plan: Parameters<typeof applySalvage>[0] & { readonly keys: number },
  hasPeers: boolean,
  yes: boolean,
): Promise<void> {
  await confirm(
    [
      `Keys that can be recovered: ${plan.keys}`,
      'Acknowledged writes in damaged or missing parts of the files will be lost.',
      'Keys may be missing or have stale values, and deleted keys may reappear.',
      'The original files will be kept as *.damaged-*.',
    ],
    yes,
  );
  printLine('Writing a new snapshot');
  const records = hasPeers ? withoutVote(plan.records) : plan.records;
  await runDiskTask(directory, applySalvage({ ...plan, records }));
}

/** A rebuild loses nothing and resurrects no key, so a node with peers must try it first. */
async function requireUnfinishedRebuild(directory: string, id: string): Promise<void> {
  if ((await problemOf(directory)) === 'setAside') return;
  throw new InputErrors([
    `${directory}: ${id} has peers, and is not waiting to rebuild damaged data.`,
    'Start the node with its usual serve command to rebuild its data from the other replicas. Its log says if it needs to be salvaged.',
    `If all other replicas are lost, fork this node into its own cluster first; see ${CLI_NAME} fork --help`,
  ]);
}

/** Describes the losses that the reports of single files do not show. */
function* otherLosses({ lostAtEnd, isLossUnknown, table, unused }: SalvagePlan): Generator<string> {
  if (isLossUnknown)
    yield 'no snapshot or WAL has any keys, so an unknown number of writes is lost';
  if (lostAtEnd > 0) yield `at least ${lostAtEnd} changes are missing at the end of the WAL`;
  if (table !== undefined && table.name === undefined)
    yield `the table is missing, so the first ${table.from} changes are lost`;
  if (unused.length > 0)
    yield `not used, so keys that only they hold are lost: ${unused.join(', ')}`;
}

/** A table with damaged metadata can be fully readable and still lack data. */
function* describeTable(records: TableSalvage, { from, to }: NeededTable): Generator<string> {
  const { number, skippedShare, lostValues } = records;
  if (number === undefined) yield 'its totals are unreadable, so more data may be missing';
  else if (number < from) yield `incomplete; ${from - number} of its ${from} changes are lost`;
  else if (to !== undefined && number > to)
    yield 'does not match the WAL, so an unknown number of writes is lost';
  const isComplete = number !== undefined && number >= from && number <= (to ?? number);
  if (!isComplete && skippedShare + lostValues === 0) return;
  const share = `${formatShortPercent(skippedShare, 2, Math.ceil)} of the key space`;
  yield `${share} unreadable; other unreadable values: ${lostValues}`;
}

function describe({ file, readable, lost, unreadableBytes, isEndDamaged }: FileReport): string {
  const total = `${isEndDamaged ? 'at least ' : ''}${readable + lost}`;
  const bytes = unreadableBytes === 0 ? '' : `, ${unreadableBytes} bytes damaged`;
  return `${file}: ${readable} of ${total} records readable${bytes}`;
}
