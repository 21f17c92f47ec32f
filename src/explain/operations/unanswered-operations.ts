/** Counts the operations that were not answered, by cause and by the time at which they began. */

import { pluralize } from '../../common/pluralize';
import type { Reason } from '../../hash-table/messages/store-messages';
import type { RequestKey } from '../../history/request-key';
import { type Address, nodeName } from '../../host/base/address';
import { type EventSink, type EventView, hasKind } from '../../host/base/events';
import type { CheckOptions } from '../../scenario/generated/validators';
import type { Scenario } from '../../scenario/model/scenario';
import { AvailabilityCheck } from '../../analysis/checks/store/availability';
import { overdueAtEndOf } from '../../analysis/measures/overdue';
import { joinWithAnd } from '../../common/join-with-and';
import type { PassResult } from '../../run/task';
import { durationOf, timedPlanOf, timeOf } from '../format/times';
import type { Section } from '../model/types';
import { Blockers } from './blockers';
import { type Cause, causeOf, type Unanswered } from './unanswered-causes';

/** Maximum number of hosts that a list names. */
const NAMED_MAX = 6;
const PERIODS_MAX = 12;
/** Maximum number of causes in the table, which must fit in 80 columns. */
const COLUMNS_MAX = 4;

interface Tally {
  readonly name: string;
  /** The cause with the longest delay, or else the first one. */
  worst: Cause;
  readonly nodes: Set<Address>;
  readonly sources: Set<string>;
  /** ID of the event that ended the first such operation, or that began it if it never ended. */
  readonly event: number;
  /** ID of the event that ended the last such operation. */
  lastEnd?: number;
  /** When each operation began. */
  readonly starts: number[];
}

interface Failure extends Unanswered {
  readonly start: number;
  /** The event that ended the operation, or that began it if it never ended. */
  readonly event: Pick<EventView, 'id' | 'node'>;
  /** If it never ended, the ID of the run's last event, or of the one in which its host went down. */
  readonly waitedUntil: number | undefined;
}

export class UnansweredOperations implements EventSink {
  readonly kinds: EventSink['kinds'];
  readonly needsTransits = true;
  private readonly check: AvailabilityCheck;
  private readonly blockers: Blockers;
  private readonly failures: Failure[] = [];
  private readonly tallies = new Map<string, Tally>();
  private readonly byHost = new Map<Address, number>();
  /** When each answered operation began. */
  private readonly answered: number[] = [];
  /** The IDs of the scripted operations that no node began. They have no events. */
  private unreceived: string[] = [];

  constructor(
    private readonly scenario: Scenario,
    private readonly options: CheckOptions['availability'],
  ) {
    this.blockers = new Blockers(scenario);
    this.check = new AvailabilityCheck(options, undefined, (id, event, isAnswered) => {
      this.onEnd(id, event, isAnswered);
    });
    this.kinds = [...new Set([...this.blockers.kinds, ...this.check.kinds])];
  }

  /**
   * ID of the event that stands for the first operation of the largest cause. For an overload it is
   * the last one, because the first shows only the trigger, and not what kept the nodes busy.
   */
  get example(): number | undefined {
    const [largest] = this.ranked();
    return largest?.name === 'overload' ? (largest.lastEnd ?? largest.event) : largest?.event;
  }

  /** If the example never ended, the ID of the event until which it waited. */
  get exampleWaitedUntil(): number | undefined {
    const { example } = this;
    return this.failures.find(({ event }) => event.id === example)?.waitedUntil;
  }

  on(event: EventView): void {
    this.blockers.on(event);
    if (hasKind(event, this.check.kinds)) this.check.on(event);
  }

  /** Adds the operations that are overdue. Call it once, after the last event. */
  finish(run: PassResult): void {
    const isOverdue = overdueAtEndOf(run);
    this.unreceived = this.check.unreceived(run.plan.operations, isOverdue).map(({ id }) => id);
    for (const [id] of this.check.overdue(isOverdue)) this.fail(id, '', run.counts.events);
    const plan = { ...timedPlanOf(run), innocent: run.innocent };
    for (const failure of this.failures) this.count(failure, causeOf(failure, this.scenario, plan));
  }

  sections(): Section[] {
    const { unreceived } = this;
    if (unreceived.length === 0) return this.sectionsByCause();
    const title = `${pluralize(unreceived.length, 'scripted operation')} found no running coordinator`;
    return [
      { role: 'cause', title, lines: [abridge(unreceived, 'others')] },
      ...this.sectionsByCause(),
    ];
  }

  private ranked(): Tally[] {
    const isInnocent = ({ worst }: Tally) => Number(worst.isInnocent === true);
    return [...this.tallies.values()].sort(
      (a, b) => isInnocent(a) - isInnocent(b) || b.starts.length - a.starts.length,
    );
  }

