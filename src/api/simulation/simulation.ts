import { Invariants } from '../../analysis/checks/invariants';
import { DefaultChecks } from '../../analysis/checks/run-checks';
import { withKeyValueMeasures } from '../../analysis/measures/replayed-measures';
import { CurrentReplicas } from '../../analysis/state/current-replicas';
import { createApplication } from '../../application/create-application';
import { untestedOf } from '../../application/untested';
import type { IdleStep } from '../../application/faults/idle-steps';
import { type Observation, Run } from '../../application/run';
import { deepCopy } from '../../common/deep-copy';
import { InputError } from '../../common/input-error';
import { rejectExtraArgument, requireKnownOptions } from '../../common/options';
import { type EventList, eventListOf } from '../../history/event-list';
import { historyFor } from '../../history/complete-history';
import type { EventLevel } from '../../history/history';
import { type ClientOperation, operationsOf } from '../../history/operation';
import type { RunRecord } from '../../history/run';
import { nodeName, type NodeName } from '../../host/base/address';
import { Assessment } from '../../run/assessment';
import { RunEvaluator } from '../../run/run-evaluator';
import type { OneOf } from '../../scenario/fluent/input-types';
import type { ActionSpec } from '../../scenario/generated/input-types';
import type { FaultStep } from '../../scenario/model/fault-plan';
import type { Scenario } from '../../scenario/model/scenario';
import { resolveSeed } from '../../scenario/model/seeding';
import { runsOnlyPlugin } from '../../scenario/model/under-test';
import { ticksOf, type TicksOrDuration } from '../../scenario/values/ticks';
import type { TargetSpec } from '../../scenario/values/value-input-types';
import type { OperationStep } from '../../scenario/sections/workload';
import { stepValueOf, withFileKeys } from './call-arguments';
import { describeCondition } from './conditions';
import { failedChecks, failingChecks, uncovered, violatedInvariants } from './failed-checks';
import { Failures } from './failures';
import { finalSample } from './final-sample';
import { InjectedFaults } from './injected-faults';
import { LastingFaults } from './lasting-faults';
import { warnOnce } from './notes';
import { describeOperation, type OperationHandle, ScriptedOperations } from './operations';
import { Outages } from './outages';
import { presentAsHandle } from './printing';
import { RefusedSteps } from './refused-steps';
import { PluginStoreWork } from './plugin-store-work';
import { RunState } from './run-state';
import { SimulatedNode } from './simulated-node';
import { unsettled } from './unsettled';
import { type Wait, Waiter, type WaitOptions } from './wait';
import { requireScenario } from '../require-scenario';

/** Options for running a scenario. */
export interface SimulationOptions {
  /**
   * The random seed: any string or integer. `7` means `'7'`, but `'007'` differs. It also samples the
   * scenario's ranges, unless the scenario was built with a seed. Default: that seed, or else `'1'`.
   */
  readonly seed?: string | number;
  /** Which events to record. This does not affect the run. Default: all, unless they are too many. */
  readonly events?: EventLevel | undefined;
  /**
   * By default, a test fails when it ends if an invariant is violated, a check under `expect` is not
   * met, a step is refused or the seed of `test.seeds` is ignored, unless it has examined that failure.
   * `false` ignores these failures, and `true` throws them from the next wait or `finish`.
   */
  readonly strict?: boolean;
}

/** Refers to a fault that was injected from code. */
export interface FaultHandle {
  /** The `id` of the fault step in the run's plan. */
  readonly id: string;
}

/** Refers to a partition that was made from code. */
export type PartitionHandle = FaultHandle;

/** The same type, in which any string can name a node. */
export type WithAnyNames<T> = T extends NodeName
  ? string
  : T extends object
    ? { [K in keyof T]: WithAnyNames<T[K]> }
    : T;

/** A fault step of a scenario file without its trigger, such as `{ crash: 'n3' }`. */
export type InjectedStep = OneOf<
  WithAnyNames<
    Omit<ActionSpec, 'plant'> & {
      /** It also takes `deleted`, which is the name of `tombstone` in a stored record. */
      readonly plant:
        | ActionSpec['plant']
        | (Extract<ActionSpec['plant'], object> & { readonly deleted: boolean });
    }
  >
