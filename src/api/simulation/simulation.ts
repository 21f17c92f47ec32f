import type { Application } from '../../application/application';
import { createApplication } from '../../application/create-application';
import type { RunRecord } from '../../history/run';
import { DefaultChecks } from '../../analysis/checks/run-checks';
import type { IdleStep } from '../../application/faults/idle-steps';
import { stepValueOf } from '../../application/faults/call-arguments';
import { currentReplicas } from '../../analysis/state/current-replicas';
import { Assessment } from '../../run/assessment';
import { RunEvaluator } from '../../run/run-evaluator';
import { withKeyValueMeasures } from '../../analysis/measures/replayed-measures';
import { type Address, nodeName, type NodeName, parseAddress } from '../../host/base/address';
import type { OperationName } from '../../hash-table/messages/store-messages';
import {
  type OperationQuorum,
  requireQuorumIntersection,
  requireOperation,
} from '../../scenario/validate/operations';
import { ineffectiveStepLines } from '../../analysis/summary/run-summary';
import { isScheduled } from '../../scenario/parts/schedule';
import { escapeControlCharacters, InputError } from '../../common/input-error';
import { rejectExtraArgument, requireKnownOptions } from '../../common/options';
import { type Scenario } from '../../scenario/model/scenario';
import { resolveSeed } from '../../scenario/model/seeding';
import type { NodeStatus } from '../../node/node';
import type { OperationStep } from '../../scenario/parts/workload';
import { type EventList, eventListOf } from '../../history/event-list';
import { type EventLevel, History } from '../../history/history';
import { type ClientOperation, operationsOf } from '../../history/operation';
import { type Observation, Run } from '../../application/run';
import { pluginPathsOf } from '../../scenario/builder/plugins';
import type * as Reader from '../../scenario/formats/yaml/read-step';
import type { ActionSpec } from '../../scenario/generated/input-types';
import type { Action, FaultStep, Target } from '../../scenario/model/fault-plan';
import { isHealable } from '../../scenario/model/fault-traits';
import type { TargetSpec } from '../../scenario/parts/value-input-types';
import { ticksOf, type TicksOrDuration } from '../../scenario/parts/ticks';

/** Options for running a scenario. */
export interface SimulationOptions {
  /**
   * The random seed: any string or integer. `7` means `'7'`, but `'007'` differs. It also samples the
   * scenario's ranges, unless the scenario was built with a seed. Default: that seed, or else `'1'`.
   */
  readonly seed?: string | number;
  /** Which events to record. This does not affect the run. Default: `outcomes`. */
  readonly events?: EventLevel;
}

/** Refers to an operation submitted from code. Its outcome appears in the run's `operations`. */
export interface OperationHandle {
  /** The `id` of the operation in the run. */
  readonly id: string;
  /** @internal What was requested. It is not enumerable, so a handle still equals `{ id }`. */
  readonly step?: OperationStep;
}

/** Refers to a partition that was made from code. */
export interface PartitionHandle {
  /** The `id` of the fault step in the run's plan. */
  readonly id: string;
}

/** A node, a list of nodes, or any other target of a fault step, such as `{ zone: 'a' }`. */
export type FaultTarget = string | readonly string[] | Exclude<TargetSpec, string>;

/** Options for `Simulation.crash`. */
export interface CrashOptions {
  /**
   * Simulates a power failure, which loses all unsynced data (`lost`) or keeps a random prefix of it
   * (`torn`). By default, only the process crashes.
   */
  readonly unsynced?: 'lost' | 'torn';
  /** Delay before the nodes restart. By default, they stay down. */
  readonly restartAfter?: TicksOrDuration;
  /** Whether to erase their disks. */
  readonly wipe?: boolean;
}

type NodeState = 'up' | 'down' | 'paused';

/**
 * A simulation that the caller advances step by step. It is paused just before tick `now`, and
 * operations and faults requested through it take effect in that tick.
 */
export class Simulation implements Observation {
  readonly scenario: Scenario;
  readonly seed: string;
  /** The events recorded so far. */
  readonly events: EventList;
  private readonly application: Application;
  private readonly defaultChecks: DefaultChecks;
  private readonly assessment: Assessment;
  private readonly takenIds: ReadonlySet<string>;
  /**
   * The operations that override the read or write quorum, whether submitted from code or listed in
   * the scenario.
   */
  private readonly ownQuorums: OperationQuorum[];
  /** The states that nodes will have after the faults requested for the current tick. */
  private readonly nextStates = new Map<Address, NodeState>();
  private readonly addedFaults: FaultStep[] = [];
  /** The partitions that were made from code, with the ticks at which they end by themselves. */
  private readonly partitions = new Map<string, number>();
  private tick = 0;
  private steps = 0;