  private sectionsByCause(): Section[] {
    const tallies = this.ranked();
    const count = tallies.reduce((sum, { starts }) => sum + starts.length, 0);
    if (count === 0) return [];
    const hosts = [...this.byHost].sort(([, a], [, b]) => b - a);
    const where = abridge(
      hosts.map(([host, each]) => `${each} at ${nodeName(host)}`),
      'the rest at other hosts',
    );
    const { firstTick, lastTick } = this.options;
    const [from, to] = [firstTick ?? 0, lastTick ?? 0].map((tick) => timeOf(tick, this.scenario));
    const period = lastTick === undefined ? `at ${from!} or later` : `between ${from!} and ${to!}`;
    const scope = (firstTick ?? lastTick) === undefined ? '' : ` that began ${period}`;
    const title = `${pluralize(count, 'operation')}${scope} ${count === 1 ? 'was' : 'were'} not answered (${where})`;
    const lineOf = ({ name, worst: { text }, nodes, sources, event, starts }: Tally) => {
      const names = [...nodes].sort((a, b) => a - b).map(nodeName);
      const lists = [names, [...sources]].filter(({ length }) => length > 0);
      const which =
        lists.length === 0 ? '' : ` (${lists.map((each) => abridge(each, 'others')).join('; ')})`;
      const [from, to] = rangeOf(starts).map((tick) => timeOf(tick, this.scenario));
      const when = from === to ? `at ${from!}` : `from ${from!} to ${to!}`;
      return {
        before: `${name}: ${starts.length}, ${when}: ${text}${which}. The first: `,
        event,
        after: '',
      };
    };
    const innocent = tallies.filter(({ worst }) => worst.isInnocent);
    const needed = tallies.filter((tally) => !innocent.includes(tally));
    const besides = needed.length === 0 ? title : 'Of those, the ones that other faults decided';
    return [
      { role: 'cause', title, lines: needed.map(lineOf) },
      { title: besides, lines: innocent.map(lineOf) },
      this.timeline(needed, innocent),
    ];
  }

  private onEnd(id: RequestKey, event: EventView, isAnswered: boolean): void {
    const { operations } = this.blockers;
    if (isAnswered) this.answered.push(operations.open.get(id)!.start);
    else if (!hasKind(event, ['answered', 'completed'])) this.fail(id, '', event.id);
    else this.fail(id, event.data.reason, { id: event.id, node: event.node });
    operations.close(id, isAnswered);
  }

  /** @param end the event that ended the operation, or else `waitedUntil` */
  private fail(id: RequestKey, reason: Reason, end: Failure['event'] | number): void {
    const operation = this.blockers.operations.open.get(id)!;
    const { start, quorum, coordinator, refusals, origin } = operation;
    this.failures.push({
      start,
      quorum,
      coordinator,
      refusals,
      reason,
      blockage: this.blockers.of(operation),
      ...(typeof end === 'number'
        ? { event: { id: operation.event, node: origin }, waitedUntil: end }
        : { event: end, waitedUntil: undefined }),
    });
  }

  private count({ start, event, waitedUntil }: Failure, cause: Cause): void {
    const { name, nodes, sources, ticks = 0, isInnocent = false } = cause;
    const key = `${name} ${isInnocent}`;
    const tally: Tally = this.tallies.get(key) ?? {
      name,
      worst: cause,
      nodes: new Set(),
      sources: new Set(),
      event: event.id,
      starts: [],
    };
    this.tallies.set(key, tally);
    if (ticks > (tally.worst.ticks ?? 0)) tally.worst = cause;
    if (waitedUntil === undefined) tally.lastEnd = event.id;
    tally.starts.push(start);
    for (const node of nodes) tally.nodes.add(node);
    for (const source of sources) tally.sources.add(source);
    this.byHost.set(event.node, (this.byHost.get(event.node) ?? 0) + 1);
  }

  /** Returns a table with a row for each period in which an operation began. */
  private timeline(tallies: readonly Tally[], innocent: readonly Tally[]): Section {
    const shown = tallies.slice(0, COLUMNS_MAX);
    const others = [...tallies.slice(COLUMNS_MAX), ...innocent];
    const columns = [{ name: 'answered', starts: this.answered }, ...shown];
    if (others.length > 0)
      columns.push({ name: 'other', starts: others.flatMap(({ starts }) => starts) });
    const [first, last] = rangeOf(columns.flatMap(({ starts }) => starts));
    const period = roundUp((last - first + 1) / (PERIODS_MAX - 1));
    const rows = [['from', ...columns.map(({ name }) => name)]];
    for (let from = first - (first % period); from <= last; from += period) {
      const isInPeriod = (start: number) => start >= from && start < from + period;
      const counts = columns.map(({ starts }) => starts.filter(isInPeriod).length);
      if (counts.some(Boolean)) rows.push([timeOf(from, this.scenario), ...counts.map(String)]);
    }
    const widths = rows[0]!.map((_, i) => Math.max(...rows.map((row) => row[i]!.length)));
    return {
      title: `Operations that began in each period of ${durationOf(period, this.scenario)}`,
      lines: rows.map((row) => row.map((cell, i) => cell.padStart(widths[i]!)).join('  ')),
    };
  }
}

function abridge(items: readonly string[], rest: string): string {
  return joinWithAnd(items.length > NAMED_MAX ? [...items.slice(0, NAMED_MAX), rest] : items);
}

function rangeOf(ticks: readonly number[]): [first: number, last: number] {
  return [ticks.reduce((a, b) => Math.min(a, b)), ticks.reduce((a, b) => Math.max(a, b))];
}

/** Returns the next of 1, 2, 5, 10, 20 and so on. */
function roundUp(ticks: number): number {
  for (let power = 1; ; power *= 10) {
    const factor = [1, 2, 5].find((each) => each * power >= ticks);
    if (factor !== undefined) return factor * power;
  }
}
