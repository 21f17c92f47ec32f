/** `fork`: turns a backup of a data directory into a node of a separate cluster. */

import { forked, type Identity } from '../../node/cluster/identity';
import { type DiskTask, inOrder, SYNC_DIRECTORY } from '../../hash-table/storage/disk-task';
import { InputError, InputErrors } from '../../common/input-error';
import { command, requireNoPositionals } from '../flags/command';
import { confirm, YES_FLAG } from '../terminal/confirm';
import { CLI_NAME } from '../terminal/cli-name';
import { runDiskTask } from '../files/run-disk-task';
import { withStoppedNode } from '../files/stopped-node';
import { printProse } from '../terminal/terminal';
import { textFlag } from '../flags/flag-types';

const CLUSTER_NAME = /^[\w.-]{1,63}$/;

export const fork = command({
  name: 'fork',
  words: '',
  describe: 'Create a separate cluster from a backup',
  flags: (flags) =>
    flags
      .options({
        'data-dir': textFlag(
          "Path to a backup of a node's data directory; the backup is modified in place",
          { demandOption: true },
        ),
        'cluster-name': textFlag(
          "Name of the new cluster; use the same name when you fork each node's backup",
          { demandOption: true },
        ),
        yes: YES_FLAG,
      })
      .example(
        '$0 fork --data-dir drill/1 --cluster-name drill',
        'Ask for confirmation, then create a new cluster from a backup',
      )
      .example(
        '$0 fork --data-dir drill/2 --cluster-name drill --yes',
        'Create a new cluster from a backup without asking for confirmation',
      ),
  run: async ({ dataDir, clusterName, yes, _: rest }) => {
    requireNoPositionals(rest, 'fork');
    if (!CLUSTER_NAME.test(clusterName)) {
      throw new InputError(
        '--cluster-name',
        'the name must be 1 to 63 letters, digits, dots, dashes or underscores',
      );
    }
    await withStoppedNode(dataDir, (identity) => forkNode(dataDir, identity, clusterName, yes));
    return 0;
  },
});

async function forkNode(
  directory: string,
  identity: Identity,
  name: string,
  yes: boolean,
): Promise<void> {
  const { id, peers } = identity;
  const next = forked(identity, name);
  // Fail if the directory already belongs to the named cluster. It may be a backup of a node that
  // is still running there, and reporting success would suggest that it is safe to start.
  if (next.cluster === identity.cluster) {
    throw new InputErrors([
      `${directory}: the directory already belongs to the cluster "${name}"; nothing was changed.`,
      'To create a separate cluster, use a different --cluster-name.',
    ]);
  }
  const original = `node.json.before-fork-${next.restores}`;
  printProse(`Forking ${id} in ${directory} into the separate cluster "${name}"`);
  await confirm(
    [
      'Run this command only on a copy of the data: a forked directory cannot rejoin the original cluster.',
      'The new cluster will not contain writes made after the backup was taken.',
      'Fork the backup of every node; otherwise, writes stored only on the omitted nodes will be missing.',
      'Deleted keys may reappear.',
      `The original node.json will be kept as ${original}.`,
    ],
    yes,
  );
  await runDiskTask(directory, copyDurably('node.json', original));
  const { writeIdentity } = await import('../../server/host/identity-file.js');
  await writeIdentity(directory, next);
  printProse(`Fork complete. Start ${id} on an address that the original cluster does not use.`);
  if (peers.every(({ hasLeft }) => hasLeft === true)) return;
  printProse(
    "Fork the other nodes' backups with the same --cluster-name, then start them with --join.",
  );
  printProse(`To remove a node that has no backup, run: ${CLI_NAME} owners force-remove NODE`);
}

function* copyDurably(from: string, file: string): DiskTask<void> {
  const read = yield { kind: 'readFile', file: from };
  if (!read.ok) return;
  yield* inOrder([
    { kind: 'writeFile', file, bytes: read.bytes! },
    { kind: 'fsync', file },
    SYNC_DIRECTORY,
  ]);
}
