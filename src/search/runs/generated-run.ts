/**
 * Runs one seed of a search with generated faults. The generated scenario is long enough for
 * worst-case convergence, but most clusters converge much sooner. The run therefore polls its
 * checks once the clients have stopped, and ends as soon as the result is known.
 */

import { settleTicksOf } from '../../analysis/measures/settle-time';
import { ClusterHealth } from '../../analysis/state/cluster-health';
import type { Application } from '../../application/application';
import { type RunEvaluation, RunEvaluator, type UnmetExpectation } from '../../run/run-evaluator';
import { isBurstRequest } from '../../application/workload/burst-runner';
import { clientAddress } from '../../host/base/address';
import type { EventSink, EventView } from '../../host/base/events';
import { CALL_TIMEOUT_TICKS } from '../../node/client/cluster-client';
import type { FaultStep } from '../../scenario/model/fault-plan';
import { isConvergenceCheck, readsData, traitsOfCheck } from '../../scenario/model/check-traits';
import { type Scenario, startingNodes, withoutSkipped } from '../../scenario/model/scenario';
import { hasPlugins, isAudited } from '../../scenario/model/under-test';
import type { OperationStep } from '../../scenario/sections/workload';
import { type Coverage, EventCoverage } from '../coverage/coverage';
import {
  generate,
  type GeneratedScenario,
  type GenerateOptions,
} from '../generate/generate-scenario';
import { EarlyEnd } from './early-end';
import { Outages } from '../generate/programs/outages';
import { Strangers } from '../plan/strangers';
import { endingAt } from '../plan/times';
import { isDropped, requiredOf, type Requirements } from '../../run/result-rules';
import {
  actionsOf,
  eventualPropertiesOfStore,
  eventualTimesOf,
  serves,
} from '../../scenario/model/cluster-plugins';
import { isPreload } from '../../hash-table/messages/request-numbers';
import { advanceTo, type Task } from '../../run/task';

/**
 * Number of re-replication retry intervals to wait, in addition to the tombstone grace period, for
 * tombstones to be purged.
 */
const RETRIES = 10;
/** Long enough for an audit of the records, and for `goesQuiet` to reach a verdict. */
const AUDITED_POLL_TICKS = 2_100;
/** Maximum number of keys that are read at the end of a run. */
const FINAL_READS_MAX = 1000;
/** The number of keys that get final requests in an episode run, which has hundreds. */
const EPISODE_PROBES = 10;
/** The time over which the final requests of a client are spread. */
const PROBE_TICKS = 100;
/** How often, within their time limit, a run checks whether its final requests have ended. */
const RESPONSE_POLLS = 50;

/** A part of a run. It returns the tick at which it ended. */
type Phase = Task<number>;

export type SearchEvaluation = Pick<RunEvaluation, 'unmet' | 'expected'>;

export class GeneratedRun {
  /**
   * The scenario that reproduces this run. As the run proceeds, it gains the deferred faults and
   * the final reads, and is shortened to the tick at which the run ended.
   */
  scenario: Scenario;
  /** The added checks that the finished run could not decide, or need not pass. */
  dropped: readonly string[] = [];
  /** The event listeners to attach to the simulation. */
  readonly sinks: readonly EventSink[];
  private readonly kinds: GeneratedScenario['kinds'];
  private readonly programs: GeneratedScenario['programs'];
  private readonly outages = new Outages();
  private readonly deferred: GeneratedScenario['deferred'];
  private readonly evaluator: RunEvaluator;
  private readonly events: EventCoverage;
  private readonly workTicks: number;
  private readonly shape: GeneratedScenario['shape'];
  /** Undefined unless the run checks availability. */
  private readonly health: ClusterHealth | undefined;
  private readonly strangers: Strangers | undefined;
  private readonly keys = new Set<string>();
  /** The number of scripted operations and burst requests that have ended. */
  private responses = 0;
  /** When the final scan begins, until it ends. Late responses of other bursts must not replace it. */
  private finalScanAt = Infinity;

