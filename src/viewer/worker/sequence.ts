/**
 * Builds the sequence diagram of an explanation: one row per step, in the order of the history.
 * A message takes the row of its arrival, or of its sending if it never arrived. Rows therefore
 * follow causal order and stay evenly spaced, however much time lies between them.
 */

import type { Outage } from '../../analysis/state/lifecycles';
import { describeEvent } from '../../explain/format/describe-event';
import { type Moment, type TimedPlan, timeOf, timedPlanOf } from '../../explain/format/times';
import { replay } from '../../run/replay';
import type { Task, PassResult } from '../../run/task';
import { type Explanation, type Diagram, sectionOf } from '../../explain/model/types';
import { type SentEvent, type SimulationEvent, toSimulationEvent } from '../../history/event';
import { EVENT_LEVELS } from '../../history/history';
import type { Arrow, Band, Row, Sequence } from '../diagram/story-diagram';
import { type EventView, eventKey } from '../../host/base/events';
import { isOperationBoundary, labelOfEvent, labelOfMessage } from './sequence-labels';
import type { DiagramMark } from '../../explain/diagram/model';

/** Only the diagram of a failure that has no explainer can exceed the first screen. */
const ROWS_MAX = { specific: 22, general: 40 };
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
  arrow?: Arrow & { readonly label: string };
  readonly notes: { readonly id: number; readonly node: string; readonly label: string }[];
  /** The start or end of a fault, or the verdict. */
  readonly banner?: string;
  look?: Row['look'];
  /** A full description, for the tooltip. */
  readonly text: string;
}

interface SequenceSource {
  /** The events that the diagram cites, by ID. */
  readonly events: Map<number, SimulationEvent>;
  readonly plan: TimedPlan;
  readonly diagram: Diagram;
  /** Whether the diagram comes from a list of steps, because no explainer covers the failure. */
  readonly isGeneral: boolean;
  readonly verdict: string;
}

/**
 * Returns undefined if the explanation has no diagram.
 * @param verdict what failed, for the last row if no event shows it
 */
export function* sequenceOf(explanation: Explanation, verdict: string): Task<Sequence | undefined> {
  const told = sectionOf(explanation, 'steps');
  const diagram = sectionOf(explanation, 'diagram');
  if (diagram === undefined) return undefined;
  const messages = diagram.marks.flatMap(({ message }) => message?.id ?? []);
  const ids = new Set([diagram.event, diagram.last, ...diagram.keyEvents, ...messages]);
  const events = new Map<number, SimulationEvent>();
  const run = yield* replayThrough(diagram.last, (view) => {
    if (ids.has(view.id)) events.set(view.id, toSimulationEvent(view));
  });
  const plan = timedPlanOf(run);
  const source = { events, plan, diagram, isGeneral: told !== undefined, verdict };

  const outages = diagram.disruptions.outages.slice(-DISRUPTIONS_MAX);
  const candidates = new Set([...diagram.nodes, ...outages.map(({ start }) => start.node!)]);
  const cited = [diagram.event, ...diagram.keyEvents].map((id) => events.get(id)!.node ?? '');
  const clients = [...new Set([...cited, ...candidates])].filter((name) => name.startsWith('c'));
  const bystanders = clients.slice(CLIENTS_MAX);
  const nodes = [...candidates].filter((name) => !bystanders.includes(name)).slice(0, LANES_MAX);
  const all = mergeRepeats(yield* new StepFinder(source, nodes).steps());
  const routine = all.filter(({ priority }) => priority < PRIORITY.note).length;
  const rowsMax = source.isGeneral ? ROWS_MAX.general : ROWS_MAX.specific;
  const count = Math.min(rowsMax, Math.max(all.length - routine, ROUTINE_ROWS));
  const steps = [...all]
    .sort((a, b) => b.priority - a.priority || b.id - a.id)
    .slice(0, count)
    .sort((a, b) => a.id - b.id);
  const rows = steps.map((step) => toRow(step, diagram));
  return { rows, bands: bandsOf(diagram, steps), omitted: all.length - steps.length };
}

