/** `salvage`: recovers the readable data of a damaged node that has no peers. */

import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { Identity } from '../../node/cluster/identity';
import { applySalvage, diagnose } from '../../node/storage/salvage';
import type { FileReport } from '../../node/storage/salvage-reader';
import { InputError, InputErrors } from '../../common/input-error';
import { command, requireNoPositionals } from './command';
import { confirm, YES_FLAG } from '../terminal/confirm';
import { PROGRAM } from '../process/program-name';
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
  const plan = await runDiskTask(directory, diagnose(readdirSync(directory)));
  if (plan.kind === 'intact') {
    printLine('The data directory does not need to be salvaged. Nothing was changed.');
    return;
  }
  if (plan.kind === 'lsm')
    throw new InputError(directory, 'salvage does not support lsm storage; restore a backup');
  if (plan.kind === 'newer') {
    throw new InputError(
      join(directory, plan.file),
      'the file was written by a newer version of ringsim; upgrade to read it',
    );
  }
  for (const report of plan.reports) printProse(`  ${describe(report)}`);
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
  printProse(`Salvage complete. Start ${identity.id} with its usual serve command.`);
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
