/** `salvage`: recovers the readable data of a damaged node that has no peers. */

import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { Identity } from '../../node/cluster/identity';
import { TableSalvage } from '../../node/storage/lsm/table-salvage';
import { applySalvage, countKeys, diagnose } from '../../node/storage/salvage';
import type { FileReport } from '../../node/storage/salvage-reader';
import { readStoredRecords } from '../../node/storage/stored-records';
import { TABLE } from '../../node/host/table';
import { InputError, InputErrors } from '../../common/input-error';
import { command, requireNoPositionals } from './command';
import { confirm, YES_FLAG } from '../terminal/confirm';
import { PROGRAM } from '../process/program-name';
import { readTable, withTable } from '../files/read-table';
import { runDiskTask } from '../files/run-disk-task';
import { withStoppedNode } from '../files/stopped-node';
import { printLine, printProse } from '../terminal/terminal';

export const salvage = command({
  name: 'salvage',
  words: '',
  describe: 'Recover the data of a damaged single-node cluster',
  flags: (flags) =>
    flags
      .option('data-dir', {
        type: 'string',
        demandOption: true,
        requiresArg: true,
        describe: 'Data directory of the stopped node',
      } as const)
      .option('yes', YES_FLAG)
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
  requireNoPeers(directory, identity);
  printLine(`Checking the data of ${identity.id} in ${directory}`);
  const names = readdirSync(directory);
  const plan = await runDiskTask(directory, diagnose(names));
  if (plan.kind === 'intact' || (await isIntactTable(directory, names))) {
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
  const { table: name, suffix } = plan;
  if (name === undefined) await confirmAndWrite(directory, plan, yes);
  else {
    await withTable(directory, name, (table) => {
      if (table === undefined)
        throw new InputError(join(directory, name), 'too damaged to be opened; restore a backup');
      printLine(`Reading ${name}`);
      const records = new TableSalvage(table, plan.records);
      const keys = countKeys(records);
      const share = `${Math.ceil(10_000 * records.skippedShare) / 100}% of the key space`;
      printProse(`  ${name}: ${share} unreadable; other unreadable values: ${records.lostValues}`);
      return confirmAndWrite(directory, { records, keys, suffix }, yes);
    });
  }
  printProse(`Salvage complete. Start ${identity.id} with its usual serve command.`);
}

/** Whether the directory uses `lsm` storage, and all of its records are readable. */
async function isIntactTable(directory: string, names: readonly string[]): Promise<boolean> {
  const ignore = () => undefined;
  if (!names.includes(TABLE)) return false;
  const isLsm = (await runDiskTask(directory, readStoredRecords(ignore))) === 'lsm';
  return isLsm && (await readTable(directory, ignore)) === undefined;
}

async function confirmAndWrite(
  directory: string,
  plan: Parameters<typeof applySalvage>[0] & { readonly keys: number },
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
  await runDiskTask(directory, applySalvage(plan));
}

/**
 * Throws if the node has peers. A salvaged replica may have lost acknowledged writes, so it must
 * not count toward read quorums.
 */
function requireNoPeers(directory: string, { id, peers }: Identity): void {
  // Ignore peers that have left, and peers with port 0, whose addresses were cleared by `fork`.
  if (peers.every(({ hasLeft, port }) => hasLeft === true || port === 0)) return;
  throw new InputErrors([
    `${directory}: ${id} has peers, but the salvage command works only on single-node clusters.`,
    'Start the node with its usual serve command to rebuild its data from the other replicas.',
    `If all other replicas are lost, fork this node into its own cluster first; see ${PROGRAM} fork --help`,
  ]);
}

function describe({ file, readable, lost, unreadableBytes, isEndDamaged }: FileReport): string {
  const total = `${isEndDamaged ? 'at least ' : ''}${readable + lost}`;
  const bytes = unreadableBytes === 0 ? '' : `, ${unreadableBytes} bytes damaged`;
  return `${file}: ${readable} of ${total} records readable${bytes}`;
}
