/**
 * Checks that a custom store's coordinator answers every operation. A client's own timeout hides a
 * missing answer, which looks like a lost message.
 */

import { quoteValue } from '../../../common/quote-value';
import { formatDuration, formatTime } from '../../../common/time-format';
import { requestKey, type RequestKey } from '../../../history/request-key';
import type { RunRecord } from '../../../history/run';
import {
  pass,
  type PendingProblem,
  type RawVerdict,
  reportPendingProblems,
} from '../../../history/verdict';
import { type Address, isClient, nodeName } from '../../../host/base/address';
import type { EventSink, EventView, ViewFor } from '../../../host/base/events';
import type { Scenario } from '../../../scenario/model/scenario';
import { RunningTime } from '../../state/running-time';
import { Tally } from '../violations';

const CHECK = 'coordinatorsAnswer';
/** Leaves room for retries, and for operations of several rounds. */
const TIMEOUTS_MAX = 10;
const ANSWERED_MAX = 10_000;

interface Wait {
  readonly node: Address;
  readonly operation: string;
  readonly key: string;
  readonly event: number;
  readonly since: number;
  /** When the node answered or went down. */
  readonly until?: number;
}

/** A store may answer only one of the attempts that reach the same boot. */
interface Boot {
  /** The latest attempt of each request. */
  readonly waits: Map<RequestKey, Wait>;
  readonly answered: Set<RequestKey>;
}

export function answerTicksOf({ cluster }: Scenario): number {
  return TIMEOUTS_MAX * cluster.store!.operationTimeoutTicks;
}

export class CoordinatorsAnswer implements EventSink {
  private readonly running = new RunningTime();
  readonly kinds = [...this.running.kinds, 'invoked', 'completed'] as const;
  private readonly timeoutTicks: number;
  private readonly boots = new Map<Address, Boot>();
  /** The waits that have ended, and were too long unless the node did not run for all that time. */
  private readonly long: Wait[] = [];
  private answers = 0;

  constructor(
    private readonly scenario: Scenario,
    private readonly withinTicks = answerTicksOf(scenario),
  ) {
    this.timeoutTicks = scenario.cluster.store!.operationTimeoutTicks;
  }

  on(event: ViewFor<CoordinatorsAnswer>): void {
    const { kind, node, time } = event;
    if (isClient(node)) return;
    if (kind === 'invoked' || kind === 'completed') {
      this.onOperation(event);
      return;
    }
    this.running.on(event);
    if (kind !== 'crashed' && kind !== 'stopped') return;
    for (const wait of this.boots.get(node)?.waits.values() ?? []) this.end(wait, time);
    this.boots.delete(node);
  }

  /** A search learns where its schedule ends only during the run, so the waits are judged here. */
  verdict({ scenario: { schedule } }: RunRecord, now: number): RawVerdict {
    const { timeoutTicks, withinTicks } = this;
    const open = this.boots.values().flatMap(({ waits }) => waits.values());
    // Any run ends with some operations in progress.
    const overdue = open.filter(
      ({ since }) => now - 1 - since >= Math.min(timeoutTicks + 1, withinTicks),
    );
    const problems = [...this.long, ...overdue]
      .sort((a, b) => a.event - b.event)
      .flatMap((wait): PendingProblem[] => {
        const { node, since, until } = wait;
        const tick = this.running.after(node, since, withinTicks, schedule);
        // An answer in the tick of the deadline is in time.
        if (until !== undefined && until <= tick) return [];
        return [{ ...this.describe(wait, Math.min(tick, now - 1)), decidedAt: tick + 1 }];
      });
    const tally = new Tally();
    tally.examined = this.answers;
    const verdict =
      problems.length === 0
        ? pass(CHECK, `every coordinator answered in time (${this.answers} checked)`)
        : reportPendingProblems(CHECK, now, problems);
    return tally.conclude(verdict, 'answers to check');
  }

  private onOperation({ kind, id, node, time, data }: EventView<'invoked' | 'completed'>): void {
    const { waits, answered } = this.boots.getOrInsertComputed(node, () => ({
      waits: new Map(),
      answered: new Set(),
    }));
    const request = requestKey(data);
    const earlier = waits.get(request);
    if (earlier !== undefined) this.end(earlier, time);
    if (kind === 'invoked') {
      const { operation, key } = data;
      if (!answered.has(request))
        waits.set(request, { node, operation, key, event: id, since: time });
      return;
    }
    this.answers++;
    waits.delete(request);
    if (answered.add(request).size > ANSWERED_MAX) answered.delete(answered.values().next().value!);
  }

  private end(wait: Wait, until: number): void {
    if (until - wait.since > this.withinTicks) this.long.push({ ...wait, until });
  }

  private describe({ node, operation, key, event, since }: Wait, tick: number) {
    const { tickMicros } = this.scenario;
    const what = `the ${operation} of ${quoteValue(key)} that it received at ${formatTime(since, tickMicros)}`;
    const times = `${formatDuration(tick - since, tickMicros)} (\`timeoutTicks\` is ${formatDuration(this.timeoutTicks, tickMicros)})`;
    const description = `${nodeName(node)} left ${what} unanswered for ${times}`;
    return { code: 'unanswered', key, description, event, tick };
  }
}
