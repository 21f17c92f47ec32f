/** The value that explainers produce and renderers read. */

import type { SimulationEvent } from '../../history/event';
import type { Scenario } from '../../scenario/model/scenario';
import type { EventTrace, TraceObserver } from '../trace/event-trace';
import type { ActiveFaults } from '../trace/active-faults';
import type { Outage } from '../../analysis/state/lifecycles';
import type { Moment, TimedPlan } from '../format/times';
import type { DiagramMark, Drawing } from '../diagram/model';
import type { Story } from './story';
import type { Table } from './table';
import type { ConflictTimeline } from '../../analysis/linearizability/format-conflict';

/** Why an event happened or a check failed. Each renderer selects its sections by their roles. */
export type Explanation = readonly AnySection[];
export type AnySection = Section | Headline | Conflict | Diagram | Steps | Table;

/** A list of sentences. It is not shown if it has no lines. */
export interface Section {
  /** Absent for ordinary evidence. */
  readonly role?:
    | 'needs' // the fault steps that the failure needs, as reruns have shown
    | 'costs' // what those steps did, or a figure of the check without each of them
    | 'cause' // how the failure came about
    | 'cure' // the settings with which a search has passed
    | 'origin' // the earlier events that started it
    | 'faults' // the faults and other disruptions at the time
    | 'state' // the ring and the nodes at the time
    | 'chain' // the causal chain
    | 'detail'; // omitted from summaries
  /** Whether this list shows the failure better than a diagram does. */
  readonly isPicture?: boolean;
  readonly title?: string;
  readonly lines: readonly Line[];
}

export type Line = string | EventLine | Referral;
export type EventLine = Moment & { readonly text: string };

/** A sentence around the option that explains another event, or any event if `event` is absent. */
export interface Referral {
  readonly before: string;
  readonly event?: number;
  readonly after: string;
}

/** What happened and why, in one paragraph. */
interface Headline {
  readonly role: 'headline';
  readonly text: string;
  /** The sentences of `text` that say why, if there are any. */
  readonly why: string;
}

interface Conflict extends ConflictTimeline<unknown> {
  readonly role: 'conflict';
}

/** The steps that led to the event or the failure. */
export interface Steps {
  readonly role: 'steps';
  /** Whose code ran the steps. */
  readonly code: 'built-in' | 'plug-in' | 'apps';
  readonly story: Story;
}

/** The hosts, messages and events behind an event of the cluster. */
export interface Diagram extends Drawing {
  readonly role: 'diagram';
  /** ID of the explained event. */
  readonly event: number;
  /** ID of the last event that the explanation covers. */
  readonly last: number;
  /** The tick at which the interval that the explanation covers begins. */
  readonly since: number;
  readonly key: string | undefined;
  /** IDs of the other events that the explanation depends on. */
  readonly keyEvents: readonly number[];
  /** IDs of the event and its nearest causes, latest first. */
  readonly chain: readonly number[];
  readonly disruptions: Disruptions;
}

export function headline(what: string, why: string): Headline {
  return { role: 'headline', text: `${what} ${why}`.trim(), why };
}

/** Returns the first section that has this role. */
export function sectionOf<Role extends Exclude<AnySection['role'], Section['role']>>(
  explanation: Explanation,
  role: Role,
) {
  return explanation.find(
    (section): section is Extract<AnySection, { role: Role }> => section.role === role,
  );
}

/** Returns the lists that have one of these roles and at least one line. */
export function listsOf(explanation: Explanation, ...roles: Section['role'][]): Section[] {
  return explanation
    .filter((section) => 'lines' in section)
    .filter(({ role, lines }) => roles.includes(role) && lines.length > 0);
}

/** An explainer's analysis of an event. */
export interface EventAnalysis {
  /** The root cause as one or more complete sentences, or empty if it is unknown. */
  readonly why: string;
  /** Sections that give the supporting evidence. */
  readonly parts: readonly Section[];
  readonly marks: readonly DiagramMark[];
  /** The nodes involved, most relevant first. */
  readonly nodes: readonly string[];
  /** IDs of other events that the explanation depends on. */
  readonly events?: readonly number[];
  /** The list of steps, and the sections that belong with it. */
  readonly steps?: Explanation;
  /** The start of the explained operation. If set, the causal chain omits other requests. */
  readonly start?: SimulationEvent | undefined;
}

/** The facts about a run that explainers need to format their findings. */
export interface ExplainContext extends TimedPlan {
  readonly scenario: Scenario;
  readonly trace: EventTrace;
  readonly changes: ActiveFaults;
}

/** Observes a replay of the run, then reports why one particular event happened. */
export interface Explainer extends TraceObserver {
  analyze(context: ExplainContext): EventAnalysis;
}

/** A period in which a network, clock or disk fault was active. */
export interface FaultSpan {
  readonly text: string;
  readonly start: Moment;
  /** Undefined if the fault was still active at the end of the interval. */
  readonly end: Moment | undefined;
}

export interface Disruptions {
  readonly outages: readonly Outage[];
  readonly ringChanges: readonly SimulationEvent[];
  readonly faults: readonly FaultSpan[];
  /** The report. It omits the faults that are still active, which have their own section. */
  readonly lines: readonly string[];
}