> & {
  /** The ID of the step in the run's plan. Default: `step 1`, `step 2` and so on. */
  readonly id?: string;
};

/** A node, a list of nodes, or any other target of a fault step, such as `{ zone: 'a' }`. */
export type FaultTarget = string | readonly string[] | Exclude<TargetSpec, string>;

/** @internal */
export interface PendingCalls {
  readonly steps: readonly FaultStep[];
  readonly operations: readonly OperationStep[];
}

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

/**
 * A simulation that the caller advances step by step. It is paused just before tick `now`, and
 * operations and faults requested through it take effect in that tick. Each becomes a step in the
 * plan of the run, whereas looking and waiting never change the run.
 */
export class Simulation implements Observation {
  readonly scenario: Scenario;
  readonly seed: string;
  /** The events recorded so far. */
  readonly events: EventList;
  private readonly run: RunState;
  private readonly faults: InjectedFaults;
  private readonly scripted: ScriptedOperations;
  private readonly waiter: Waiter;
  private readonly defaultChecks: DefaultChecks;
  private readonly assessment: Assessment;
  private readonly failures: Failures;
  private readonly lasting: LastingFaults;
  private readonly replicas: CurrentReplicas;
  private readonly pluginStore: PluginStoreWork | undefined;
  private readonly nodesByName = new Map<string, SimulatedNode>();
  /** Created by the first wait that needs it. */
  private outages: Outages | undefined = undefined;

  /** @internal Use `simulation`. */
  constructor(built: Scenario, options: SimulationOptions) {
    requireKnownOptions('simulation', options, ['seed', 'events', 'strict']);
    const { events, strict } = options;
    if (strict !== undefined && typeof strict !== 'boolean')
      throw new InputError('strict', 'must be true or false');
    const { scenario, seed = '1' } = resolveSeed(requireScenario(built), options.seed);
    this.scenario = scenario;
    this.seed = seed;
    const history = historyFor(events, scenario);
    this.failures = new Failures(strict);
    this.events = eventListOf(history, this.failures.lookAtEvents.bind(this.failures), (kept) =>
      finalSample(this.run.application, kept),
    );
    this.defaultChecks = new DefaultChecks(scenario);
    const evaluator = new RunEvaluator(scenario);
    this.assessment = new Assessment(scenario, evaluator, false);
    const invariants = new Invariants(scenario);
    const sinks = [history, invariants, ...this.defaultChecks.sinks, ...this.assessment.sinks];
    const application = createApplication(scenario, seed, sinks);
    this.pluginStore = application.observer && new PluginStoreWork(scenario);
    if (this.pluginStore) application.subscribe(this.pluginStore);
    this.replicas = new CurrentReplicas(scenario);
    application.subscribe(this.replicas);
    this.lasting = new LastingFaults(application);
    this.run = new RunState(scenario, seed, application, this.events);
    this.faults = new InjectedFaults(this.run);
    this.scripted = new ScriptedOperations(this.run);
    this.waiter = new Waiter(this.run, this, this.unsettled.bind(this));
    const refused = new RefusedSteps(this.run, this.faults);
    const sources = {
      isWaiting: () => this.run.isLooking,
      recorded: () => [...violatedInvariants(invariants, scenario), ...refused.take()],
      checks: () => {
        const results = evaluator.expectedSoFar(application.run(), this.now);
        const untested = uncovered(untestedOf(application), results, scenario, this.now);
        return [...failingChecks(results), ...untested];
      },
    };
    this.failures.attachTo(this, sources);
    this.faults.sites.attachTo(this);
    presentAsHandle(this, ['seed']);
    // Two simulations are equal only if their runs are.
    const get = () => this.toJSON().fingerprint;
    Object.defineProperty(this, 'fingerprint', { get, enumerable: true });
  }

  /** The next tick to run, starting at 0. */
  get now(): number {
    return this.run.now;
  }

  /** Client operations so far, in invocation order. */
  get operations(): readonly ClientOperation[] {
    return operationsOf(this.run.application.run(), this.events);
  }

