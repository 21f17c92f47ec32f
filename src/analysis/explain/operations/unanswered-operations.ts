/** Counts the operations that were not answered, by cause and by the time at which they began. */

import { pluralize } from '../../../common/pluralize';
import type { Reason } from '../../../hash-table/messages/store-messages';
import type { RequestKey } from '../../../history/request-key';
import { type Address, nodeName } from '../../../host/base/address';
import { type EventSink, type EventView, hasKind } from '../../../host/base/events';
import type { CheckOptions } from '../../../scenario/generated/validators';
import type { Scenario } from '../../../scenario/model/scenario';
import { AvailabilityCheck } from '../../checks/store/availability';
import type { RunRecord } from '../../../history/run';
import { overdueAtEndOf } from '../../measures/overdue';
import { joinWithAnd } from '../format/join-with-and';
import type { Delays } from '../overload/delays';
import { durationOf, timeOf } from '../times';
import type { Section } from '../types';
import { type Cause, type OpenOperation, UnansweredCauses } from './unanswered-causes';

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
  /** ID of the event that ended the first such operation, or that began it if it never ended. */
  readonly event: number;
  /** ID of the event that ended the last such operation. */
  lastEnd?: number;
  /** When each operation began. */
  readonly starts: number[];
}

export class UnansweredOperations implements EventSink {
  readonly kinds: EventSink['kinds'];
  private readonly check: AvailabilityCheck;
  private readonly causes: UnansweredCauses;
  private readonly tallies = new Map<string, Tally>();
  private readonly byHost = new Map<Address, number>();
  /** When each answered operation began. */
  private readonly answered: number[] = [];
  /** The IDs of the scripted operations that no node began. They have no events. */
  private unreceived: string[] = [];

  constructor(
    private readonly scenario: Scenario,
    options: CheckOptions['availability'],
    delays: Delays,
  ) {
    this.causes = new UnansweredCauses(scenario, delays);
    this.check = new AvailabilityCheck(options, undefined, (id, event, isAnswered) => {
      this.onEnd(id, event, isAnswered);
    });
    this.kinds = [...new Set([...this.causes.kinds, ...this.check.kinds])];
  }

  /**
   * ID of the event that stands for the first operation of the largest cause. For an overload it is
   * the last one, because the first shows only the trigger, and not what kept the nodes busy.
   */
  get example(): number | undefined {
    const [largest] = this.ranked();
    return largest?.name === 'overload' ? (largest.lastEnd ?? largest.event) : largest?.event;
  }

  on(event: EventView): void {
    this.causes.on(event);
    if (hasKind(event, this.check.kinds)) this.check.on(event);
  }

  /** Adds the operations that are overdue. Call it once, after the last event. */
  finish(run: RunRecord): void {
    const isOverdue = overdueAtEndOf(run);
    this.unreceived = this.check.unreceived(run.plan.operations, isOverdue).map(({ id }) => id);
    for (const [id] of this.check.overdue(isOverdue)) {
      const operation = this.causes.take(id);
      this.count(operation, '', { id: operation.event, node: operation.origin });
    }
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
    return [...this.tallies.values()].sort((a, b) => b.starts.length - a.starts.length);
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
    const title = `${pluralize(count, 'operation')} ${count === 1 ? 'was' : 'were'} not answered (${where})`;
    const lines = tallies.map(({ name, worst: { text }, nodes, event, starts }) => {
      const names = [...nodes].sort((a, b) => a - b).map(nodeName);
      const which = names.length === 0 ? '' : ` (${abridge(names, 'others')})`;
      const [from, to] = rangeOf(starts).map((tick) => timeOf(tick, this.scenario));
      const when = from === to ? `at ${from!}` : `from ${from!} to ${to!}`;
      return {
        before: `${name}: ${starts.length}, ${when}: ${text}${which}. The first: `,
        event,
        after: '',
      };
    });
    return [{ role: 'cause', title, lines }, this.timeline(tallies)];
  }

  private onEnd(id: RequestKey, event: EventView, isAnswered: boolean): void {
    const operation = this.causes.take(id);
    if (isAnswered) {
      this.answered.push(operation.start);
      return;
    }
    const reason = hasKind(event, ['answered', 'completed']) ? event.data.reason : '';
    this.count(operation, reason, event);
  }

  private count(
    operation: OpenOperation,
    reason: Reason,
    event: Pick<EventView, 'id' | 'node'>,
  ): void {
    const cause = this.causes.causeOf(operation, reason);
    const { name, nodes, ticks = 0 } = cause;
    const tally: Tally = this.tallies.get(name) ?? {
      name,
      worst: cause,
      nodes: new Set(),
      event: event.id,
      starts: [],
    };
    this.tallies.set(name, tally);
    if (ticks > (tally.worst.ticks ?? 0)) tally.worst = cause;
    if (event.id !== operation.event) tally.lastEnd = event.id;
    tally.starts.push(operation.start);
    for (const node of nodes) tally.nodes.add(node);
    this.byHost.set(event.node, (this.byHost.get(event.node) ?? 0) + 1);
  }

  /** Returns a table with a row for each period in which an operation began. */
  private timeline(tallies: readonly Tally[]): Section {
    const [shown, others] = [tallies.slice(0, COLUMNS_MAX), tallies.slice(COLUMNS_MAX)];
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