  /** @internal Use `simulation`. */
  constructor(built: Scenario, options: SimulationOptions) {
    requireKnownOptions('simulation', options, ['seed', 'events']);
    const { events = 'outcomes' } = options;
    const { scenario, seed = '1' } = resolveSeed(built, options.seed);
    this.scenario = scenario;
    this.seed = seed;
    const history = new History(events, undefined, scenario);
    this.events = eventListOf(history);
    this.defaultChecks = new DefaultChecks(scenario);
    this.assessment = new Assessment(scenario, new RunEvaluator(scenario), false);
    const sinks = [history, ...this.defaultChecks.sinks, ...this.assessment.sinks];
    this.application = createApplication(scenario, seed, sinks);
    const { workload, faults } = scenario;
    const operations = 'operations' in workload ? workload.operations : [];
    this.ownQuorums = operations.filter(({ quorum }) => quorum !== undefined);
    this.takenIds = new Set([...operations, ...faults].map(({ id }) => id));
  }

  /** The next tick to run, starting at 0. */
  get now(): number {
    return this.tick;
  }

  /** Client operations so far, in invocation order. */
  get operations(): readonly ClientOperation[] {
    return operationsOf(this.application.run(), this.events);
  }

  /** Fault steps that have had no effect so far or have not finished, with the reasons. */
  get idleSteps(): readonly IdleStep[] {
    return this.application.idleSteps();
  }

  /**
   * Runs all ticks before `time`, so that the next request takes effect in that tick.
   * @param time a tick, or a time since the start such as `'2s'`; from `now` to the end of the run
   * @throws InputError if the tick is out of range
   */
  runUntil(time: TicksOrDuration): this {
    const { durationTicks, tickMicros } = this.scenario;
    const tick = ticksOf('runUntil', time, tickMicros);
    if (!(Number.isInteger(tick) && tick >= this.tick && tick <= durationTicks)) {
      const allowed = `an integer from ${this.tick} (now) to ${durationTicks} (the end)`;
      throw new InputError('runUntil', `the tick must be ${allowed}, not ${tick}`);
    }
    this.application.advanceTo(tick);
    for (const warning of this.application.takeWarnings()) warnOnce(this.scenario, warning);
    if (tick > this.tick) this.nextStates.clear();
    this.tick = tick;
    return this;
  }

  /**
   * Returns a node by name.
   * @param name `n3`, or the course's forms `3:0` and `3.0.0.0:0`
   * @throws InputError if there is no such node
   */
  node(name: string): SimulatedNode {
    const address = this.addressOf(name);
    return new SimulatedNode(address, this.scenario, this.application, (step) => {
      const isStarting = (this.nextStates.get(address) ?? 'down') !== 'down';
      if (!isStarting && !this.application.kernel.isUp(address))
        throw new InputError(step.operation, `${nodeName(address)} is down`);
      return this.addOperation(step);
    });
  }

  /**
   * Returns the nodes that should store a key, primary first. It uses the cluster's ring, and not
   * one node's view of it. That is the newest ring that any node has adopted, whose owners may be
   * down. With `ring: auto`, it is the ring of the nodes that are up. A fault that was requested in
   * the current tick does not count yet.
   */
  replicasOf(key: string): NodeName[] {
    return currentReplicas(key, this.scenario, this.events);
  }

  /**
   * Runs one of the protocol's `actions` on nodes in the current tick.
   * @param value the number that the action receives; by default, one more than the highest so far
   * @throws InputError if a node or the action does not exist, the nodes are down, or the run has ended
   */
  act(target: FaultTarget, action: string, value?: number): void;
  /** Runs an `act` step, such as `'propose'` or `{ name: 'propose', to: 'n1' }`, in the current tick. */
  act(step: ActionSpec['act']): void;
  act(first: FaultTarget | ActionSpec['act'], name?: string, value?: number): void {
    const step = this.read('act', name === undefined ? first : { name, to: first, value });
    const nodes = this.nodesIn('act', step.to ?? { random: 1 }, ['up', 'paused']);
    this.addFault({ ...step, to: { nodes } });
  }

  /**
   * Crashes nodes in the current tick. They still handle that tick's messages and timers, but not
   * its client operations.
   * @throws InputError if an argument is invalid, the nodes are all down, or the run has ended
   */
  crash(target: FaultTarget | Exclude<ActionSpec['crash'], string>, options?: CrashOptions): void {
    const names = ['unsynced', 'restartAfter', 'wipe'];
    const step = this.read('crash', stepValueOf('crash', target, options, names));
    const nodes = this.nodesIn('crash', step.crash, ['up', 'paused']);
    this.addFault({ ...step, crash: { nodes } });
    this.setStates(nodes, 'down');
  }

