/** The data that the CLI embeds in a page, and the messages between the page and its worker. */

import type { Stabilization } from '../data/stabilization';
import type { RingPlace } from '../../plugins/running/plugin-api';
import type { CompiledModule } from '../../plugins/loading/compiled-module';
import type { ConflictTimeline, TimelineRow } from '../../analysis/linearizability/format-conflict';
import type { CompiledProgram, SourceSite } from '../../runtime/process-types';
import type { Address } from '../../host/base/address';
import type { Scenario } from '../../scenario/model/scenario';
import type { EventColumns } from '../data/event-columns';
import type { QueueLengths } from '../data/queue-lengths';
import type { FaultBand } from '../data/fault-bands';
import type { Story } from '../../explain/model/story';
import type { Shape } from '../diagram/story-diagram';
import type { ScriptedResult } from './captions/scripted-results';
import type { StateTable } from './state-table';
import type { SubjectTable } from './subject-table';
import type { KeysResponse } from './key-holdings';
import type { PlacementRule } from './key-placement';
import type { MemberTable } from './member-timers';
import type { MessageClass } from './message-classes';
import type { ByPlugin } from '../../scenario/builder/plugins';

/** The input from which the viewer reproduces a run. */
export interface ViewerRun {
  readonly scenario: Scenario;
  readonly seed: string;
  /** For a real cluster, its events in base64, which replace the simulation, and notes to show. */
  readonly recorded?: { readonly events: string; readonly notes: readonly string[] };
  /** The compiled modules of the scenario's plug-ins. */
  readonly modules?: ByPlugin<CompiledModule | CompiledProgram>;
  /** The user's files in synchronous plug-ins, by path. A compiled program has its own. */
  readonly sources?: Readonly<Record<string, string>>;
  /** The compiled programs of the scenario's `apps`. */
  readonly programs?: readonly CompiledProgram[];
  /** The time limit of programs, if `scenario` ends earlier. Similar runs may need all of it. */
  readonly limitTicks?: number;
  /** The file or directory named on the command line. It labels the run in a comparison. */
  readonly given?: string;
  /** In a comparison, the settings in which this run differs from the other, by their paths. */
  readonly settings?: Readonly<Record<string, string>>;
  /** For a run with generated faults, the shell command that minimizes it. */
  readonly shrinkCommand?: string | undefined;
  /**
   * The fingerprint (a hash of all events) that the run had when it was saved or the page was
   * written, and the warning to show if the rerun has a different one.
   */
  readonly before?: { readonly fingerprint: string; readonly ifOther: string };
  /** The tick at which the viewer opens if no check failed. Defaults to an event of interest. */
  readonly moment?: number;
  /**
   * The exception that ends the run, as the CLI describes it, and the line of the user's code that
   * threw. A browser has no source maps.
   */
  readonly exception?: { readonly message: string; readonly site?: SourceSite | undefined };
}

/**
 * The result of one correctness check, or of one test of the course assignment, as the viewer lists
 * it.
 */
export interface ViewerCheck {
  readonly name: string;
  readonly result: 'pass' | 'fail' | 'unknown';
  /**
   * Whether the check is listed under `expectFailure`. If so, `result` is `pass` when the check
   * fails.
   */
  readonly isExpectedToFail?: boolean;
  /** Set for a test of the course, whose `text` continues the words "This test". */
  readonly isTest?: true;
  readonly text: string;
  /** Index of the first event that the check cites as evidence for its result, if any. */
  readonly event?: number | undefined;
  /** Whether the check failed, even if that was expected. If so, the worker can explain it. */
  readonly hasFailed: boolean;
}

export interface ViewerSection {
  readonly title: string;
  readonly lines: readonly string[];
}

/** How many of a scenario's fault steps the reruns have tested. */
export interface RerunProgress {
  readonly tested: number;
  readonly of: number;
}

/** The explanation of a failed check. */
export interface ViewerExplanation {
  /** The faults that the failure needs, and what each of them costs. */
  readonly needs: readonly ViewerSection[];
  /** What happened and why, in one paragraph. */
  readonly reason: string;
  /** The evidence that belongs on the first screen. */
  readonly sections: readonly ViewerSection[];
  /** The output of the `explain` command. */
  readonly report: readonly string[];
  /** What happened to a plug-in's key or member. It replaces the other evidence and the steps. */
  readonly table?: SubjectTable;
  /** For a failure of user code, the steps that led to it. They replace the other evidence. */
  readonly story?: ViewerStory | undefined;
  /** The remaining fields are absent if no single event shows the failure. */
  readonly cause?: FailureCause;
  readonly key?: string | undefined;
  /** The sequence diagram: that of the story, if there is one. */
  readonly picture?: Shape | undefined;
}

/** The worker formats a story, because the formatters would add 80 KB to the page's script. */
export interface ViewerStory extends Story {
  /** The lines below the headline. */
  readonly notes: readonly string[];
  readonly stuckLines: readonly string[];
}

export interface ExplanationResponse {
  /** Index of the check in `ViewerOutcome.checks`. */
  readonly check: number;
  readonly explanation: ViewerExplanation;
  /** The state of a plug-in after each step of the story, or else at the failure. */
  readonly states: readonly StateTable[];
  readonly ring: readonly PlacedNode[] | undefined;
}