  /** @param written the scenario without generated faults */
  constructor(
    private readonly written: Scenario,
    seed: string,
    private readonly options?: GenerateOptions,
    private readonly requires?: Requirements,
    generated = generate(written, seed, options),
  ) {
    ({
      scenario: this.scenario,
      kinds: this.kinds,
      programs: this.programs,
      deferred: this.deferred,
      shape: this.shape,
      workTicks: this.workTicks = written.durationTicks,
    } = generated);
    if (options?.checks === undefined)
      this.scenario = { ...this.scenario, expect: withoutSkipped(this.scenario.expect, written) };
    this.evaluator = new RunEvaluator(this.scenario);
    this.events = new EventCoverage(written);
    const on = ({ data }: EventView<'invoked'>) => {
      if (this.keys.size < FINAL_READS_MAX && !isPreload(data)) this.keys.add(data.key);
    };
    const isAvailable = this.scenario.expect.some(({ check }) => check === 'healthyQuorumServes');
    this.health = isAvailable ? new ClusterHealth(this.scenario) : undefined;
    this.strangers = Strangers.of(this.scenario);
    this.sinks = [
      ...this.evaluator.sinks,
      ...(this.health === undefined ? [] : [this.health]),
      ...(this.strangers === undefined ? [] : [this.strangers]),
      ...(this.programs === undefined ? [] : [this.outages]),
      this.events,
      { kinds: ['invoked'], on },
      { kinds: ['completed', 'answered', 'scanned'], on: this.onResponse.bind(this) },
    ];
  }

  /** Advances the simulation, adds to it what the run needs, and returns its evaluation. */
  *direct(application: Application): Task<SearchEvaluation> {
    const early = new EarlyEnd(application, (tick) => this.isUnsafe(application, tick));
    yield* this.addDeferredFaults(application, early);
    const { durationTicks, cluster } = this.scenario;
    const phases = this.options?.isFixed
      ? []
      : [this.readAllKeys.bind(this), this.probe.bind(this)];
    const restartsAt = lastRestartOf(this.scenario);
    let wasSettled = false;
    // Eventual properties are only sampled until the last operation or action has settled.
    const quietTicks =
      eventualPropertiesOfStore(cluster).length + actionsOf(cluster).length > 0
        ? eventualTimesOf(this.scenario).settleTicks
        : 0;
    let tick = this.workTicks + quietTicks + this.pollTicks(0);
    while (tick < durationTicks) {
      yield* early.advanceTo(tick);
      if (early.tick <= tick) break;
      const run = application.run();
      // While all nodes are down, no check has anything to wait for.
      const isSettled = tick > restartsAt && this.evaluator.isSettled(run, tick);
      if (
        !isSettled &&
        hasViolation(requiredOf(this.evaluator.finish(run, tick).unmet, this.requires))
      )
        break;
      const isQuiescent: boolean = isSettled && wasSettled;
      wasSettled = isSettled;
      if (!isQuiescent) tick += this.pollTicks(tick - this.workTicks);
      else if (phases.length === 0 || this.keys.size === 0) break;
      else for (const phase of phases.splice(0)) tick = yield* phase(application, tick);
    }
    yield* early.advanceTo(Math.min(tick, durationTicks));
    const end = Math.min(tick, durationTicks, early.tick);
    return this.finish(this.evaluator.finish(application.run(), end), end);
  }

