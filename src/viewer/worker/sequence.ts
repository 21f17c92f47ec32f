/**
 * Builds the sequence diagram of an explanation: one row per step, in the order of the history.
 * A message takes the row of its arrival, or of its sending if it never arrived. Rows therefore
 * follow causal order and stay evenly spaced, however much time lies between them.
 */

import type { Outage } from '../../analysis/state/lifecycles';
import { describeEvent } from '../../analysis/explain/format/describe-event';
import { type TimedPlan, timeOf } from '../../analysis/explain/times';
import type { Diagram } from '../../analysis/explain/types';
import type { SentEvent, SimulationEvent } from '../../history/event';
import type { History } from '../../history/history';
import { type EventView, eventKey } from '../../host/base/events';
import type {
  Sequence,
  SequenceArrow,
  SequenceBand,
  SequenceNote,
  SequenceRow,
  ViewerCheck,
} from './protocol';
import { isOperationBoundary, labelOfEvent, labelOfMessage, toneOf } from './sequence-labels';
import type { DiagramMark } from '../../analysis/explain/diagram/model';

/** Only the diagram of a causal slice can exceed the first screen. */
const ROWS_MAX = { specific: 22, slice: 40 };
const LANES_MAX = 7;
const CLIENTS_MAX = 2;
/** Maximum number of messages considered. Rows are limited further. */
const MESSAGES_MAX = 300;
/** Routine messages are added only until the diagram has this many rows. */
const ROUTINE_ROWS = 14;
/** Identical messages share a row if this many follow one another. */
const REPEATS_MIN = 3;
const DISRUPTIONS_MAX = 6;

/** What is kept when rows must be omitted: the steps with the highest priority, latest first. */
const PRIORITY = {
  failure: 9,
  operation: 8,
  disruption: 7,
  cited: 6,
  loss: 4,
  note: 2,
  routine: 1.5,
};

interface Step {
  readonly id: number;
  readonly time: number;
  priority: number;
  arrow?: SequenceArrow;
  readonly notes: SequenceNote[];
  readonly banner?: SequenceRow['banner'];
  /** A full description, for the tooltip. */
  readonly text: string;
}

export interface SequenceSource {
  readonly history: History;
  readonly plan: TimedPlan;
  readonly diagram: Diagram;
  /** Whether the explanation has a causal slice. */
  readonly hasSlice: boolean;
  readonly check: Pick<ViewerCheck, 'name' | 'text'>;
}

export function buildSequence(source: SequenceSource): Sequence {
  const { history, diagram, plan } = source;
  const outages = diagram.disruptions.outages.slice(-DISRUPTIONS_MAX);
  const candidates = new Set([...diagram.nodes, ...outages.map(({ start }) => start.node!)]);
  const cited = [diagram.event, ...diagram.keyEvents].map((id) => history.at(id - 1)!.node ?? '');
  const clients = [...new Set([...cited, ...candidates])].filter((name) => name.startsWith('c'));
  const bystanders = clients.slice(CLIENTS_MAX);
  const nodes = [...candidates].filter((name) => !bystanders.includes(name)).slice(0, LANES_MAX);
  const all = mergeRepeats(new StepFinder(source, nodes).steps());
  const routine = all.filter(({ priority }) => priority < PRIORITY.note).length;
  const rowsMax = source.hasSlice ? ROWS_MAX.slice : ROWS_MAX.specific;
  const count = Math.min(rowsMax, Math.max(all.length - routine, ROUTINE_ROWS));
  const steps = [...all]
    .sort((a, b) => b.priority - a.priority || b.id - a.id)
    .slice(0, count)
    .sort((a, b) => a.id - b.id);
  const used = steps.flatMap(({ arrow, notes }) => [
    ...(arrow === undefined ? [] : [arrow.from, arrow.to]),
    ...notes.map(({ node }) => node),
  ]);
  const lanes = [...new Set(used.length > 0 ? used : nodes)].sort(byKindAndNumber);
  const rows = steps.map(({ id, time, arrow, notes, banner, text }): SequenceRow => {
    return {
      event: Math.min(id, diagram.last) - 1,
      time: timeOf(time, plan),
      arrow,
      notes,
      banner,
      text,
    };
  });
  return {
    lanes,
    rows,
    bands: bandsOf(diagram, steps, lanes),
    omitted: all.length - steps.length,
  };
}