/** A node on a plug-in's ring. If it is down, it has its last position and no pointers. */
export interface PlacedNode extends Required<RingPlace> {
  readonly node: number;
}

/**
 * The start time and messages of the explanation for a failed check. They can lie outside the
 * failing event's causal chain: for example, a stale read is explained by a write that never
 * reached the replica.
 */
export interface FailureCause {
  /** Index of the event that shows the failure. */
  readonly event: number;
  /** The earliest tick in the explanation. */
  readonly from: number;
  /** Indexes of the `sent` events of the messages in the explanation. */
  readonly messages: readonly number[];
}

/** The operations that made a `linearizable` check fail. */
export interface ViewerConflict extends Omit<ConflictTimeline<unknown>, 'rows'> {
  readonly rows: readonly (Omit<TimelineRow<unknown>, 'operation'> & {
    /** Index of the operation's last event; undefined if the viewer did not store that event. */
    readonly event: number | undefined;
  })[];
}

/** The results and events of a finished run. */
export interface ViewerOutcome {
  readonly hasPluginState?: boolean;
  /** Whether it is normal for a node to be unknown to its peers. */
  readonly hasPartialViews?: boolean;
  readonly zones?: readonly { readonly node: number; readonly zone: string }[];
  readonly fingerprint: string;
  /**
   * Total number of events in the run. It exceeds the number in `columns` if the run was too long
   * to store in full.
   */
  readonly events: number;
  readonly result: ViewerCheck['result'];
  readonly summary: string;
  /** The check results: failed checks first, then undecided ones, then passed ones. */
  readonly checks: readonly ViewerCheck[];
  readonly conflict: ViewerConflict | undefined;
  readonly faults: readonly FaultBand[];
  readonly scripted?: readonly ScriptedResult[];
  readonly queues?: readonly QueueLengths[];
  readonly stabilization?: Stabilization;
  /** Undefined if the viewer cannot see what the nodes store. */
  readonly placementRule: PlacementRule | undefined;
  /** The addresses of all nodes. */
  readonly nodes: readonly Address[];
  /** The class of each type in `columns.types`. */
  readonly messageClasses: readonly MessageClass[];
  readonly columns: EventColumns;
  /**
   * For each event, a 32-bit hash of all events up to it. Comparing these hashes finds where two
   * runs diverge.
   */
  readonly fingerprints: Int32Array<ArrayBuffer>;
}

/** A text description of an event, with the event's index in `EventColumns`. */
export interface DescribedEvent {
  readonly event: number;
  readonly text: string;
}

export interface EventDetails extends DescribedEvent {
  /** The event as plain data, which may say more than its text. */
  readonly fields: unknown;
  /** The chain of events that led to this event, most recent first. */
  readonly causes: readonly DescribedEvent[];
  readonly effects: readonly DescribedEvent[];
}

export type WorkerRequest =
  | { readonly run: ViewerRun }
  /**
   * Requests text descriptions of the event at index `describe` and of the events listed in
   * `effects`.
   */
  | { readonly describe: number; readonly effects: readonly number[] }
  | { readonly explain: number }
  /** Requests the explanation of the failed check with this index. */
  | { readonly explainCheck: number }
  /** Asks for that explanation now, without the remaining reruns. */
  | { readonly skipReruns: true }
  | StoreStatesRequest
  | KeysRequest
  | NarrationRequest
  | NodeStateRequest;

/** Requests the caption of the event at index `narrate`. */
export interface NarrationRequest {
  readonly narrate: number;
  /**
   * For the start of an operation, the index of the latest event. For a message, that of the event
   * that ends its flight, or -1.
   */
  readonly until?: number;
}

export interface Narration {
  readonly event: number;
  readonly what: string;
  /** Empty if the cause is not known. */
  readonly why: string;
}

/** Requests a node's internal state after the first `at` events. */
export interface NodeStateRequest {
  readonly stateOf: Address;
  readonly at: number;
}

/** Requests the state of a custom store on every node after the first `storeStatesAt` events. */
export interface StoreStatesRequest {
  readonly storeStatesAt: number;
  /** The key to list first. */
  readonly key: string;
  /** The nodes that must be among those shown, most important first. */
  readonly nodes: readonly Address[];
}

export interface NodeStateResponse {
  readonly node: Address;
  /** The node's internal state as plain data, or undefined if the node is down. */
  readonly state: unknown;
  /** For a failure detector whose timers the viewer knows, what replaces `members` in `state`. */
  readonly table?: MemberTable | undefined;
}

/** Requests the keys and their replicas' values just before the event at index `keysAt`. */
export interface KeysRequest {
  readonly keysAt: number;
  /** Only keys that contain this text are returned. */
  readonly text: string;
  /** The key whose replicas the ring shows; empty for none. */
  readonly selected: string;
}

export type WorkerResponse =
  | { readonly doneTicks: number }
  | { readonly outcome: ViewerOutcome }
  | { readonly details: EventDetails }
  | { readonly explained: number; readonly lines: readonly string[] }
  | { readonly reruns: RerunProgress }
  | { readonly failure: ExplanationResponse }
  | {
      readonly storeStates: StateTable;
      readonly ring: ExplanationResponse['ring'];
    }
  | { readonly keys: KeysResponse }
  | { readonly narration: Narration }
  | { readonly nodeState: NodeStateResponse }
  | { readonly problem: string };