  /** Fault steps that have had no effect so far or have not finished, with the reasons. */
  get idleSteps(): readonly IdleStep[] {
    this.failures.lookAt(['idleSteps']);
    return this.run.application.idleSteps();
  }

  /**
   * Runs all ticks before `time`, so that the next request takes effect in that tick.
   * @param time a tick, or a time since the start such as `'2s'`; from `now` to the end of the run
   * @throws InputError if the tick is out of range
   */
  runUntil(time: TicksOrDuration): this;
  /**
   * Runs at least one tick, and then until the condition holds. It is evaluated after each tick in
   * which something happened, and at the deadline. It does not hold if it returns an empty collection or a
   * list with an item that is false or missing, or if it looks at something that does not exist yet, such
   * as the view of a node that is down.
   * @throws WaitError if the condition does not hold in time
   */
  runUntil(condition: () => unknown, options?: WaitOptions): this;
  runUntil(goal: TicksOrDuration | (() => unknown), options?: WaitOptions): this {
    if (typeof goal === 'function') {
      const wait = {
        call: 'runUntil',
        condition: () => goal(),
        goal: () => describeCondition(goal),
      };
      return this.wait({ ...wait, isOwn: true }, options);
    }
    if (!['number', 'string'].includes(typeof goal)) {
      const example = '() => node.stored(key)';
      throw new InputError('runUntil', `pass a time, or a function such as ${example}`);
    }
    rejectExtraArgument('runUntil', options, 'only a condition has options');
    const { durationTicks, tickMicros } = this.scenario;
    const tick = ticksOf('runUntil', goal, tickMicros);
    if (!(Number.isInteger(tick) && tick >= this.now && tick <= durationTicks)) {
      const allowed = `an integer from ${this.now} (now) to ${durationTicks} (the end)`;
      const advice = tick < this.now ? '; to run for a time, use runFor' : '';
      throw new InputError('runUntil', `the tick must be ${allowed}, not ${tick}${advice}`);
    }
    this.advanceTo('runUntil', tick);
    this.failures.afterWait();
    return this;
  }

  /**
   * Runs for a number of ticks, or for a time such as `'2s'`.
   * @throws InputError if that would pass the end of the run
   */
  runFor(time: TicksOrDuration): this;
  runFor(time: TicksOrDuration, extra?: unknown): this {
    rejectExtraArgument('runFor', extra, 'it takes only a time');
    const { durationTicks, tickMicros } = this.scenario;
    const ticks = ticksOf('runFor', time, tickMicros);
    if (!(Number.isInteger(ticks) && ticks >= 0))
      throw new InputError('runFor', "pass a number of ticks, or a time such as '2s'");
    if (this.now + ticks <= durationTicks) return this.runUntil(this.now + ticks);
    const [end, now] = [durationTicks, this.now].map((tick) => this.run.formatTime(tick));
    throw new InputError(
      'runFor',
      `the run is at ${now!} and ends at ${end!}; raise its \`duration\``,
    );
  }

  /**
   * Runs until every live node believes that exactly the live nodes are alive, has heard from them since
   * the last fault and uses the same ring, and no operation, ring change, restart or copy between live
   * nodes is pending. It does not wait for a later step, or for periodic work such as anti-entropy.
   * @throws WaitError if that does not happen in time, for example during a partition
   * @throws InputError if a plug-in owns the nodes, because only it knows when they have settled
   */
  settle(options?: WaitOptions): this {
    if (runsOnlyPlugin(this.scenario.cluster) || this.scenario.cluster.nodes === 0) {
      const advice = "use runUntil with a condition, for example on a node's inspect()";
      throw new InputError('settle', `only your code knows when it has settled; ${advice}`);
    }
    const condition = (isLast: boolean) => this.unsettled(isLast).next().done;
    return this.wait({ call: 'settle', condition, goal: () => 'the cluster to settle' }, options);
  }

  /**
   * Runs until an operation has ended, and returns it. If its coordinator goes down first, or is
   * still starting, the outcome is `unknown`.
   * @param operation the result of a call such as `put`, or the `id` of an operation that the scenario lists
   * @throws WaitError if it does not end in time, for example because its coordinator is paused
   */
  result(operation: OperationHandle | string, options?: WaitOptions): ClientOperation {
    const step = this.scripted.stepOf(operation);
    const condition = () => this.scripted.resultOf(step);
    const goal = () => `${describeOperation(step)} to end`;
    if (condition() === undefined) this.wait({ call: 'result', condition, goal }, options);
    return condition()!;
  }