  coverage(application: Application): Coverage {
    const idle = new Set(application.idleSteps().map(({ id }) => id));
    const runsOf = (ids: readonly string[]) => Number(ids.some((id) => !idle.has(id)));
    const faults = [...this.kinds].map(([kind, ids]) => ({ kind, runs: runsOf(ids) }));
    const { counts, plan } = application.run();
    const ofPrograms = this.programs && {
      calls: [...this.programs.cases].map(([{ title, line }, { seed, ids }]) => ({
        kind: title,
        line,
        seed,
        runs: runsOf(ids),
      })),
      outageTicks: this.outages.longestTicks(plan.faults),
      skipsClock: this.programs.skipsClock,
    };
    const { faultsSkipped } = counts;
    const skipped = Object.keys(faultsSkipped ?? {}).map((kind) => ({ kind, runs: 1 }));
    return {
      faults,
      events: this.events.counts(),
      ...ofPrograms,
      ...(faultsSkipped && { skipped }),
    };
  }

  /**
   * Returns the time until the next poll. It lets the tombstones be purged, unless that takes too
   * long. Without purges to wait for, an audited node reports a stopped mechanism almost at once.
   * A mechanism that runs but neglects a peer shows only in the runs that shorten its interval.
   * @param idleTicks how long ago the clients stopped
   */
  private pollTicks(idleTicks: number): number {
    const { scenario } = this;
    const { graceTicks = 0, offerRetryTicks = Infinity } = scenario.cluster.store ?? {};
    const purgeTicks = graceTicks + RETRIES * offerRetryTicks;
    const longestTicks = Math.ceil(settleTicksOf(scenario) / 4);
    if (purgeTicks <= longestTicks) return purgeTicks;
    // A user's assertion may depend on something slow, such as the removal of a node.
    if (this.options?.isFixed === true || !isAudited(scenario)) return longestTicks;
    return Math.min(longestTicks, Math.max(AUDITED_POLL_TICKS, Math.ceil(idleTicks / 8)));
  }

  /** Whether a plug-in has violated a check that holds at all times. */
  private isUnsafe(application: Application, tick: number): boolean {
    if (!hasPlugins(this.scenario.cluster)) return false;
    const { unmet } = this.evaluator.finish(application.run(), tick);
    const isSafety = ({ name }: UnmetExpectation) => traitsOfCheck(name)?.property === 'safety';
    return hasViolation(requiredOf(unmet, this.requires).filter(isSafety));
  }

  private *addDeferredFaults(application: Application, early: EarlyEnd): Task<void> {
    for (const { at, steps } of this.deferred) {
      yield* early.advanceTo(at);
      if (early.tick <= at) return;
      const added = steps({
        messages: application.sentByKind().flatMap(({ kind, sent }) => (sent > 0 ? kind : [])),
        events: this.events.counts().flatMap(({ kind, runs }) => (runs > 0 ? kind : [])),
      });
      this.addFaults(application, added);
    }
  }

  private addFaults(application: Application, steps: readonly FaultStep[]): void {
    for (const step of steps) application.addFault(step, 'plan');
    this.scenario = { ...this.scenario, faults: [...this.scenario.faults, ...steps] };
  }

  /**
   * Reads every key that the run used. The reads wait until the cluster is quiescent, because read
   * repair could otherwise hide replicas that never converge.
   */
  private *readAllKeys(application: Application, at: number): Phase {
    const { workload, cluster } = this.scenario;
    if ('course' in workload || !serves(cluster, 'read')) return at;
    const isHealthy = this.health?.healthyDespite(this.health.lasting(application.run()));
    const coordinator =
      this.shape === 'liveness' ? startingNodes(cluster).find(isHealthy!) : undefined;
    const reads = [...this.keys].map((key, i): OperationStep => {
      return {
        id: `final read ${workload.operations.length + i + 1}`,
        at,
        operation: 'read',
        key,
        value: '',
        ...(coordinator === undefined ? {} : { coordinator }),
      };
    });
    for (const read of reads) application.addOperation(read);
    const operations = [...workload.operations, ...reads];
    this.scenario = { ...this.scenario, workload: { ...workload, operations } };
    return yield* this.awaitResponses(
      application,
      reads.length,
      at,
      2 * cluster.store!.operationTimeoutTicks + 1,
    );
  }

