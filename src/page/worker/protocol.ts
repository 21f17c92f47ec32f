/** The data that the CLI embeds in a page, and the messages between the page and its worker. */

import type { Address } from '../../node/address';
import type { Scenario } from '../../scenario/model/scenario';
import type { EventColumns } from '../data/event-columns';
import type { FaultBand } from '../data/fault-bands';
import type { KeysResponse } from './key-holdings';

/** The input from which the viewer reproduces a run. */
export interface ViewerRun {
  readonly scenario: Scenario;
  readonly seed: string;
  /** The file or directory named on the command line. It labels the run in a comparison. */
  readonly given?: string;
  /** For a saved run: its recorded fingerprint, and the warning to show if the rerun differs. */
  readonly before?: { readonly fingerprint: string; readonly ifOther: string };
  /** The tick to open at if no check failed. Defaults to the middle of the run. */
  readonly moment?: number;
}

/** The result of a check or of a course test. */
export interface ViewerCheck {
  readonly name: string;
  readonly result: 'good' | 'short' | 'unknown';
  /** True for a check under `expectFailure`, whose `result` is `good` when the check fails. */
  readonly isExpectedToFail?: boolean;
  readonly text: string;
  /** Index of the first evidence event, if there is one. */
  readonly event?: number | undefined;
  /** Present if the check failed at `event`, whether or not that was expected. */
  readonly cause?: FailureCause | undefined;
}

/**
 * The time span and messages that explain a failed check. They go beyond the event's causal chain:
 * for example, a stale read is explained by a write that never reached the replica.
 */
export interface FailureCause {
  /** The earliest tick in the explanation. */
  readonly from: number;
  /** Indexes of the `sent` events of the messages in the explanation. */
  readonly messages: readonly number[];
}

/** The results and events of a finished run. */
export interface ViewerOutcome {
  readonly fingerprint: string;
  /** Total number of events. It exceeds the length of `columns` if the history was truncated. */
  readonly events: number;
  readonly result: ViewerCheck['result'];
  readonly summary: string;
  /** Sorted by result: failed, undecided, passed. */
  readonly checks: readonly ViewerCheck[];
  readonly faults: readonly FaultBand[];
  /** Node addresses, ordered by their first token on the ring. */
  readonly ring: readonly number[];
  readonly columns: EventColumns;
  /** 32 bits of the run's cumulative hash after each event, used to find where two runs diverge. */
  readonly fingerprints: Int32Array<ArrayBuffer>;
}

/** The description of an event. `event` is its index in the columns. */
export interface DescribedEvent {
  readonly event: number;
  readonly text: string;
}

export interface EventDetails extends DescribedEvent {
  /** The causal chain, latest first. */
  readonly causes: readonly DescribedEvent[];
  readonly effects: readonly DescribedEvent[];
}

export type WorkerRequest =
  | { readonly run: ViewerRun }
  /** Requests descriptions of an event and of its effects, which the page has already computed. */
  | { readonly describe: number; readonly effects: readonly number[] }
  | { readonly explain: number }
  | KeysRequest
  | NodeStateRequest;

/** Requests a node's internal state after the first `at` events. */
export interface NodeStateRequest {
  readonly stateOf: Address;
  readonly at: number;
}

export interface NodeStateResponse {
  readonly node: Address;
  /** Plain data, or undefined if the node is down. */
  readonly state: unknown;
}

/** Requests the keys and their replicas' values just before the event at index `keysAt`. */
export interface KeysRequest {
  readonly keysAt: number;
  /** Only keys that contain this text are returned. */
  readonly text: string;
}

export type WorkerResponse =
  | { readonly doneTicks: number }
  | { readonly outcome: ViewerOutcome }
  | { readonly story: EventDetails }
  | { readonly explained: number; readonly lines: readonly string[] }
  | { readonly keys: KeysResponse }
  | { readonly nodeState: NodeStateResponse }
  | { readonly problem: string };