  /**
   * Returns a node by name.
   * @param name `n3`, or the course's forms `3:0` and `3.0.0.0:0`
   * @throws InputError if there is no such node
   */
  node(name: string): SimulatedNode {
    const { run, faults, scripted, nodesByName } = this;
    return nodesByName.getOrInsertComputed(
      name,
      () => new SimulatedNode(run.addressOf(name), run, faults, scripted),
    );
  }

  /**
   * Returns the nodes that should store a key, primary first. It uses the cluster's ring, and not
   * one node's view of it. That is the newest ring that any node has adopted, whose owners may be
   * down. With `ring: auto`, it is the ring of the nodes that are up. A fault that was requested in
   * the current tick does not count yet. If a transparent store has its own `replicasOf`, the node
   * with the most accurate view answers instead, so call `settle` first.
   */
  replicasOf(key: string): NodeName[] {
    const own =
      typeof key === 'string' ? this.run.application.observer?.replicasOf(key) : undefined;
    return own?.map(nodeName) ?? this.replicas.of(key);
  }

  /**
   * Runs any fault step of a scenario file in the current tick.
   *
   * ```ts
   * const cut = sim.inject({ link: { from: 'n3', to: 'n1', cut: true } });
   * ```
   *
   * @throws InputError if the step is invalid, none of its nodes can take it, or the run has ended
   */
  inject(step: InjectedStep): FaultHandle {
    return { id: this.faults.inject('inject', withFileKeys(step)) };
  }

  /**
   * Ends a fault in the current tick: it restores links, starts or resumes nodes, or repairs a disk or
   * the drift of a clock. By default, it ends all injected `partition`, `link`, `slow` and `surge` steps.
   * @param fault the result of `inject` or its shorthands, or the `id` of a step that a `heal` step could name
   * @throws InputError if there is no such fault, or the run has ended
   */
  heal(fault?: FaultHandle | string): void {
    const id = typeof fault === 'string' ? fault : (fault?.id ?? '');
    this.faults.heal(fault === undefined ? undefined : id);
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
    this.shorthand('act', name === undefined ? first : { name, to: first, value });
  }

  /**
   * Crashes nodes in the current tick. They still handle that tick's messages and timers, but not
   * its client operations.
   * @throws InputError if an argument is invalid, the nodes are all down, or the run has ended
   */
  crash(
    target: FaultTarget | Exclude<ActionSpec['crash'], string>,
    options?: CrashOptions,
  ): FaultHandle {
    const names = ['unsynced', 'restartAfter', 'wipe'];
    return this.shorthand('crash', stepValueOf('crash', target, options, names));
  }

  /**
   * Stops nodes gracefully in the current tick. They notify their peers, and are no longer members.
   * @throws InputError if an argument is invalid, none of the nodes is running, or the run has ended
   */
  leave(
    target: FaultTarget | Exclude<ActionSpec['leave'], string>,
    options?: Pick<CrashOptions, 'restartAfter'>,
  ): FaultHandle {
    return this.shorthand('leave', stepValueOf('leave', target, options, ['restartAfter']));
  }

  /**
   * Begins to stop nodes as SIGTERM stops `serve`. They remain members. Needs `preset: production`.
   * @throws InputError if an argument is invalid, the nodes are all down, or the run has ended
   */
  stop(
    target: FaultTarget | Exclude<ActionSpec['stop'], string>,
    options?: Pick<CrashOptions, 'restartAfter'>,
  ): FaultHandle {
    return this.shorthand('stop', stepValueOf('stop', target, options, ['restartAfter']));
  }

  /**
   * Starts nodes that are down, in the current tick. They keep their disks, unless `wipe` is set.
   * @throws InputError if an argument is invalid, the nodes are all running, or the run has ended
   */
  start(
    target: FaultTarget | Exclude<ActionSpec['start'], string>,
    options?: { readonly wipe?: boolean },
  ): void {
    this.shorthand('start', stepValueOf('start', target, options, ['wipe']));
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
    this.faults.restart(stepValueOf('restart', target, options, ['wipe']));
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
    this.shorthand('rollingRestart', options);
  }