  /**
   * Starts nodes in the current tick, after crashing those that are running. They keep their disks,
   * unless `wipe` is set.
   * @throws InputError if an argument is invalid, or the run has ended
   */
  restart(
    target: FaultTarget | Exclude<ActionSpec['start'], string>,
    options?: { readonly wipe?: boolean },
  ): void {
    const step = this.read('start', stepValueOf('restart', target, options, ['wipe']), 'restart');
    const nodes = this.nodesIn('restart', step.start, ['up', 'paused', 'down']);
    const running = nodes.filter((node) => this.stateOf(node) !== 'down');
    if (running.length > 0) this.addFault({ crash: { nodes: running } });
    this.addFault({ ...step, start: { nodes } });
    this.setStates(nodes, 'up');
  }

  /**
   * Begins a rolling restart in the current tick. It goes on as the simulation advances, and is in
   * `idleSteps` until it has finished.
   * @param options the value of a `rollingRestart` step, such as `{ nodes: 'all', downFor: '2s' }`
   * @throws InputError if the options are invalid, or the run has ended
   */
  rollingRestart(options?: ActionSpec['rollingRestart']): void;
  rollingRestart(options: ActionSpec['rollingRestart'] = {}, extra?: unknown): void {
    rejectExtraArgument('rollingRestart', extra, 'put the nodes and options in one object');
    this.addFault(this.read('rollingRestart', options));
  }

  /**
   * Pauses nodes in the current tick. Their messages, timers and operations wait until `resume`, or
   * until the time `for` has passed.
   * @throws InputError if an argument is invalid, the nodes are all down or paused, or the run has ended
   */
  pause(
    target: FaultTarget | Exclude<ActionSpec['pause'], string>,
    options?: { readonly for?: TicksOrDuration },
  ): void {
    const step = this.read('pause', stepValueOf('pause', target, options, ['for']));
    const nodes = this.nodesIn('pause', step.pause, ['up']);
    this.addFault({ ...step, pause: { nodes } });
    this.setStates(nodes, 'paused');
  }

  /**
   * Resumes paused nodes in the current tick.
   * @throws InputError if the target is invalid, none of the nodes is paused, or the run has ended
   */
  resume(target: FaultTarget): void;
  resume(target: FaultTarget, extra?: unknown): void {
    rejectExtraArgument('resume', extra, 'put several nodes in a list');
    const nodes = this.nodesIn('resume', this.read('resume', target).resume, ['paused']);
    this.addFault({ resume: { nodes } });
    this.setStates(nodes, 'up');
  }

  /**
   * Drops all messages between groups of nodes, from the current tick until `heal`, or until the time
   * `for` has passed. Nodes that are in no group are unaffected. With `oneWay`, it drops only the
   * messages that the first group sends.
   * @param groups two or more disjoint groups, such as `[['n1'], ['n2', 'n3']]`
   * @throws InputError if an argument is invalid, or the run has ended
   */
  partition(
    groups: readonly FaultTarget[] | ActionSpec['partition'],
    options?: { readonly oneWay?: boolean; readonly for?: TicksOrDuration },
  ): PartitionHandle {
    const value = stepValueOf('partition', groups, options, ['oneWay', 'for'], 'groups');
    const step = this.read('partition', value);
    const id = this.addFault(step);
    this.partitions.set(id, this.tick + (step.for ?? Infinity));
    return { id };
  }

  /**
   * Ends a partition in the current tick. By default, it ends all those that `partition` has made.
   * @param partition the result of `partition`, or the `id` of a step that a `heal` step could name
   * @throws InputError if there is no such partition, or the run has ended
   */
  heal(partition?: PartitionHandle | string): void {
    this.requireNotEnded('heal');
    const named = typeof partition === 'string' ? partition : partition?.id;
    const own = [...this.partitions].flatMap(([id, end]) => (end > this.tick ? id : []));
    const listed = this.scenario.faults.filter((step) => isHealable(step)).map(({ id }) => id);
    const ids = partition === undefined ? own : [...own, ...listed].filter((id) => id === named);
    if (ids.length === 0) throw new InputError('heal', `no such partition at tick ${this.tick}`);
    for (const heal of ids) {
      this.addFault({ heal });
      this.partitions.delete(heal);
    }
  }

  record(): RunRecord {
    return this.application.run();
  }

