/**
 * A real node: locks the data directory and runs the server until it is stopped, restarting it
 * within the process when the node requests that.
 */

import { setTimeout as delay } from 'node:timers/promises';
import { STARTING, type StopProblem } from '../node/cluster/health';
import type { StoredIdentity } from '../node/cluster/identity';
import { describePermanentChange, sharedSettings } from '../node/cluster/shared-settings';
import type { NodeStatus } from '../node/node';
import { InputError } from '../common/input-error';
import { DirectoryGuard, DURABLE_FILES } from './host/directory-guard';
import { type DirectoryLock, lockDirectory } from './host/directory-lock';
import { isCausedByFullDisk } from './host/file-disk';
import { breakHardLinks } from './host/hard-links';
import {
  readStoredIdentity,
  rejectNestedCopy,
  rejectOrphanedData,
  resetDirectory,
} from './host/identity-file';
import type { SessionExit } from './host/machine-host';
import { RocksTable } from './host/rocks-table';
import { loadRocksDb, type RocksBinding } from './host/rocksdb';
import { loadPasswordKeys } from './config/password-keys-file';
import { NodeServer } from './node-server';
import type { ServeOptions } from './config/serve-options';
import { defaultSettings } from './config/settings';
import type { ServingNode } from './serving-node';

export type { ServeOptions } from './config/serve-options';

const LOCK_RETRY_MS = 1000;

export class RunningNode {
  /** Resolves once the node accepts clients. Rejects with an InputError if it cannot or must not start. */
  readonly started: Promise<void>;
  /**
   * The node instance that most recently began serving clients. An in-process restart replaces it.
   * Undefined until the first startup completes.
   */
  active: ServingNode | undefined;
  private finished!: Promise<void>;
  private server: NodeServer | undefined;
  private endSession: ((exit?: SessionExit) => void) | undefined;
  private isStopping = false;
  /** Loaded only for `lsm` storage. */
  private rocksDb: RocksBinding | undefined;

  constructor(private readonly options: ServeOptions) {
    this.started = new Promise((resolve, reject) => {
      this.finished = this.run(resolve).catch((error: unknown) => {
        const failure = error as Error;
        if (this.active === undefined) reject(failure);
        else options.onExit(failure.message);
      });
    });
  }

  static async start(options: ServeOptions): Promise<RunningNode> {
    const node = new RunningNode(options);
    await node.started;
    return node;
  }

  /** Returns the node's status. Available once the node has started. */
  status(): NodeStatus {
    return this.active!.status();
  }

  /** The reason why the node is unhealthy, if it is. */
  healthProblem(): string | undefined {
    if (this.isStopping) return 'stopping';
    return this.server === undefined ? 'starting' : this.server.healthProblem();
  }

  /** A problem of the cluster, which sending clients to another node would not avoid. */
  healthWarning(): string | undefined {
    return this.server?.healthWarning();
  }

  stopProblem(): StopProblem | undefined {
    return this.server ? this.server.stopProblem() : STARTING;
  }

  /**
   * Returns the metrics in the Prometheus text format, or undefined if metrics are off or the node
   * is starting.
   */
  metrics(): Promise<string> | undefined {
    return this.server?.metrics();
  }

  /** Shuts the node down. It remains a member of its cluster. */
  async stop(): Promise<void> {
    this.isStopping = true;
    this.endSession?.();
    await this.finished;
  }

  private async run(ready: () => void): Promise<void> {
    const { id, directory, settings, onExit } = this.options;
    if (settings.storage?.kind === 'lsm') this.rocksDb = await loadRocksDb();
    const lock = await this.lockOnceThereIsSpace();
    if (lock === undefined) return;
    const guard = new DirectoryGuard(lock);
    try {
      await breakHardLinks(lock.directory);
      await guard.start();
      let exit = await this.runSession(guard, ready);
      while (exit?.kind === 'restart') {
        const { reset } = exit;
        if (reset !== undefined)
          await guard.change(DURABLE_FILES, (path) => resetDirectory(path, reset));
        exit = await this.runSession(guard, ready);
      }
      if (exit?.kind === 'halt') throw new InputError(id, exit.reason);
      if (exit === undefined) return;
      onExit();
      if (this.active === undefined) throw new InputError(directory, 'cannot be read');
    } finally {
      guard.stop();
      lock.close();
    }
  }

  /** Some file systems need space even for the lock. Resolves with undefined after `stop`. */
  private async lockOnceThereIsSpace(): Promise<DirectoryLock | undefined> {
    const { directory, onNotice } = this.options;
    for (let attempt = 0; !this.isStopping; attempt++) {
      try {
        return await lockDirectory(directory);
      } catch (error) {
        if (!isCausedByFullDisk(error as Error) || !readStoredIdentity(directory)) throw error;
        if (attempt === 0) onNotice?.('saveFailed', 'waiting for disk space to create the lock');
        await delay(LOCK_RETRY_MS);
      }
    }
    return undefined;
  }

  /**
   * Runs the node until it exits or requests a restart, and resolves with the reason. Resolves with
   * undefined after `stop`.
   */
  private async runSession(
    guard: DirectoryGuard,
    ready: () => void,
  ): Promise<SessionExit | undefined> {
    if (this.isStopping) return undefined;
    const stored = loadIdentity(this.options);
    const ended = new Promise<SessionExit | undefined>((resolve) => {
      this.endSession = resolve;
    });
    const passwordKeys = await loadPasswordKeys(this.options, stored, guard);
    const table = this.rocksDb && new RocksTable(this.rocksDb, guard.lock.path);
    guard.table = table;
    if (table !== undefined)
      table.onReadError = (cause) =>
        this.options.onNotice?.('readFailed', `a read failed: ${cause}`);
    const server = new NodeServer(
      this.options,
      {
        ready: ({ active }) => {
          this.active = active;
          ready();
        },
        exited: (exit) => this.endSession?.(exit),
      },
      passwordKeys,
      guard,
    );
    await server.open(stored);
    this.server = server;
    const exit = await ended;
    this.server = undefined;
    await server.close();
    await passwordKeys?.retirement;
    await guard.checkAfterSession(server.watermark());
    return exit;
  }
}

/**
 * Reads `node.json` and checks it against the node's options.
 * @throws InputError if the flags contradict the data directory
 */
function loadIdentity({ id, directory, settings }: ServeOptions): StoredIdentity | undefined {
  const stored = readStoredIdentity(directory);
  if (stored === undefined) {
    rejectOrphanedData(directory);
    rejectNestedCopy(directory, id);
  }
  if (stored === undefined || !('cluster' in stored)) return stored;
  if (stored.id !== id)
    throw new InputError(
      directory,
      `the data directory belongs to node ${stored.id}, not ${id}; check --node-id and --data-dir`,
    );
  // A `node.json` without settings stands for the default ones.
  const recorded = stored.settings ?? sharedSettings(defaultSettings());
  const dropsAtomic = stored.isAtomic === true && settings.store!.atomic !== true;
  const difference =
    describePermanentChange(sharedSettings(settings), recorded, id) ??
    (dropsAtomic
      ? `the data directory has replication.atomic on, and ${id} has it off`
      : undefined);
  if (difference === undefined) return stored;
  throw new InputError(
    directory,
    `${difference}: this setting cannot change after the first start; use the node's original --config file`,
  );
}