function* replayThrough(last: number, watch: (view: EventView) => void): Task<PassResult> {
  let seen = 0;
  const on = (view: EventView) => {
    if ((seen = view.id) <= last) watch(view);
  };
  return yield* replay({
    sinks: [{ kinds: EVENT_LEVELS.messages, on }],
    isEnough: () => seen >= last,
  });
}

function toRow({ id, time, arrow, notes, banner, look, text }: Step, { last }: Diagram): Row {
  const row = { event: notes[0]?.id ?? Math.min(id, last), time, look, title: text };
  const labels = [...new Set(notes.map(({ label }) => label))].join('; ');
  if (arrow === undefined)
    return { ...row, nodes: notes.map(({ node }) => node), input: banner ?? labels, outcome: '' };
  const node = arrow.fate === 'arrived' ? arrow.to : arrow.from;
  return { ...row, nodes: [node], arrow, input: arrow.label, outcome: labels };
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
  *steps(): Task<Step[]> {
    const { diagram } = this.source;
    yield* this.addMessages();
    for (const id of diagram.keyEvents) this.addNote(this.eventOf(id), PRIORITY.cited);
    yield* this.addBackground();
    this.addDisruptions();
    this.addNote(this.eventOf(diagram.event), PRIORITY.failure);
    if (this.failure === undefined) this.addVerdict();
    else this.addNote(this.eventOf(this.failure), PRIORITY.failure);
    return [...this.found.values()].sort((a, b) => a.id - b.id);
  }

  /** Adds the messages, the operations that sent them, and what their receivers did with them. */
  private *addMessages(): Task<void> {
    const { diagram } = this.source;
    const sent = [...this.messages.keys()].map((id) => this.eventOf(id) as SentEvent);
    const arrivals = new Map<number, Moment>();
    const handlers = new Set([...sent.map(({ cause }) => cause), ...diagram.chain.slice(1, 2)]);
    const effects: SimulationEvent[] = [];
    const commands = new Set<number>();
    yield* replayThrough(diagram.last, (view) => {
      const { kind, id, cause } = view;
      if (kind === 'command' && handlers.has(id)) commands.add(id);
      if (kind === 'delivered' && this.messages.has(cause) && !arrivals.has(cause)) {
        arrivals.set(cause, { id, time: view.time });
        handlers.add(id);
      } else if (cause === 0 || !handlers.has(cause)) return;
      else if (kind === 'stored') {
        handlers.add(id);
        this.arrivalBefore.set(id, cause);
      } else if (EFFECTS.includes(kind) && effects.length < MESSAGES_MAX)
        effects.push(toSimulationEvent(view));
    });
    for (const event of sent)
      this.addArrow(event, arrivals.get(event.id), commands.has(event.cause));
    const { key } = diagram;
    for (const event of effects) {
      if (!('key' in event) || event.key !== (key ?? event.key)) continue;
      if (isOperationBoundary(event)) this.addNote(event, PRIORITY.operation);
      else if (event.kind !== 'invoked') this.addNote(event, PRIORITY.note);
    }
  }

  /** Adds what else happened in the interval to the key, or to the observer's view of the member. */
  private *addBackground(): Task<void> {
    const { diagram } = this.source;
    const { since, last, key } = diagram;
    const subject = this.eventOf(diagram.event);
    const found: SimulationEvent[] = [];
    yield* replayThrough(last, (view) => {
      if (view.time < since || !BACKGROUND.includes(view.kind) || eventKey(view) !== key) return;
      const event = toSimulationEvent(view);
      if ('operation' in event && event.operation === 'read') return;
      const isOwnView = 'member' in subject && 'member' in event && event.member === subject.member;
      if (key !== undefined || (isOwnView && event.node === subject.node)) found.push(event);
    });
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
    const { diagram, verdict: text } = this.source;
    const id = diagram.last + 1;
    const { time } = this.eventOf(diagram.last);
    const row = { banner: `In the end: ${text}`, look: 'failure', text } as const;
    this.found.set(id, { id, time, priority: PRIORITY.failure, notes: [], ...row });
  }

  /** @param isAsked whether the handler of a new operation sent the message */
  private addArrow(sent: SentEvent, arrival: Moment | undefined, isAsked: boolean): void {
    const { plan, diagram, isGeneral } = this.source;
    const { node: from, to } = sent;
    // A node's message to itself has no arrow. Its effect still has a note.
    if (from === to) return;
    const { weight, message } = this.messages.get(sent.id)!;
    const { id, time } = arrival ?? sent;
    const isPending = message!.fate === 'under way' || message!.fate === 'arrived';
    const fate = arrival !== undefined ? 'arrived' : isPending ? 'pending' : 'lost';
    const isOnChain = isAsked || sent.type === 'operation' || diagram.chain.includes(sent.id);
    const priority = weight + Number(weight > 1 && fate === 'lost') + 2 * Number(isOnChain);
    const remark = this.remarkOn(sent, message!.fate, arrival?.id);
    const peer = arrival ? `from ${from}` : `to ${to}`;
    const label = `${labelOfMessage(sent, isGeneral)} ${peer}${remark === '' ? '' : ` (${remark})`}`;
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
    // Faults that may not have touched a list of steps must not displace its messages.
    const { isGeneral } = this.source;
    const isRelevant = ({ start, end }: Outage) =>
      !isGeneral ||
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
        time === event.time && changes.some((each) => each.id === id && each.kind === event.kind);
      this.addNote(event, PRIORITY.disruption, [...this.found.values()].find(isAlike));
    }
    for (const { text, start, end } of faults.slice(-DISRUPTIONS_MAX / 2)) {
      const priority = isGeneral ? PRIORITY.note : PRIORITY.disruption;
      const add = (moment: typeof start, prefix: string) => {
        const banner = `${prefix}: ${text}`;
        this.found.set(moment.id, { ...moment, priority, notes: [], banner, look: 'fault', text });
      };
      add(start, 'Fault');
      if (end !== undefined && !this.found.has(end.id)) add(end, 'Ended');
    }
  }

  /** Adds an event to the row of the message that caused it, or else to a row of its own. */
  private addNote(event: SimulationEvent, priority: number, shared?: Step): void {
    const { id, time, node, cause } = event;
    if (node === undefined || !this.nodes.includes(node)) return;
    const { plan } = this.source;
    const steps = [...this.found.values()];
    const known = steps.find(({ notes }) => notes.some((note) => note.id === id));
    const arrow = this.found.get(this.arrivalBefore.get(cause) ?? cause);
    const isFree = arrow?.arrow?.to === node && arrow.notes.length === 0 && arrow.time === time;
    const free = isFree ? arrow : undefined;
    const text = describeEvent(event, plan);
    const step: Step = known ??
      this.found.get(id) ??
      shared ??
      free ?? { id, time, priority, notes: [], text };
    this.found.set(step.id, step);
    step.priority = Math.max(step.priority, priority);
    if (known !== undefined) return;
    if (id === this.failure) step.look = 'failure';
    else if (['crashed', 'paused', 'stopped'].includes(event.kind)) step.look ??= 'fault';
    step.notes.push({ id, node, label: labelOfEvent(event, plan) });
  }

  private eventOf(id: number): SimulationEvent {
    return this.source.events.get(id)!;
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

function bandsOf({ disruptions }: Diagram, steps: readonly Step[]): Band[] {
  const rowOf = (id: number) => {
    const own = steps.findIndex(({ notes }) => notes.some((note) => note.id === id));
    const row = own >= 0 ? own : steps.findIndex((step) => step.id >= id);
    return row < 0 ? steps.length : row;
  };
  const rowsOf = (start: { id: number }, end: { id: number } | undefined) => {
    return { from: rowOf(start.id), to: rowOf(end?.id ?? Infinity) };
  };
  const bands = [
    ...disruptions.faults.map(({ start, end }): Band => {
      return { kind: 'fault', ...rowsOf(start, end) };
    }),
    ...disruptions.outages.map(({ start, end }): Band => {
      const kind = start.kind === 'paused' ? 'paused' : 'down';
      return { kind, node: start.node!, ...rowsOf(start, end) };
    }),
  ];
  return bands.filter(({ from, to }) => from < to);
}