class StepFinder {
  private readonly found = new Map<number, Step>();
  private readonly messages: Map<number, DiagramMark>;
  /** The arrival that led to each disk write. */
  private readonly arrivalBefore = new Map<number, number>();
  /** ID of the event that is the failure; undefined if it is a state at the end of the run. */
  private readonly failure: number | undefined;

  constructor(
    private readonly source: SequenceSource,
    private readonly nodes: readonly string[],
  ) {
    const { event, last, since, keyEvents } = source.diagram;
    const marks = source.diagram.marks.filter(({ message }) => {
      // The causes of an old event, such as a removal, say nothing about a state at the end.
      if (message === undefined || (last !== event && message.fateAt < since)) return false;
      return nodes.includes(message.from) && nodes.includes(message.to);
    });
    const best = marks.sort((a, b) => a.weight - b.weight || a.time - b.time).slice(-MESSAGES_MAX);
    this.messages = new Map(best.map((mark) => [mark.message!.id, mark]));
    this.failure = last === event || keyEvents.includes(last) ? last : undefined;
  }

  /** Returns the steps in the order of the history. */
  steps(): Step[] {
    const { diagram } = this.source;
    this.addMessages();
    for (const id of diagram.keyEvents) this.addNote(this.eventOf(id), PRIORITY.cited);
    this.addBackground();
    this.addDisruptions();
    this.addNote(this.eventOf(diagram.event), PRIORITY.failure);
    if (this.failure === undefined) this.addVerdict();
    else this.addNote(this.eventOf(this.failure), PRIORITY.failure);
    return [...this.found.values()].sort((a, b) => a.id - b.id);
  }

  /** Adds the messages, the operations that sent them, and what their receivers did with them. */
  private addMessages(): void {
    const { history, diagram } = this.source;
    const sent = [...this.messages.keys()].map((id) => this.eventOf(id) as SentEvent);
    const arrivals = new Map<number, number>();
    const handlers = new Set([...sent.map(({ cause }) => cause), ...diagram.chain.slice(1, 2)]);
    const effects: number[] = [];
    const on = ({ kind, id, cause }: EventView) => {
      if (kind === 'delivered' && this.messages.has(cause) && !arrivals.has(cause)) {
        arrivals.set(cause, id);
        handlers.add(id);
      } else if (cause === 0 || !handlers.has(cause)) return;
      else if (kind === 'stored') {
        handlers.add(id);
        this.arrivalBefore.set(id, cause);
      } else if (EFFECTS.includes(kind) && effects.length < MESSAGES_MAX) effects.push(id);
    };
    const first = Math.min(diagram.event, ...[...handlers].filter((id) => id > 0));
    history.replayInto({ kinds: history.kinds, on }, first - 1, diagram.last);
    for (const event of sent) this.addArrow(event, arrivals.get(event.id));
    const { key } = diagram;
    for (const event of effects.map((id) => this.eventOf(id))) {
      if (!('key' in event) || event.key !== (key ?? event.key)) continue;
      if (isOperationBoundary(event)) this.addNote(event, PRIORITY.operation);
      else if (event.kind !== 'invoked') this.addNote(event, PRIORITY.note);
    }
  }

  /** Adds what else happened in the interval to the key, or to the observer's view of the member. */
  private addBackground(): void {
    const { history, diagram } = this.source;
    const { since, last, key } = diagram;
    const subject = this.eventOf(diagram.event);
    const found: SimulationEvent[] = [];
    const on = (view: EventView) => {
      if (view.time < since || eventKey(view) !== key) return;
      const event = this.eventOf(view.id);
      if ('operation' in event && event.operation === 'read') return;
      const isOwnView = 'member' in subject && 'member' in event && event.member === subject.member;
      if (key !== undefined || (isOwnView && event.node === subject.node)) found.push(event);
    };
    history.replayInto({ kinds: BACKGROUND, on }, 0, last);
    const firstLoss = found.find(({ kind }) => LOSSES.includes(kind))?.id ?? Infinity;
    for (const event of found.slice(-MESSAGES_MAX)) {
      // A copy matters after a loss, because it can bring an older version back.
      const isSignificant =
        key === undefined ||
        LOSSES.includes(event.kind) ||
        (event.kind === 'copied' && event.id > firstLoss);
      this.addNote(event, isSignificant ? PRIORITY.loss : PRIORITY.routine);
    }
  }

