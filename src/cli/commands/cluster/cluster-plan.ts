/**
 * Assigns an ID, a port and a data directory to each node that `cluster` starts. Existing data
 * directories are reused.
 */

import { join } from 'node:path';
import { InputError } from '../../../common/input-error';
import { readPassword, rejectPasswordWithRemoval } from '../../flags/credentials';
import type { RecordFlags } from '../../flags/record-flags';
import type { RedisSettings } from '../../../node/cluster/redis-settings';

export const HOST = 'localhost';
/** Maximum size of a local cluster. It is low because each node is a separate process. */
export const NODES_MAX = 20;

/** The distance between a node's port and its gRPC port. */
export const GRPC_PORT_OFFSET = 100;

export interface NodeFlags {
  readonly grpc?: boolean;
  readonly removePassword?: boolean;
  /** The path of the config file for every node. */
  readonly config?: string | undefined;
  /** The directory that holds one directory of recordings per node, and each node's limit. */
  readonly record?: RecordFlags | undefined;
}

export interface PlannedNode {
  readonly id: string;
  readonly port: number;
  readonly grpcPort: number | undefined;
  readonly config: string | undefined;
  readonly directory: string;
  readonly removePassword: boolean;
  readonly record: RecordFlags | undefined;
  /** Ports of all nodes in the cluster, which this node contacts to join. */
  readonly join: readonly number[];
}

/**
 * Chooses the ID, port and data directory of each of `count` nodes.
 * @param first port of the first node; later nodes use consecutive ports
 * @throws InputError if the directory holds data for more than `count` nodes, or for nodes
 * whose password is missing
 */
export async function planNodes(
  dataDir: string,
  count: number,
  first: number,
  { grpc = false, removePassword = false, config, record }: NodeFlags = {},
): Promise<PlannedNode[]> {
  const { readIdentity } = await import('../../../server/host/identity-file.js');
  const directories = Array.from({ length: NODES_MAX }, (_, i) => join(dataDir, String(i + 1)));
  const stored = directories.map(readIdentity);
  const known = stored.findLastIndex((identity) => identity !== undefined) + 1;
  if (count < known) {
    const why = `the directory ${dataDir} contains a cluster of ${known} nodes`;
    throw new InputError('cluster', `${why}; start at least ${known} nodes instead of ${count}`);
  }
  const password = readPassword(undefined);
  rejectPasswordWithRemoval(password, removePassword);
  const { hadPassword } = await import('../../../server/config/password-keys-file.js');
  if (password === undefined && !removePassword && directories.some(hadPassword)) {
    throw new InputError(
      dataDir,
      'this cluster had a password, and would serve every key to any local client without it; set RINGSIM_PASSWORD, or remove the password with --remove-password',
    );
  }
  const ports = Array.from({ length: count }, (_, i) => first + i);
  return ports.map((port, i) => ({
    id: stored[i]?.id ?? `node${i + 1}`,
    port,
    grpcPort: grpc ? port + GRPC_PORT_OFFSET : undefined,
    config,
    directory: directories[i]!,
    removePassword,
    record: record && { ...record, directory: join(record.directory, String(i + 1)) },
    join: ports,
  }));
}

/** The command line that runs a node. */
export function serveArgs(node: PlannedNode): string[] {
  const { id, port, grpcPort, config, directory, record, join } = node;
  const own = [`--node-id=${id}`, `--port=${port}`, `--data-dir=${directory}`];
  if (grpcPort !== undefined) own.push(`--grpc-port=${grpcPort}`);
  if (config !== undefined) own.push(`--config=${config}`);
  if (node.removePassword) own.push('--remove-password');
  if (record !== undefined) own.push(`--record=${record.directory}`);
  if (record?.limit !== undefined) own.push(`--record-limit=${record.limit}`);
  return ['serve', ...own, `--bootstrap-expect=${join.length}`, joinFlag(join)];
}

/** The command line that runs a proxy for the planned nodes. */
export interface PlannedProxy {
  readonly port: number;
  /** The settings of the nodes, which the proxy follows. */
  readonly redis: RedisSettings | undefined;
}

export function proxyArgs({ port, redis }: PlannedProxy, plan: readonly PlannedNode[]): string[] {
  return [
    'proxy',
    `--port=${port}`,
    joinFlag(plan.map((node) => node.port)),
    ...(redis?.scripting === false ? ['--no-scripting'] : []),
    ...(redis?.multiKeyTransactions === true ? ['--multi-key-transactions'] : []),
  ];
}

function joinFlag(ports: readonly number[]): string {
  return `--join=${ports.map((port) => `${HOST}:${port}`).join(',')}`;
}
