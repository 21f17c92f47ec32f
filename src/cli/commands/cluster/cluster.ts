/** `cluster`: runs a local cluster, with one `serve` process per node. */

import { once } from 'node:events';
import { createServer } from 'node:net';
import type { Argv } from 'yargs';
import { InputError, escapeControlCharacters } from '../../../common/input-error';
import { GRPC_PORT_OFFSET, HOST, NODES_MAX, planNodes } from './cluster-plan';
import { ClusterSupervisor } from './supervisor';
import { command, collectPositionals } from '../../flags/command';
import { describeSystemError } from '../../../common/system-error';
import { CLI_NAME } from '../../terminal/cli-name';
import { formatFlag } from '../../files/scenario-file';
import { loadNodeColors, printLine } from '../../terminal/terminal';
import type { ClusterSettings } from '../../../server/config/settings';
import { loadSettings } from '../../flags/config-file';
import { parseRecordFlags, withRecordFlags } from '../../flags/record-flags';
import { parseIntegerFlag } from '../../flags/integer-flag';
import { switchFlag, textFlag } from '../../flags/flag-types';
import { pluralize } from '../../../common/pluralize';

const PORT_MAX = 65_535;

export const cluster = command({
  name: 'cluster',
  words: '[nodes]',
  describe: 'Run a multi-node cluster on this machine',
  flags: clusterFlags,
  run: async ({ nodes: given, port, dataDir, grpc, proxy, config, _: rest, ...flags }) => {
    const [word, ...more] = collectPositionals([given], rest, 'cluster');
    if (more.length > 0)
      throw new InputError(CLI_NAME, 'the cluster command takes one argument, the number of nodes');
    const count = parseIntegerFlag('nodes', word!, 1, NODES_MAX);
    const portMax = PORT_MAX - (grpc ? GRPC_PORT_OFFSET : 0);
    const first = parseIntegerFlag('--port', port, proxy ? 2 : 1, portMax + 1 - count);
    const settings = await loadSettings(config);
    const record = parseRecordFlags(flags);
    const { removePassword } = flags;
    const plan = await planNodes(dataDir, count, first, { grpc, removePassword, config, record });
    for (const each of plan.flatMap((node) => [node.port, node.grpcPort ?? []].flat()))
      await requireFreePort(each);
    const plannedProxy = proxy ? { port: first - 1, redis: settings.redis } : undefined;
    if (plannedProxy !== undefined) await requireFreePort(plannedProxy.port);
    const where = count === 1 ? `port ${first}` : `ports ${first} to ${first + count - 1}`;
    printLine(
      `${pluralize(count, 'node')} on ${where}, data in ${escapeControlCharacters(dataDir)}. ${describeFaultTolerance(count, settings)}`,
    );
    const areStopped = await new ClusterSupervisor(
      plan,
      plannedProxy,
      await loadNodeColors(),
    ).run();
    const restartCommand = [
      CLI_NAME,
      'cluster',
      count,
      formatFlag('port', port),
      formatFlag('data-dir', dataDir),
      ...(grpc ? ['--grpc'] : []),
      ...(proxy ? ['--proxy'] : []),
      ...(config === undefined ? [] : [formatFlag('config', config)]),
      ...(record === undefined ? [] : [formatFlag('record', record.directory)]),
      ...(record?.limit === undefined ? [] : [formatFlag('record-limit', record.limit)]),
    ];
    const end = areStopped ? 'All nodes stopped' : 'All nodes have exited';
    printLine(`${end}. To restart them with their data: ${restartCommand.join(' ')}`);
    return areStopped ? 0 : 1;
  },
});

/** Describes how many nodes can fail while every key remains readable and writable. */
function describeFaultTolerance(count: number, { store }: ClusterSettings): string {
  const { replicas, readQuorum, writeQuorum } = store!;
  const copies = Math.min(count, replicas);
  const failures = copies - Math.max(readQuorum, writeQuorum);
  if (copies === 1) return 'Data is not replicated.';
  if (failures < 1) return 'The cluster cannot tolerate a node failure.';
  return `The cluster tolerates ${failures === 1 ? 'one node failure' : `${failures} node failures`}.`;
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
  return withRecordFlags(flags)
    .positional('nodes', {
      type: 'string',
      default: '3',
      describe: 'Number of nodes to run; increase it to add nodes to an existing cluster',
    } as const)
    .options({
      port: textFlag('Port of the first node; later nodes use consecutive ports', {
        default: '7001',
      }),
      'data-dir': textFlag('Directory that holds one data directory per node', { default: 'data' }),
      grpc: switchFlag(
        `Enable gRPC; each node's gRPC port is its Redis port plus ${GRPC_PORT_OFFSET}`,
      ),
      proxy: switchFlag("Also run a proxy for Redis clients, on the first node's port minus 1"),
      'remove-password': switchFlag('Start without RINGSIM_PASSWORD, although the nodes had one'),
      config: textFlag(
        'YAML file whose "cluster" section overrides the default settings of every node',
      ),
    })
    .example('$0 cluster', 'Run three nodes on ports 7001 to 7003')
    .example('$0 cluster 5', 'Restart a three-node cluster and add two nodes');
}