  /**
   * Makes the first client read, write and scan every key, once the faults that have ended no longer
   * excuse any error.
   */
  private *probe(application: Application, now: number): Phase {
    const { health, scenario } = this;
    const { workload, faults, durationTicks } = scenario;
    if (health === undefined || 'course' in workload || workload.clients === undefined) return now;
    const client = clientAddress(1);
    const at = health.recoveredAt(application.run(), now, client);
    if (at >= durationTicks) return now;
    const scan = (workload.clients.libraryCount ?? 0) > 0;
    const keys = [...this.keys].slice(0, this.shape === 'episodes' ? EPISODE_PROBES : Infinity);
    const step: FaultStep = {
      id: `final requests ${faults.length + 1}`,
      at,
      burst: [client],
      keys,
      operations: ['read', 'put'],
      overTicks: PROBE_TICKS,
      scan,
    };
    this.addFaults(application, [step]);
    if (scan) this.finalScanAt = at;
    return yield* this.awaitResponses(
      application,
      2 * keys.length + Number(scan),
      at,
      PROBE_TICKS + CALL_TIMEOUT_TICKS + 1,
    );
  }

  /** Runs until a number of final requests have ended, or for at most `limitTicks`. */
  private *awaitResponses(
    application: Application,
    count: number,
    from: number,
    limitTicks: number,
  ): Phase {
    const awaited = this.responses + count;
    const end = Math.min(from + limitTicks, this.scenario.durationTicks);
    let tick = from;
    while (tick < end && (this.responses < awaited || this.finalScanAt < Infinity)) {
      tick = Math.min(end, tick + Math.ceil(limitTicks / RESPONSE_POLLS));
      yield* advanceTo(application, tick);
    }
    return tick;
  }

  private onResponse({ kind, time, data }: EventView<'completed' | 'answered' | 'scanned'>): void {
    if (kind === 'scanned' && time - data.ticks >= this.finalScanAt) this.finalScanAt = Infinity;
    if (
      kind === 'scanned' ||
      (kind === 'completed' ? data.client === 0 && !isPreload(data) : isBurstRequest(data.request))
    )
      this.responses++;
  }

  private finish({ unmet, expected = [] }: RunEvaluation, end: number): SearchEvaluation {
    const listed = this.options?.checks ?? this.written.expect;
    // Nodes that never meet do not converge and, if their ring follows their views, share no quorums.
    const followsViews = this.scenario.cluster.ring.policy === 'auto';
    const isUnpromised = ({ name }: UnmetExpectation) =>
      (isConvergenceCheck(name) || (followsViews && readsData(name))) &&
      !listed.some(({ check }) => check === name) &&
      this.strangers?.exist === true;
    const dropped = unmet
      .filter((each) => isDropped(each, listed) || isUnpromised(each))
      .map(({ name }) => name);
    this.dropped = dropped;
    const expect = this.scenario.expect.filter(({ check }) => !dropped.includes(check));
    this.scenario = endingAt({ ...this.scenario, expect }, end);
    return {
      unmet: unmet.filter(({ name }) => !dropped.includes(name)),
      expected: expected.filter(({ verdict }) => !dropped.includes(verdict.check)),
    };
  }
}

/** Whether a check has failed that no amount of recovery can make pass. */
function hasViolation(unmet: readonly UnmetExpectation[]): boolean {
  const isFinal = (name: string) => name === 'goesQuiet' || !isConvergenceCheck(name);
  return unmet.some(({ name, isUndecided }) => !isUndecided && isFinal(name));
}

/** Returns the last tick of the run at which a timed crash restarts its nodes, or 0. */
function lastRestartOf({ faults, durationTicks }: Scenario): number {
  return faults.reduce((last, step) => {
    if (!('crash' in step && 'at' in step) || step.restartAfter === undefined) return last;
    const tick = step.at + step.restartAfter;
    return tick < durationTicks ? Math.max(last, tick) : last;
  }, 0);
}