  /**
   * Pauses nodes in the current tick. Their messages, timers and operations wait until `resume`, or
   * until the time `for` has passed.
   * @throws InputError if an argument is invalid, the nodes are all down or paused, or the run has ended
   */
  pause(
    target: FaultTarget | Exclude<ActionSpec['pause'], string>,
    options?: { readonly for?: TicksOrDuration },
  ): FaultHandle {
    return this.shorthand('pause', stepValueOf('pause', target, options, ['for']));
  }

  /**
   * Resumes paused nodes in the current tick.
   * @throws InputError if the target is invalid, none of the nodes is paused, or the run has ended
   */
  resume(target: FaultTarget): void;
  resume(target: FaultTarget, extra?: unknown): void {
    rejectExtraArgument('resume', extra, 'put several nodes in a list');
    this.shorthand('resume', target);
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
    return this.shorthand('partition', value);
  }

  record(): RunRecord {
    const record = this.run.application.run();
    return { ...record, plan: deepCopy(record.plan) };
  }

  /** Runs the rest of the scenario, and prints a note if a fault step never began or did not finish. */
  finish(): Run;
  finish(extra?: unknown): Run {
    rejectExtraArgument('finish', extra, 'pass options to simulation()');
    const run = this.finishSilently();
    const { untested, expected, scenario } = run;
    this.failures.afterFinish(run, [
      ...failedChecks(expected),
      ...uncovered(untested, expected, scenario),
    ]);
    return run;
  }

  /** @internal For a search, which reports on the steps of all its runs together. */
  finishSilently(): Run {
    const { scenario, events, faults } = this;
    const { application } = this.run;
    this.advanceTo('finish', scenario.durationTicks);
    const {
      run: record,
      evaluation,
      idleSteps,
      untested,
      ...assessed
    } = this.assessment.finish(application);
    // The plan alone does not show which of its steps form a rolling restart.
    const allSteps = { ...scenario, faults: [...scenario.faults, ...faults.steps.values()] };
    const measures = withKeyValueMeasures(
      assessed.measures,
      { ...record, scenario: allSteps },
      events,
      application.sentByNode(),
    );
    const { expected = [], grade } = evaluation;
    const verdicts = this.defaultChecks.finish(record);
    const run = new Run(record, events, verdicts, expected, grade, measures, idleSteps, untested);
    faults.sites.attachTo(run);
    this.failures.attachTo(run);
    return run;
  }

  /** @internal The steps and operations that the test has requested since the last tick ran. */
  pendingCalls(): PendingCalls {
    const { now } = this;
    return {
      steps: this.faults.stepsBetween(now, now + 1),
      operations: this.scripted.requestedAt(now),
    };
  }

  /** Returns the short form in which the simulation is printed. */
  toJSON(): { scenario: string; seed: string; now: number; fingerprint: string } {
    const fingerprint = this.run.application.kernel.log.fingerprint.toString();
    return { scenario: this.scenario.name, seed: this.seed, now: this.now, fingerprint };
  }

  private shorthand(kind: keyof ActionSpec, value: unknown): FaultHandle {
    return { id: this.faults.inject(kind, { [kind]: value ?? null }) };
  }

  private unsettled(isLast = true): Generator<string> {
    this.outages ??= new Outages(this.run.application, this.lasting);
    return unsettled(this.run.application, this.scripted, this.outages, this.pluginStore, isLast);
  }

  private wait(wait: Wait, options: WaitOptions | undefined): this {
    const error = this.waiter.until(wait, options);
    this.printWarnings();
    // A failure may be the reason why the wait gave up.
    this.failures.afterWait();
    if (error !== undefined) throw error;
    return this;
  }

  private advanceTo(call: string, tick: number): void {
    this.run.requireNotLooking(call);
    this.run.application.advanceTo(tick);
    this.run.now = tick;
    this.printWarnings();
  }

  private printWarnings(): void {
    for (const warning of this.run.application.takeWarnings()) warnOnce(this.scenario, warning);
  }
}
