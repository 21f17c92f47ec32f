/** Builds the table of a key or a member in two replays: one for its rows, and one for their lines. */

import { stepOf } from '../../analysis/state/fault-steps';
import { type Address, isClient, nodeName } from '../../host/base/address';
import { replay } from '../../run/replay';
import type { PassResult, Task } from '../../run/task';
import type { Scenario } from '../../scenario/model/scenario';
import { describeFault } from '../format/describe-fault';
import { formatFields } from '../format/message-fields';
import { cutText, formatChange } from '../format/state-diff';
import { timeOf } from '../format/times';
import type { Effect, Table, TableRow } from '../model/table';
import { LONG_SHARE, timeoutOf } from '../network/timeouts';
import type { Focus } from './focus';
import { excerptOf } from './key-contents';
import { KeyLog } from './key-log';
import { LineFinder } from './line-finder';
import { MemberLog } from './member-log';
import { type Group, selectRows } from './select-rows';
import type { Draft } from './subject-log';

const CONTENT_WIDTH = 110;
const CHANGES_MAX = 2;

/** Returns the table, and the sentences about the failure for which it has the evidence. */
export function* buildTable(
  scenario: Scenario,
  focus: Focus,
): Task<{ readonly table: Table; readonly findings: readonly string[] }> {
  const { key, member } = focus;
  const log = new (key === undefined ? MemberLog : KeyLog)(focus, scenario);
  const run = yield* replay({ sinks: [log], isEnough: () => log.isDone });
  const findings = log.finish();
  const drafts = [...log.drafts];
  const evidence = findings.flatMap((finding) => finding.evidence);
  const selected = selectRows(drafts, regroup(drafts, evidence, focus, run));
  const isOpaque = drafts[0]?.cells.length === 0;
  const isInspected = ({ group, kind }: Draft) =>
    kind === 'handler' && (isOpaque || group === 'timer');
  const lines = new LineFinder(focus, [...selected.keys()], isInspected);
  yield* replay({ sinks: [lines], isEnough: () => lines.isDone });
  const name = key ?? nodeName(member!);
  const longTicks = LONG_SHARE * timeoutOf(scenario);
  const rows = [...selected]
    // A timer that has changed nothing has no bearing on the subject.
    .filter(
      ([{ group, event }]) => group !== 'timer' || lines.calls.get(event)?.changes?.length !== 0,
    )
    .map(([draft, distance]) => ({ ...rowOf(draft, name, lines, run, longTicks), distance }));
  const table: Table = {
    role: 'table',
    subject: { kind: key === undefined ? 'member' : 'key', name },
    nodes: drafts[0]?.cells.map((_, i) => nodeName(i + 1)) ?? [],
    focus: focus.nodes.map(nodeName),
    rows: mergeRows(rows, longTicks),
    omitted: drafts.length - selected.size,
  };
  return { table, findings: findings.map(({ text }) => text) };
}

/** Returns each row's final group. Only the whole run tells which faults are near the failure. */
function regroup(
  drafts: readonly Draft[],
  evidence: readonly Draft[],
  { nodes, events, member }: Focus,
  { innocent }: PassResult,
): (draft: Draft) => Group {
  const involved = new Set<Address>([0, ...nodes]);
  for (const { kind, group, node, from = 0, replicas } of drafts) {
    if (group === 'change') involved.add(from);
    if (kind === 'handler' && member === undefined)
      for (const each of [node, ...replicas]) involved.add(each);
  }
  return (draft) => {
    const { group, node, step = '', event, lastEvent } = draft;
    if (evidence.includes(draft) || events.some((id) => id >= event && id <= lastEvent))
      return 'cited';
    const isFault = group === 'fault' || group === 'outage';
    return isFault && (!involved.has(node) || innocent?.has(step)) ? 'remote' : group;
  };
}

function rowOf(
  { kind, event, lastEvent, time, node, cells, sent, ...draft }: Draft,
  name: string,
  lines: LineFinder,
  { plan, scenario }: PassResult,
  longTicks: number,
): Omit<TableRow, 'distance'> {
  const call = kind === 'lost' ? undefined : lines.calls.get(event);
  const received = lines.messages.get(sent ?? 0);
  // A client's request has no line, and the input already gives its content.
  const message = draft.from !== undefined && isClient(draft.from) ? undefined : received;
  const step = plan.faults.find(({ id }) => id === draft.step);
  const crash =
    draft.input === 'crashed' && stepOf({ kind: 'crashed', time, node: nodeName(node) }, plan);
  const input = crash && 'unsynced' in crash ? 'lost power' : draft.input;
  const effects = draft.effects.map(({ text, at }): Effect => {
    return { text, stack: (at === 'change' ? call?.change : lines.stacks.get(at ?? 0)) ?? [] };
  });
  const changes = (call?.changes ?? []).slice(0, CHANGES_MAX).map(formatChange);
  const content =
    message &&
    draft.message &&
    formatFields(draft.message, excerptOf(message.fields, name) as object);
  const isLate = received !== undefined && time - received.time >= longTicks;
  const timer = draft.setter === undefined ? undefined : call?.timer;
  return {
    kind,
    event,
    lastEvent,
    time,
    cells,
    nodes: node === 0 ? [] : [nodeName(node)],
    input: step ? describeFault(step, scenario.tickMicros) : input,
    receivers: draft.to === undefined ? [] : [nodeName(draft.to)],
    content: content ? cutText(content, CONTENT_WIDTH) : undefined,
    origin: message ? { handler: message.handler, stack: message.stack } : timer,
    notes: [...(isLate ? [`sent at ${timeOf(received.time, scenario)}`] : []), ...draft.notes],
    effects: [...changes.map((text) => ({ text, stack: [] })), ...effects],
    replicas: draft.replicas.map(nodeName),
  };
}

/** Gives one row to neighbors that differ only in their node, or in the receiver of a lost message. */
function mergeRows(rows: readonly TableRow[], longTicks: number): TableRow[] {
  const merged: TableRow[] = [];
  let since = 0;
  for (const row of rows) {
    const both = row.time - since < longTicks ? mergePair(merged.at(-1), row) : undefined;
    if (both === undefined) since = row.time;
    else merged.pop();
    merged.push(both ?? row);
  }
  return merged;
}

function mergePair(first: TableRow | undefined, second: TableRow): TableRow | undefined {
  const restOf = ({ kind, input, content, origin, notes, effects, replicas }: TableRow) =>
    JSON.stringify([kind, input, content, origin, notes, effects, kind === 'fault' || replicas]);
  if (first === undefined || restOf(first) !== restOf(second)) return undefined;
  const both = { ...second, distance: Math.min(first.distance, second.distance) };
  const isSameNode = second.nodes.every((node) => first.nodes.includes(node));
  if (first.receivers.join() === second.receivers.join())
    return isSameNode ? undefined : { ...both, nodes: [...first.nodes, ...second.nodes] };
  const receivers = [...first.receivers, ...second.receivers];
  return isSameNode && first.nodes.length === 1 ? { ...both, receivers } : undefined;
}
