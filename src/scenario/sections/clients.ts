/** Options for the simulated clients that generate load. */

import { type Address, clientAddress } from '../../host/base/address';
import type { ClockOptions } from '../../hash-table/clock/hybrid-clock';
import type { ClientCacheOptions } from './client-cache';

/**
 * Where operations are coordinated: on the node that a client contacts, in each client, or on one
 * shared server outside the cluster.
 */
export type CoordinatorRole = 'node' | 'client' | 'server';

/** The entries of a mix that generate atomic commands instead of named operations. */
export const COMMAND_KINDS = [
  'expire',
  'persist',
  'change',
  'lock',
  'script',
  'transaction',
] as const;
export type CommandKind = (typeof COMMAND_KINDS)[number];

/** The client load of a run. Times are in ticks. */
export interface ClientsOptions {
  /** Number of clients, 1 to 1000. Client i contacts node i first, wrapping around if needed. */
  readonly count: number;
  /**
   * How many of the clients, starting with the first, run the client library. They ignore the
   * settings for stamps, timeouts and retries. Needs the production preset. Default: 0.
   */
  readonly libraryCount?: number;
  /**
   * How many of the clients, ending with the last, send each write with a request ID as gRPC clients
   * do. They ignore `stamp`. Needs the production preset. Default: 0.
   */
  readonly grpcCount?: number;
  /** The read cache of each client that runs the client library. Default: no cache. */
  readonly cache?: ClientCacheOptions;
  /** The names of the clients' zones, which are assigned in turn. Default: none. */
  readonly zones?: readonly string[];
  /**
   * Where a client turns when its node fails: to the `next` node (default), or with `spread` to the
   * others in an order of its own. This affects neither its first node nor the replicas through
   * which a library client commits a write.
   */
  readonly failover?: 'next' | 'spread';
  /**
   * In an `open` loop, operations start regardless of responses. In a `closed` loop, a client waits
   * for each operation to end before it schedules the next.
   */
  readonly loop: 'open' | 'closed';
  /**
   * Mean time between a client's operations (open loop), or from the end of one to the start of the
   * next (closed loop). At least 1; may be fractional.
   */
  readonly intervalTicks: number;
  /** Number of keys (`k1`, `k2` and so on) and how clients choose among them. */
  readonly keys: {
    readonly count: number;
    readonly distribution: 'uniform' | 'zipf' | 'sequential' | 'shuffled';
    /** Whether every key is on its replicas before the clients start. Default: false. */
    readonly preload?: boolean;
  };
  /** Share of each operation type. The shares must add up to 1. */
  readonly mix: {
    readonly read: number;
    readonly update: number;
    readonly delete: number;
    readonly put?: number;
    readonly setIfAbsent?: number;
    readonly compareAndSet?: number;
    readonly increment?: number;
    readonly expire?: number;
    readonly persist?: number;
    readonly change?: number;
    readonly lock?: number;
    readonly script?: number;
    readonly transaction?: number;
  };
  /**
   * The size of written and preloaded values, 1 to 1,000,000 bytes. With `maxBytes`, each value gets a
   * random size in the range. Ignored if the mix has increments. Default: a few bytes.
   */
  readonly valueSize?: { readonly minBytes: number; readonly maxBytes?: number };
  /** Time to live of written values, at least 1. Default: no expiry. */
  readonly ttlTicks?: number;
  /**
   * Which side assigns the version of a write. With `coordinator` (default), each attempt gets a
   * new version. With `client`, the client takes one version from its node's wall clock and reuses
   * it for every attempt, which makes retries idempotent.
   */
  readonly stamp?: 'coordinator' | 'client';
  /** Timeout of each attempt in ticks, at least 1. */
  readonly timeoutTicks: number;
  /** Maximum number of retries. Each goes to another node, with the same request number. */
  readonly retries: number;
  /**
   * Limits each client's retries to this share of its operations, from 0 to 1. A client can save up
   * at most 10 retries. Default: no limit.
   */
  readonly retryBudget?: number;
  /** Delay before the first retry. It doubles with each further retry. */
  readonly backoffTicks: number;
  /** The first tick at which clients may start an operation. `lastTick` is the last such tick. */
  readonly firstTick: number;
  readonly lastTick: number;
}

/**
 * Whether the clients assign the versions of their writes. With vector clocks, clients that retry do
 * so by default, because each attempt with a new version would add a sibling.
 */
export function stampsWrites({ stamp, retries }: ClientsOptions, { clock }: ClockOptions): boolean {
  return stamp === undefined ? clock === 'vector' && retries > 0 : stamp === 'client';
}

/** With increments, every value is an integer, because any key may be incremented. */
export function writesIntegers({ mix }: ClientsOptions): boolean {
  return (mix.increment ?? 0) > 0;
}

/** The range of sizes to which values are padded; undefined if they are not. */
export function valueSizeOf(
  clients: ClientsOptions | undefined,
): { readonly minBytes: number; readonly maxBytes: number } | undefined {
  if (clients?.valueSize === undefined || writesIntegers(clients)) return undefined;
  const { minBytes, maxBytes = minBytes } = clients.valueSize;
  return { minBytes, maxBytes };
}

export function isGrpcClient({ count, grpcCount = 0 }: ClientsOptions, client: number): boolean {
  return client > count - grpcCount && client <= count;
}

/**
 * Returns the expected number of client operations in a run. For closed-loop clients, this is an
 * overestimate, because they wait for responses.
 */
export function expectedOperationCount({
  count,
  intervalTicks,
  firstTick,
  lastTick,
}: ClientsOptions): number {
  return (count * (lastTick - firstTick + 1)) / intervalTicks;
}

const HALVINGS = 10;

/** Returns how many of `count` keys the operations are expected to use, if they choose uniformly. */
export function distinctAmong(count: number, operations: number): number {
  // The probability that no operation uses a given key is exp(-operations / count). Approximate it
  // by repeated squaring, because the result of Math.exp differs between JavaScript engines.
  let missed = Math.max(0, 1 - operations / count / (1 << HALVINGS));
  for (let i = 0; i < HALVINGS; i++) missed *= missed;
  return Math.round(count * (1 - missed));
}

/**
 * The address of the extra host that coordinates operations when nodes do not. It is the shared
 * server with `coordinator: server`, and the client that runs scripted operations with
 * `coordinator: client`.
 */
export const COORDINATOR: Address = clientAddress(0);

/**
 * Returns the addresses of all clients in a run. They include the extra `COORDINATOR` host if
 * operations are coordinated outside the nodes.
 */
export function clientsOf(
  coordinator: CoordinatorRole,
  clients: ClientsOptions | undefined,
): Address[] {
  const own = Array.from({ length: clients?.count ?? 0 }, (_, i) => clientAddress(1 + i));
  return coordinator === 'node' ? own : [COORDINATOR, ...own];
}