  private addVerdict(): void {
    const { diagram, check } = this.source;
    const { time } = this.eventOf(diagram.last);
    const banner = { text: `In the end: ${check.text}`, tone: 'failure' } as const;
    const id = diagram.last + 1;
    this.found.set(id, {
      id,
      time,
      priority: PRIORITY.failure,
      notes: [],
      banner,
      text: check.text,
    });
  }

  private addArrow(sent: SentEvent, arrival: number | undefined): void {
    const { plan, diagram, hasSlice } = this.source;
    const { node: from, to } = sent;
    // A node's message to itself has no arrow. Its effect still has a note.
    if (from === to) return;
    const { weight, message } = this.messages.get(sent.id)!;
    const { id, time } = arrival === undefined ? sent : this.eventOf(arrival);
    const isPending = message!.fate === 'under way' || message!.fate === 'arrived';
    const fate = arrival !== undefined ? 'arrived' : isPending ? 'pending' : 'lost';
    const isFirst =
      sent.type === 'operation' || (sent.cause > 0 && this.eventOf(sent.cause).kind === 'command');
    const isOnChain = isFirst || diagram.chain.includes(sent.id);
    const priority = weight + Number(weight > 1 && fate === 'lost') + 2 * Number(isOnChain);
    const remark = this.remarkOn(sent, message!.fate, arrival);
    const label = `${labelOfMessage(sent, hasSlice)}${remark === '' ? '' : ` (${remark})`}`;
    const text = `${describeEvent(sent, plan)} at ${timeOf(sent.time, plan)}: ${label}`;
    const arrow = { from, to, label, fate } as const;
    this.found.set(id, { id, time, priority: Math.min(priority, 5), arrow, notes: [], text });
  }

  /** Says why a message did not arrive, or when it was sent if a disruption began meanwhile. */
  private remarkOn(sent: SentEvent, fate: string, arrival: number | undefined): string {
    if (arrival === undefined) return FATES[fate] ?? 'dropped';
    const { outages, faults } = this.source.diagram.disruptions;
    const changes = [...outages, ...faults].flatMap(({ start, end }) => [start.id, end?.id ?? 0]);
    const isOvertaken = changes.some((id) => sent.id < id && id < arrival);
    return isOvertaken ? `sent at ${timeOf(sent.time, this.source.plan)}` : '';
  }

  private addDisruptions(): void {
    const { outages, ringChanges, faults } = this.source.diagram.disruptions;
    // Beside a causal slice, faults that may not have touched it must not displace its messages.
    const { hasSlice } = this.source;
    const isRelevant = ({ start, end }: Outage) =>
      !hasSlice ||
      start.kind !== 'paused' ||
      [...this.messages.values()].some(
        ({ message }) =>
          message!.to === start.node && message!.fateAt === (end?.time ?? message!.sentAt),
      );
    const changes = [
      ...outages
        .filter(isRelevant)
        .slice(-DISRUPTIONS_MAX)
        .flatMap(({ start, end }) => (end ? [start, end] : start)),
      ...ringChanges.slice(-DISRUPTIONS_MAX / 2),
    ];
    for (const event of changes.sort((a, b) => a.id - b.id)) {
      // Nodes that change in the same way at the same time share a row.
      const isAlike = ({ time, id }: Step) =>
        time === event.time && this.eventOf(id).kind === event.kind;
      this.addNote(event, PRIORITY.disruption, [...this.found.values()].find(isAlike));
    }
    for (const { text, start, end } of faults.slice(-DISRUPTIONS_MAX / 2)) {
      const priority = hasSlice ? PRIORITY.note : PRIORITY.disruption;
      const add = (moment: typeof start, prefix: string) => {
        const banner = { text: `${prefix}: ${text}`, tone: 'fault' } as const;
        this.found.set(moment.id, { ...moment, priority, notes: [], banner, text });
      };
      add(start, 'Fault');
      if (end !== undefined && !this.found.has(end.id)) add(end, 'Ended');
    }
  }