  /** Runs the rest of the scenario, and prints a note if a fault step never began or did not finish. */
  finish(): Run {
    const run = this.finishSilently();
    noteUntriggeredSteps(this.scenario, run);
    return run;
  }

  /** @internal For a search, which reports on the steps of all its runs together. */
  finishSilently(): Run {
    this.runUntil(this.scenario.durationTicks);
    const { run: record, evaluation, ...assessed } = this.assessment.finish(this.application);
    const { expected = [], grade } = evaluation;
    const verdicts = this.defaultChecks.finish(record);
    const measures = withKeyValueMeasures(
      assessed.measures,
      // The plan alone does not show which of its steps form a rolling restart.
      {
        ...record,
        scenario: { ...record.scenario, faults: [...record.scenario.faults, ...this.addedFaults] },
      },
      this.events,
      this.application.sentByNode(),
    );
    return new Run(record, this.events, verdicts, expected, grade, measures, this.idleSteps);
  }

  /** Validates the value of a step, in the syntax of a scenario file, and returns its action. */
  private read<K extends keyof ActionSpec>(kind: K, value: unknown, call: string = kind) {
    this.requireNotEnded(call);
    // eslint-disable-next-line @typescript-eslint/no-require-imports -- A static import would load zod for every scenario.
    const { readStep } = require('../../scenario/formats/yaml/read-step') as typeof Reader;
    const seed = `${this.seed} step ${this.steps + 1}`;
    const { action } = readStep({ [kind]: value ?? null }, this.scenario, seed);
    this.application.faults.trackEvents(action, this.events);
    return action as Extract<Action, Record<K, unknown>>;
  }

  /** Schedules an action for the current tick, and returns the ID of its step. */
  private addFault(action: Action): string {
    const step = { id: this.nextId(), at: this.tick, ...action };
    this.application.addFault(step);
    this.addedFaults.push(step);
    return step.id;
  }

  private setStates(nodes: readonly Address[], state: NodeState): void {
    for (const node of nodes) this.nextStates.set(node, state);
  }

  private stateOf(node: Address): NodeState {
    const { kernel } = this.application;
    const running = kernel.isPaused(node) ? 'paused' : 'up';
    return this.nextStates.get(node) ?? (kernel.isUp(node) ? running : 'down');
  }

  /**
   * Returns the nodes of a target whose state allows the call. It selects them at once, so that
   * later calls in the same tick know their states.
   */
  private nodesIn(call: string, target: Target, allowed: readonly NodeState[]): Address[] {
    const isUp = (node: Address) => this.stateOf(node) !== 'down';
    const selected = this.application.faults.select(target, `step ${this.steps + 1}`, isUp);
    const nodes = selected.filter((node) => allowed.includes(this.stateOf(node)));
    if (nodes.length > 0) return nodes;
    const problems = selected.map((node) => {
      const state = this.stateOf(node);
      return `${nodeName(node)} is ${state === 'up' ? 'not paused' : state}`;
    });
    const problem = problems.join(', ') || 'the target selects no node';
    throw new InputError(call, `${problem} at tick ${this.tick}`);
  }

  private addOperation(step: Omit<Step, 'id' | 'at'>): OperationHandle {
    this.requireNotEnded(step.operation);
    const id = this.nextId();
    if (step.quorum !== undefined) {
      const own = { id, operation: step.operation, quorum: step.quorum };
      requireQuorumIntersection([...this.ownQuorums, own], this.scenario.cluster.store!);
      this.ownQuorums.push(own);
    }
    const scheduled = { id, at: this.tick, ...step };
    this.application.addOperation(scheduled);
    return Object.defineProperty({ id }, 'step', { value: scheduled });
  }

  private nextId(): string {
    let id: string;
    do id = `step ${++this.steps}`;
    while (this.takenIds.has(id));
    return id;
  }

  private requireNotEnded(what: string): void {
    if (this.tick < this.scenario.durationTicks) return;
    throw new InputError(what, `the run ended after ${this.tick} ticks`);
  }

  private addressOf(name: string): Address {
    const { nodes } = this.scenario.cluster;
    const address = parseAddress(name);
    if (address !== undefined && address <= nodes) return address;
    throw new InputError('node', `unknown node ${JSON.stringify(name)}; use n1 to n${nodes}`);
  }
}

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

type Step = Omit<OperationStep, 'announce'>;

/** A handle for sending operations to a simulated node and inspecting its state. */
export class SimulatedNode {
  /** The node's name, such as `n3`. */
  readonly name: NodeName;

  /** @internal */
  constructor(
    private readonly address: Address,
    private readonly scenario: Scenario,
    private readonly application: Application,
    private readonly submit: (step: Omit<Step, 'id' | 'at'>) => OperationHandle,
  ) {
    this.name = nodeName(address);
  }

