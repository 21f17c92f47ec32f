import { VIEW_CHANGES } from '../../analysis/state/views';
import { deepCopy } from '../../common/deep-copy';
import { InputError } from '../../common/input-error';
import { rejectExtraArgument, requireKnownOptions } from '../../common/options';
import type { OperationName } from '../../hash-table/messages/store-messages';
import { type Address, nodeName, type NodeName } from '../../host/base/address';
import type { StoredRecord } from '../../host/stored-record';
import type { MemberState } from '../../membership/core/membership';
import type { NodeStatus } from '../../node/node';
import { showsRecords } from '../../scenario/model/cluster-plugins';
import { requireOperation } from '../../scenario/validate/operations';
import type { InjectedFaults } from './injected-faults';
import { type NodeParts, partsOf, recordsOf } from './node-parts';
import { NotYetError } from './not-yet-error';
import type { ScriptedOperations, SimulatedOperation } from './operations';
import { presentAsHandle } from './printing';
import type { RunState } from './run-state';

/** Per-operation overrides of the store's settings. */
export interface OperationSettings {
  /** Number of replicas that must respond, from 1 to N. Overrides R or W. */
  readonly quorum?: number;
  /**
   * Time to live in ticks (at least 1), for operations that set a value. By default, values do not
   * expire.
   */
  readonly ttlTicks?: number;
}

/** What a node believes about a member. */
export interface MemberBelief {
  /** A member that has left is `removed` too. */
  readonly state: MemberState;
  /** It rises when the member restarts or refutes a suspicion. */
  readonly incarnation: number;
}

/** A handle for sending operations to a simulated node and inspecting its state. */
export class SimulatedNode {
  /** The node's name, such as `n3`. */
  readonly name: NodeName;

  /** @internal */
  constructor(
    private readonly address: Address,
    private readonly run: RunState,
    private readonly faults: InjectedFaults,
    private readonly operations: ScriptedOperations,
  ) {
    this.name = nodeName(address);
    presentAsHandle(this, ['name']);
  }

  /** Whether the node is running. */
  get isUp(): boolean {
    return this.run.application.kernel.isUp(this.address);
  }

  /**
   * Creates a key through this node in the current tick. Fails if the key exists. This is not a
   * lock: of two concurrent creates, the second may end `unknown` and overwrite the first.
   */
  create(key: string, value: string, settings?: OperationSettings): SimulatedOperation {
    return this.operate('create', key, value, settings);
  }

  /** Reads a key through this node in the current tick. */
  read(key: string, settings?: OperationSettings): SimulatedOperation {
    return this.operate('read', key, '', settings);
  }

  /** Another name for `read`. */
  get(key: string, settings?: OperationSettings): SimulatedOperation {
    return this.read(key, settings);
  }

  /** Updates an existing key through this node in the current tick. */
  update(key: string, value: string, settings?: OperationSettings): SimulatedOperation {
    return this.operate('update', key, value, settings);
  }

  /** Creates or overwrites a key through this node in the current tick. */
  put(key: string, value: string, settings?: OperationSettings): SimulatedOperation {
    return this.operate('put', key, value, settings);
  }

  /** Deletes a key through this node in the current tick. */
  delete(key: string, settings?: OperationSettings): SimulatedOperation {
    return this.operate('delete', key, '', settings);
  }

  /**
   * Atomically creates a key through this node in the current tick, so it can serve as a lock. Fails
   * if the key exists. Needs `replication.atomic`.
   */
  setIfAbsent(key: string, value: string, settings?: OperationSettings): SimulatedOperation {
    return this.operate('setIfAbsent', key, value, settings);
  }

  /**
   * Atomically replaces a key's value through this node in the current tick. Fails unless the value
   * is `expected`. Needs `replication.atomic`.
   */
  compareAndSet(
    key: string,
    expected: string,
    value: string,
    settings?: OperationSettings,
  ): SimulatedOperation {
    return this.operate('compareAndSet', key, value, settings, expected);
  }

  /**
   * Atomically adds an integer to a key through this node in the current tick. A missing key counts
   * as 0, and the operation's `value` becomes the sum. Needs `replication.atomic`.
   */
  increment(key: string, by?: number | bigint): SimulatedOperation;
  increment(key: string, by: number | bigint = 1, extra?: unknown): SimulatedOperation {
    rejectExtraArgument('increment', extra, 'it takes a key and an amount, and keeps the TTL');
    return this.operate('increment', key, String(by));
  }

  /**
   * Returns the node's members, ring owners and pending ring changes; undefined while it is down.
   */
  status(): NodeStatus | undefined {
    return deepCopy(this.run.application.kernel.status(this.address)) as NodeStatus | undefined;
  }