  /** Adds an event to the row of the message that caused it, or else to a row of its own. */
  private addNote(event: SimulationEvent, priority: number, shared?: Step): void {
    const { id, time, node, cause } = event;
    if (node === undefined || !this.nodes.includes(node)) return;
    const { plan, check } = this.source;
    const steps = [...this.found.values()];
    const known = steps.find(({ notes }) => notes.some((note) => note.event === id - 1));
    const arrow = this.found.get(this.arrivalBefore.get(cause) ?? cause);
    const isFree = arrow?.arrow?.to === node && arrow.notes.length === 0 && arrow.time === time;
    const free = isFree ? arrow : undefined;
    const text = describeEvent(event, plan);
    const step = known ??
      this.found.get(id) ??
      shared ??
      free ?? { id, time, priority, notes: [], text };
    this.found.set(step.id, step);
    step.priority = Math.max(step.priority, priority);
    if (known !== undefined) return;
    const tone = id === this.failure ? 'failure' : toneOf(event);
    const isThrown = id === this.failure && check.name === 'exception';
    const label = isThrown ? 'throws' : labelOfEvent(event, plan);
    step.notes.push({ event: id - 1, node, label, tone, text });
  }

  private eventOf(id: number): SimulationEvent {
    return this.source.history.at(id - 1)!;
  }
}

/** The events that show what a node did with a message. */
const EFFECTS = [
  'asked',
  'answered',
  'invoked',
  'completed',
  'served',
  'copied',
  'promised',
  'hinted',
];
const LOSSES = ['purged', 'handedOff', 'hintExpired'];
const BACKGROUND = [...LOSSES, 'copied', 'served', 'completed', 'suspected', 'aliveAgain'];
const FATES: Readonly<Record<string, string>> = {
  arrived: 'not yet arrived',
  'under way': 'not yet arrived',
  lost: 'lost',
  cut: 'link cut',
  'nobody there': 'receiver down',
};

/** Replaces the repetitions of a message, such as heartbeats, with the last one and a count. */
function mergeRepeats(steps: readonly Step[]): Step[] {
  const merged: Step[] = [];
  let groups = new Map<string, Step[]>();
  const flush = () => {
    for (const group of groups.values()) {
      const last = group.at(-1)!;
      const arrow = { ...last.arrow!, label: `${group.length} × ${last.arrow!.label}` };
      merged.push(...(group.length < REPEATS_MIN ? group : [{ ...last, arrow }]));
    }
    groups = new Map();
  };
  for (const step of steps) {
    if (step.arrow === undefined || step.notes.length > 0) {
      flush();
      merged.push(step);
    } else {
      const name = JSON.stringify(step.arrow);
      groups.set(name, [...(groups.get(name) ?? []), step]);
    }
  }
  flush();
  return merged;
}

function bandsOf(
  { disruptions }: Diagram,
  steps: readonly Step[],
  lanes: string[],
): SequenceBand[] {
  const rowOf = (id: number) => {
    const own = steps.findIndex(({ notes }) => notes.some(({ event }) => event === id - 1));
    const row = own >= 0 ? own : steps.findIndex((step) => step.id >= id);
    return row < 0 ? steps.length : row;
  };
  const rowsOf = (start: { id: number }, end: { id: number } | undefined) => {
    return { from: rowOf(start.id), to: rowOf(end?.id ?? Infinity) };
  };
  const bands = [
    ...disruptions.faults.map(({ start, end }): SequenceBand => {
      return { kind: 'fault', ...rowsOf(start, end) };
    }),
    ...disruptions.outages.flatMap(({ start, end }): SequenceBand[] => {
      const kind = start.kind === 'paused' ? 'paused' : 'down';
      return lanes.includes(start.node!)
        ? [{ kind, node: start.node!, ...rowsOf(start, end) }]
        : [];
    }),
  ];
  return bands.filter(({ from, to }) => from < to);
}

/** Sorts clients (`c1`) before nodes (`n1`). */
function byKindAndNumber(a: string, b: string): number {
  return a.charCodeAt(0) - b.charCodeAt(0) || Number(a.slice(1)) - Number(b.slice(1));
}
