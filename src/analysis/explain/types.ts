/** Types shared by the explainers and the code that renders their output. */

import type { SimulationEvent } from '../../history/event';
import type { Scenario } from '../../scenario/model/scenario';
import type { EventTrace, TraceObserver } from './trace/event-trace';
import type { ActiveFaults } from './trace/active-faults';
import type { Outage } from '../state/lifecycles';
import type { Moment, TimedPlan } from './format/times';
import type { DiagramMark, Drawing } from './diagram/model';

/** A titled section of an explanation. Sections without lines are not printed. */
export interface Section {
  readonly title: string;
  readonly lines: readonly string[];
}

/** The rendered explanation of an event. */
export interface RenderedExplanation {
  /** The text and the diagram, wrapped to 80 columns. */
  readonly lines: readonly string[];
  /** The content of the SVG diagram; undefined if the explanation involves no nodes. */
  readonly picture?: Picture;
  /** What the viewer needs besides the picture; undefined if there is no picture. */
  readonly findings?: Findings;
  /** Replaces `findings` for an event of a user's program. */
  readonly story?: AppStory;
}

/** The calls and faults that led to an event of a user's program. */
export interface AppStory {
  readonly title: string;
  /** ID of the explained event. */
  readonly event: number;
  /** The file name of each machine's program. */
  readonly programs: Readonly<Record<string, string>>;
  readonly steps: readonly StoryStep[];
  readonly outages: readonly Outage[];
}

export interface StoryStep extends Moment {
  readonly role: 'call' | 'fault' | 'recovery' | 'failure' | 'note';
  /** The machine or node; empty for a fault of the network. */
  readonly host: string;
  /** The line of the program, as `file:line`; empty if there is none. */
  readonly source: string;
  readonly text: string;
  /** The reply to a call. */
  readonly result?: string;
  /** The number of steps that were omitted just before this one. */
  readonly omitted?: number;
}

/** The events and evidence behind an explanation. */
export interface Findings {
  /** ID of the explained event. */
  readonly event: number;
  /** ID of the last event that the explanation covers. */
  readonly last: number;
  /** The tick at which the interval that the explanation covers begins. */
  readonly since: number;
  readonly key: string | undefined;
  /** Every section except the causal chain and the causal slice. */
  readonly sections: readonly Section[];
  /** The causal slice, with one section per operation or event; empty if there is none. */
  readonly slice: readonly Section[];
  /** IDs of the other events that the explanation depends on. */
  readonly keyEvents: readonly number[];
  /** IDs of the event and its nearest causes, latest first. */
  readonly chain: readonly number[];
  readonly disruptions: Disruptions;
}

/** The content of the SVG version of an explanation. */
export interface Picture extends Drawing {
  /** The headline: what happened and why. */
  readonly title: string;
  readonly parts: readonly Section[];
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
  readonly slice?: readonly Section[];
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