  /** Whether the node is running. */
  get isUp(): boolean {
    return this.application.kernel.isUp(this.address);
  }

  /**
   * Creates a key through this node in the current tick. Fails if the key exists. This is not a
   * lock: of two concurrent creates, the second may end `unknown` and overwrite the first.
   */
  create(key: string, value: string, settings?: OperationSettings): OperationHandle {
    return this.operate('create', key, value, settings);
  }

  /** Reads a key through this node in the current tick. */
  read(key: string, settings?: OperationSettings): OperationHandle {
    return this.operate('read', key, '', settings);
  }

  /** Updates an existing key through this node in the current tick. */
  update(key: string, value: string, settings?: OperationSettings): OperationHandle {
    return this.operate('update', key, value, settings);
  }

  /** Creates or overwrites a key through this node in the current tick. */
  put(key: string, value: string, settings?: OperationSettings): OperationHandle {
    return this.operate('put', key, value, settings);
  }

  /** Deletes a key through this node in the current tick. */
  delete(key: string, settings?: OperationSettings): OperationHandle {
    return this.operate('delete', key, '', settings);
  }

  /**
   * Atomically creates a key through this node in the current tick, so it can serve as a lock. Fails
   * if the key exists. Needs `replication.atomic`.
   */
  setIfAbsent(key: string, value: string, settings?: OperationSettings): OperationHandle {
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
  ): OperationHandle {
    return this.operate('compareAndSet', key, value, settings, expected);
  }

  /**
   * Atomically adds an integer to a key through this node in the current tick. A missing key counts
   * as 0, and the operation's `value` becomes the sum. Needs `replication.atomic`.
   */
  increment(key: string, by?: number | bigint): OperationHandle;
  increment(key: string, by: number | bigint = 1, extra?: unknown): OperationHandle {
    rejectExtraArgument('increment', extra, 'it takes a key and an amount, and keeps the TTL');
    return this.operate('increment', key, String(by));
  }

  /**
   * Returns the node's members, ring owners and pending ring changes; undefined while it is down.
   */
  status(): NodeStatus | undefined {
    return this.application.kernel.status(this.address) as NodeStatus | undefined;
  }

  /**
   * Returns the node's membership, ring and store state as plain data; undefined while it is down.
   */
  inspect(): unknown {
    return this.application.kernel.inspect(this.address);
  }

  private operate(
    operation: OperationName,
    key: string,
    value: string,
    settings: OperationSettings = {},
    expected?: string,
  ): OperationHandle {
    const { cluster } = this.scenario;
    if (cluster.store === undefined) {
      throw new InputError(operation, 'the scenario has no store; set store: true');
    }
    requireKnownOptions(operation, settings, ['quorum', 'ttlTicks']);
    const { quorum, ttlTicks } = settings;
    const own = {
      ...(quorum === undefined ? {} : { quorum }),
      ...(ttlTicks === undefined ? {} : { ttlTicks }),
      ...(expected === undefined ? {} : { expected }),
    };
    const step = { operation, key, value, coordinator: this.address, ...own };
    requireOperation(operation, step, cluster);
    return this.submit(step);
  }
}

const warnedSubjects = new Set<string>();

/** Prints one note for a scenario, because a test may run it with many seeds. */
export function noteUntriggeredSteps(written: Scenario, { seed, idleSteps }: Run): void {
  const { name, faults, schedule } = written;
  const isOwn = (id: string) => faults.some((step) => step.id === id);
  const steps = idleSteps.filter(
    ({ id, why, isUnfinished }) =>
      isUnfinished ??
      (isOwn(id) ? why === 'it never came to it' : schedule !== undefined && isScheduled({ id })),
  );
  if (steps.length === 0) return;
  const subject = JSON.stringify([name, faults, schedule, steps.some((step) => step.isUnfinished)]);
  if (warnedSubjects.has(subject)) return;
  warnedSubjects.add(subject);
  const lines = [`${name}, seed ${seed}:`, ...ineffectiveStepLines(steps)];
  console.warn(lines.map(escapeControlCharacters).join('\n'));
}

/** Each run has its own instance of a module, which would repeat the warnings of the first. */
function warnOnce(scenario: Scenario, warning: Error): void {
  const paths = Object.values(pluginPathsOf(scenario)).join('');
  const subject = `${paths} ${warning.message.split(/[ []/)[0]!}`;
  if (paths !== '' && warnedSubjects.has(subject)) return;
  warnedSubjects.add(subject);
  console.warn(warning);
}