  /**
   * Returns what this node believes about each member that it has heard of, including itself.
   * @throws InputError if the node is down
   */
  view(): Record<string, MemberBelief> {
    const { view } = this.requireParts('view');
    const beliefs: Record<string, MemberBelief> = {};
    for (let member = 1; member <= this.run.scenario.cluster.nodes; member++) {
      const state = view.stateOf(member);
      if (state === undefined) continue;
      const incarnation = view.incarnationOf?.(member) ?? this.recordedIncarnationOf(member);
      beliefs[nodeName(member)] = { state, incarnation };
    }
    return beliefs;
  }

  /**
   * Returns a copy of this node's record of a key, or undefined if it has none. The record of a
   * deleted key is a tombstone, with `deleted: true`, until it is purged. The records of a plug-in
   * all have the same `version`, because ringsim does not see its versions.
   * @throws InputError if the node is down, or runs a store that is not transparent
   */
  stored(key: string): StoredRecord | undefined;
  /** Returns a copy of all records of this node, by key. */
  stored(): Record<string, StoredRecord>;
  stored(key?: string): StoredRecord | Record<string, StoredRecord> | undefined {
    this.requireStore('stored', key ?? '');
    const { cluster } = this.run.scenario;
    if (!showsRecords(cluster)) {
      const advice = 'give the store `transparent: true`, and its nodes `stored()`';
      throw new InputError('stored', `ringsim cannot see the records of this plug-in; ${advice}`);
    }
    const records = recordsOf(this.requireParts('stored'), this.run.application, this.address);
    if (records === undefined) throw this.notYet('stored', 'is still reading its disk');
    if (this.faults.isPlanting(this.address))
      throw this.notYet('stored', 'has yet to store the planted record');
    if (key !== undefined) return deepCopy(records.get(key));
    return deepCopy(Object.fromEntries(records.entries()));
  }

  /**
   * Returns the nodes that store a key according to this node's ring, primary first.
   * @throws InputError if the node is down, or the scenario has no store
   */
  replicasOf(key: string): NodeName[] {
    const { replicas } = this.requireStore('replicasOf', key);
    const { ring } = this.requireParts('replicasOf');
    const own = this.run.application.observer?.storeAt(this.address)?.ownReplicasOf(key);
    if (own !== undefined) return own.map(nodeName);
    const owners = ring!.preferenceList(key, replicas);
    return owners.map(({ address }) => nodeName(address));
  }

  /**
   * Returns a copy of the node's membership, ring and store state; undefined while it is down. For
   * a plug-in, that is what its own `inspect()` returns.
   */
  inspect(): unknown {
    return deepCopy(this.run.application.kernel.inspect(this.address));
  }

  /** Returns the short form in which the node is printed. */
  toJSON(): { readonly name: NodeName; readonly isUp: boolean } {
    return { name: this.name, isUp: this.isUp };
  }

  /** For a protocol that keeps its own view, which need not tell incarnations. */
  private recordedIncarnationOf(address: Address): number {
    const filter = { kind: VIEW_CHANGES, node: this.name, member: nodeName(address) };
    return this.run.events.where(filter).at(-1)?.incarnation ?? 0;
  }

  private requireParts(call: string): NodeParts {
    const parts = partsOf(this.run.application, this.address);
    if (parts !== undefined) return parts;
    if (this.isUp) throw this.notYet(call, 'has not joined a cluster');
    if (this.run.now === 0) throw this.notYet(call, 'has not started');
    throw new NotYetError(call, `${this.name} is down`);
  }

  private notYet(call: string, problem: string): NotYetError {
    return new NotYetError(call, `${this.name} ${problem}; call sim.settle() first`);
  }

  private requireStore(call: string, key: unknown) {
    const { store } = this.run.scenario.cluster;
    if (store === undefined) {
      const option = this.run.scenario.tickMicros === undefined ? 'store: true' : 'replication: {}';
      throw new InputError(call, `the scenario has no store; set ${option}`);
    }
    if (typeof key !== 'string') throw new InputError(call, 'keys and values must be strings');
    return store;
  }

  private operate(
    operation: OperationName,
    key: string,
    value: string,
    settings: OperationSettings = {},
    expected?: string,
  ): SimulatedOperation {
    this.requireStore(operation, key);
    requireKnownOptions(operation, settings, ['quorum', 'ttlTicks']);
    const { quorum, ttlTicks } = settings;
    const own = {
      ...(quorum === undefined ? {} : { quorum }),
      ...(ttlTicks === undefined ? {} : { ttlTicks }),
      ...(expected === undefined ? {} : { expected }),
    };
    const step = { operation, key, value, coordinator: this.address, ...own };
    requireOperation(operation, step, this.run.scenario.cluster);
    // A node that the current tick crashes is still up, and the operation then fails.
    if (this.isUp || this.faults.stateOf(this.address) !== 'down')
      return this.operations.submit(step);
    if (this.run.now === 0) throw this.notYet(operation, 'is down');
    throw new InputError(operation, `${this.name} is down`);
  }
}
