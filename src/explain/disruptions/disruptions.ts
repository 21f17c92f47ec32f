/**
 * Lists what disturbed some nodes during an interval: crashes, restarts, pauses, ring changes and
 * faults. These are facts from the history, so none is presented as the cause.
 */

import type { SimulationEvent } from '../../history/event';
import { type Address, parseAddress } from '../../host/base/address';
import { abridge } from '../format/abridge';
import { describeEventWithTime, formatStepSuffix } from '../format/describe-event';
import { describeFault } from '../format/describe-fault';
import { formatNodes } from '../../analysis/summary/describe-ring-change';
import { idSuffix, timeOf } from '../format/times';
import { formatStepName, stepOf } from '../../analysis/state/fault-steps';
import type { Disruptions, ExplainContext } from '../model/types';
import type { Outage } from '../../analysis/state/lifecycles';

/** Selects the disruptions to report, from tick `since` to the end of the replay. */
export interface Subject {
  /** The nodes and clients involved; undefined for all of them. */
  readonly nodes: readonly Address[] | undefined;
  readonly since: number;
}

const LINES_MAX = 10;

export function findDisruptions({ nodes, since }: Subject, context: ExplainContext): Disruptions {
  const { trace, changes, tickMicros } = context;
  const isInvolved = (node: Address) => nodes?.includes(node) ?? true;
  const outages = trace.lifecycles
    .outagesSince(since)
    .filter(({ start }) => isInvolved(parseAddress(start.node!)!));
  const ringChanges = [...trace.epochs.values()].filter(({ time }) => time >= since);
  const spans = changes
    .spansAffecting(nodes)
    .filter(({ end }) => end === undefined || end.time >= since);
  const ended = spans.flatMap(({ step, start, end }) => {
    if (end === undefined) return [];
    const from = timeOf(start.time, context);
    const to = timeOf(end.time, context);
    const when = from === to ? `at ${from}` : `from ${from} to ${to}`;
    const text = `${describeFault(step, tickMicros)}, ${when}${idSuffix(formatStepName(step), context)}.`;
    return { id: start.id, text: text.replace(/^[a-z](?!\d)/, (first) => first.toUpperCase()) };
  });
  const dated = [
    ...describeOutages(outages, context),
    ...ringChanges.map((event) => ({
      id: event.id,
      text: `${describeEventWithTime(event, context)}.`,
    })),
    ...ended,
  ].sort((a, b) => a.id - b.id);
  return {
    outages,
    ringChanges,
    faults: spans.map(({ step, start, end }) => ({
      text: describeFault(step, tickMicros),
      start,
      end,
    })),
    lines: abridge(
      dated.map(({ text }) => text),
      LINES_MAX,
    ),
  };
}

/** Describes outages, with one sentence for the nodes that went down and came back together. */
function describeOutages(outages: readonly Outage[], context: ExplainContext) {
  const groups = new Map<string, Outage[]>();
  for (const outage of outages) {
    const { start, end, disk } = outage;
    const name = `${describeStart(start, 1, context)} ${start.time}${formatStepSuffix(start, context)} ${end?.kind} ${end?.time} ${disk}`;
    const group = groups.get(name) ?? [];
    groups.set(name, group);
    group.push(outage);
  }
  return [...groups.values()].map((group) => {
    const outage = group[0]!;
    const { id, time } = outage.start;
    const names = formatNodes(group.map(({ start }) => parseAddress(start.node!)!));
    const when =
      timeOf(time, context) +
      idSuffix(`event ${id}${formatStepSuffix(outage.start, context)}`, context);
    const start = describeStart(outage.start, group.length, context);
    return { id, text: `${names} ${start} at ${when} and ${describeEnd(outage, context)}.` };
  });
}

function describeStart(event: SimulationEvent, count: number, context: ExplainContext): string {
  if (event.kind === 'paused') return count === 1 ? 'was paused' : 'were paused';
  if (event.kind === 'stopped') return 'stopped';
  const ending = event.kind === 'crashed' ? event.ending : undefined;
  if (ending !== undefined) return ending === 'exited' ? ending : 'stopped recording';
  const step = stepOf(event, context);
  const isPowerFailure = step !== undefined && 'unsynced' in step;
  return isPowerFailure ? 'lost power' : 'crashed';
}

function describeEnd({ start, end, disk }: Outage, context: ExplainContext): string {
  if (end === undefined) return start.kind === 'paused' ? 'had not resumed' : 'had not restarted';
  const when = timeOf(end.time, context);
  if (end.kind === 'resumed') return `resumed at ${when}`;
  if (start.kind === 'paused') return `went down at ${when}`;
  if (disk === 'restored') return `restarted at ${when}, after a restore from backup`;
  return `restarted at ${when}${disk === 'wiped' ? ' with an empty disk' : ''}`;
}
