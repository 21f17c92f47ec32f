/** `cluster`: runs a local cluster, with one `serve` process per node. */

import { once } from 'node:events';
import { createServer } from 'node:net';
import type { Argv } from 'yargs';
import { InputError, escapeControlCharacters } from '../../../common/input-error';
import { HOST, NODES_MAX, planNodes } from './cluster-plan';
import { ClusterSupervisor } from './supervisor';
import { command, collectPositionals } from '../command';
import { describeSystemError } from '../../../io/system-error';
import { PROGRAM } from '../../process/program-name';
import { formatFlag } from '../../files/scenario-file';
import { loadNodeColors, printLine } from '../../terminal/terminal';
import { parseIntegerFlag } from '../../flags/integer-flag';

const PORT_MAX = 65_535;

export const cluster = command({
  name: 'cluster',
  words: '[nodes]',
  describe: 'Run a multi-node cluster on this machine',
  flags: clusterFlags,
  run: async ({ nodes: given, port, dataDir, _: rest }) => {
    const [word, ...more] = collectPositionals([given], rest, 'cluster');
    if (more.length > 0)
      throw new InputError(PROGRAM, 'the cluster command takes one argument, the number of nodes');
    const count = parseIntegerFlag('nodes', word!, 1, NODES_MAX);
    const first = parseIntegerFlag('--port', port, 1, PORT_MAX + 1 - count);
    const plan = await planNodes(dataDir, count, first);
    for (const node of plan) await requireFreePort(node.port);
    const where = count === 1 ? `port ${first}` : `ports ${first} to ${first + count - 1}`;
    printLine(
      `${formatNodeCount(count)} on ${where}, data in ${escapeControlCharacters(dataDir)}. ${describeFaultTolerance(count)}`,
    );
    const areStopped = await new ClusterSupervisor(plan, await loadNodeColors()).run();
    const restartCommand = [
      PROGRAM,
      'cluster',
      count,
      formatFlag('port', port),
      formatFlag('data-dir', dataDir),
    ];
    const end = areStopped ? 'All nodes stopped' : 'All nodes have exited';
    printLine(`${end}. To restart them with their data: ${restartCommand.join(' ')}`);
    return areStopped ? 0 : 1;
  },
});

function formatNodeCount(count: number): string {
  return count === 1 ? '1 node' : `${count} nodes`;
}

/**
 * Describes how many node failures the cluster tolerates with the default settings: up to three
 * replicas and a quorum of two.
 */
function describeFaultTolerance(count: number): string {
  if (count === 1) return 'Data is not replicated.';
  return count === 2
    ? 'A two-node cluster cannot tolerate a node failure.'
    : 'The cluster tolerates one node failure.';
}

/** @throws InputError if the port is unavailable */
async function requireFreePort(port: number): Promise<void> {
  const server = createServer().listen(port, HOST);
  try {
    await once(server, 'listening');
  } catch (error) {
    const isTaken = (error as NodeJS.ErrnoException).code === 'EADDRINUSE';
    const problem = isTaken
      ? 'address already in use; choose another --port'
      : describeSystemError(error);
    throw new InputError(`${HOST}:${port}`, problem);
  }
  server.close();
  await once(server, 'close');
}

function clusterFlags(flags: Argv) {
  return flags
    .positional('nodes', {
      type: 'string',
      default: '3',
      describe: 'Number of nodes to run; increase it to add nodes to an existing cluster',
    } as const)
    .option('port', {
      type: 'string',
      default: '7001',
      requiresArg: true,
      describe: 'Port of the first node; later nodes use consecutive ports',
    } as const)
    .option('data-dir', {
      type: 'string',
      default: 'data',
      requiresArg: true,
      describe: 'Directory that holds one data directory per node',
    } as const)
    .example('$0 cluster', 'Run three nodes on ports 7001 to 7003')
    .example('$0 cluster 5', 'Restart a three-node cluster and add two nodes');
}
