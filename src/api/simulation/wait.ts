/** Advances a run until a condition holds, and explains a wait that fails. */

import { describeFault } from '../../explain/format/describe-fault';
import { faultTimeline } from '../../analysis/state/fault-timeline';
import { nodesIn } from '../../analysis/state/fault-steps';
import { wrapLine } from '../../analysis/wrap-line';
import { InputError } from '../../common/input-error';
import { requireKnownOptions } from '../../common/options';
import { formatDuration } from '../../common/time-format';
import { nodeName } from '../../host/base/address';
import type { ResolvedFault } from '../../scenario/model/fault-plan';
import { hasEffect, targetOf } from '../../scenario/model/fault-traits';
import { ticksOf, type TicksOrDuration } from '../../scenario/values/ticks';
import { type ViewedRun, viewLines } from '../view-run';
import { CallSites } from './call-sites';
import { describeFalse, findMistake, holds } from './conditions';
import { NotYetError } from './not-yet-error';
import type { RunState } from './run-state';

/** Options of the methods that wait. */
export interface WaitOptions {
  /** The longest wait, in ticks or as a time such as `'30s'`. By default, it lasts until the run ends. */
  readonly within?: TicksOrDuration;
}

/** A condition did not hold in time. The simulation stays at the tick at which the wait gave up. */
export class WaitError extends Error {
  override readonly name = 'WaitError';
}

export interface Wait {
  readonly call: string;
  /** Returns a truthy value once the wait is over. `isLast` is true at the deadline. */
  readonly condition: (isLast: boolean) => unknown;
  /** Completes the phrase "waited for". */
  readonly goal: () => string;
  /** Whether the test wrote the condition, so that its last result means something to the reader. */
  readonly isOwn?: boolean;
}

const LISTED_MAX = 4;

export class Waiter {
  /** @param unsettled lists what the cluster has yet to do */
  constructor(
    private readonly run: RunState,
    private readonly observed: ViewedRun,
    private readonly unsettled: () => Iterable<string>,
  ) {}

  /**
   * Runs at least one tick, so that the calls of the current one take effect. Returns an error if it
   * gives up.
   */
  until(wait: Wait, options: WaitOptions = {}): WaitError | undefined {
    const { run } = this;
    const { application, now: from } = run;
    const { log } = application.kernel;
    const limit = this.limitOf(wait.call, options);
    let last: { value: unknown } | { error: Error } | undefined;
    while (run.now < limit) {
      const events = log.count;
      run.now = application.advanceOneTick(last === undefined ? from + 1 : limit);
      // A condition may also depend on the time.
      if (last !== undefined && log.count === events && run.now < limit) continue;
      last = this.evaluate(wait, run.now === limit);
      if ('value' in last && holds(last.value)) return undefined;
    }
    const result =
      'value' in last! ? `returned ${describeFalse(last.value)}` : `threw ${String(last!.error)}`;
    return new WaitError(this.describeFailure(wait, from, result).join('\n'));
  }

  private limitOf(call: string, options: WaitOptions): number {
    const { scenario, now } = this.run;
    this.run.requireRunning(call);
    requireKnownOptions(call, options, ['within']);
    const within = ticksOf('within', options.within, scenario.tickMicros);
    if (within !== undefined && !(Number.isSafeInteger(within) && within >= 1))
      throw new InputError('within', `must be at least one whole tick, not ${String(within)}`);
    return Math.min(now + (within ?? Infinity), scenario.durationTicks);
  }

  private evaluate(
    { call, condition }: Wait,
    isLast: boolean,
  ): { value: unknown } | { error: Error } {
    let value: unknown;
    this.run.isLooking = true;
    try {
      value = condition(isLast);
    } catch (error) {
      // A TypeError comes from a field of a member or record that does not exist yet.
      if (error instanceof NotYetError || (error as Error | undefined)?.name === 'TypeError')
        return { error: error as Error };
      throw error;
    } finally {
      this.run.isLooking = false;
    }
    const mistake = findMistake(value);
    if (mistake !== undefined) throw new InputError(call, `the condition ${mistake}`);
    return { value };
  }

  private describeFailure(wait: Wait, from: number, result: string): string[] {
    const { run } = this;
    const { name, durationTicks, tickMicros } = run.scenario;
    const waited = formatDuration(run.now - from, tickMicros);
    const end = run.now === durationTicks ? ', when the run reached its `duration`' : '';
    const lines = [
      `${wait.call} gave up after ${waited}, at ${run.formatTime(run.now)}${end}`,
      '',
      `Waited for: ${wait.goal()}`,
      ...(wait.isOwn === true ? [`Last result: it ${result}`] : []),
      ...listLines('Still unsettled', this.unsettled(), 'nothing'),
      ...listLines('Faults in effect', this.faultsInEffect(), 'none'),
      `Run: ${name}, seed ${run.seed}`,
    ];
    return [...lines.flatMap(wrapLine), '', ...viewLines(this.observed)];
  }

  private *faultsInEffect(): Generator<string> {
    const { application, scenario } = this.run;
    const { kernel, faults } = application;
    const since = (step: ResolvedFault) => {
      const site = CallSites.of(this.observed)?.find(step.id) ?? `step ${JSON.stringify(step.id)}`;
      return `since ${this.run.formatTime(step.at)} (${site})`;
    };
    for (let node = 1; node <= scenario.cluster.nodes; node++) {
      const effect = !kernel.isUp(node) ? 'down' : kernel.isPaused(node) ? 'pause' : undefined;
      const step =
        effect &&
        faults.resolved.findLast(
          (each) => hasEffect(each, effect) && nodesIn(targetOf(each)).includes(node),
        );
      if (step)
        yield `${nodeName(node)} is ${effect === 'down' ? 'down' : 'paused'}, ${since(step)}`;
    }
    for (const { step, endedBy } of faultTimeline(faults.resolved))
      if (endedBy === undefined)
        yield `${describeFault(step, scenario.tickMicros)}, ${since(step)}`;
  }
}

function listLines(title: string, items: Iterable<string>, ifEmpty: string): string[] {
  const all = [...new Set(items)];
  if (all.length === 0) return [`${title}: ${ifEmpty}`];
  const more = all.length > LISTED_MAX ? [`and ${all.length - LISTED_MAX} more`] : [];
  return [`${title}:`, ...[...all.slice(0, LISTED_MAX), ...more].map((item) => `  ${item}`)];
}
