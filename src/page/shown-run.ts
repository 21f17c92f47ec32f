/** What the command line puts into a page, and what the page and its simulator say to each other. */

import type { Address } from '../node/address';
import type { Scenario } from '../scenario/scenario';
import type { Columns } from './columns';
import type { FaultBand } from './fault-bands';
import type { KeysShown } from './key-holdings';

/** The run that a page shows. */
export interface ShownRun {
  readonly scenario: Scenario;
  readonly seed: string;
  /** What tells it from the one beside it: the file or folder that was given. */
  readonly given?: string;
  /** What it was when it ran before, if it did. */
  readonly before?: { readonly fingerprint: string; readonly ifOther: string };
  /** The tick that is shown at first, unless a check failed; otherwise the middle. */
  readonly moment?: number;
}

/** A check, or a test of the course, and what it came to. */
export interface ShownCheck {
  readonly name: string;
  readonly result: 'good' | 'short' | 'unknown';
  /** True for a check under `expectFailure`, whose `result` is `good` when the check fails. */
  readonly isExpectedToFail?: boolean;
  readonly text: string;
  /** The place of an event that shows it, where one does. */
  readonly event?: number | undefined;
  /** Present if the check failed at `event`, whether or not that was expected. */
  readonly cause?: FailureCause | undefined;
}

/**
 * What the explanation of a failure draws. This goes beyond the event's causal chain: a stale read
 * is explained by a write that did not reach it.
 */
export interface FailureCause {
  /** The earliest tick in the explanation. */
  readonly from: number;
  /** Indexes of the `sent` events of the messages in the explanation. */
  readonly messages: readonly number[];
}

/** What a run came to, and all that happened in it. */
export interface Outcome {
  readonly fingerprint: string;
  /** How many events there were; those after the kept ones are in no column. */
  readonly events: number;
  readonly result: ShownCheck['result'];
  readonly inWords: string;
  /** Those that fell short first. */
  readonly checks: readonly ShownCheck[];
  readonly faults: readonly FaultBand[];
  /** The nodes in the order of their places on the ring, as far as that is known. */
  readonly ring: readonly number[];
  readonly columns: Columns;
  /** Half of the fingerprint after each event: it is another one from where two runs part. */
  readonly prints: Int32Array<ArrayBuffer>;
}

/** An event in words; `event` is its place in the columns. */
export interface ToldEvent {
  readonly event: number;
  readonly text: string;
}

export interface Story extends ToldEvent {
  /** Each the cause of the one before it; and what the event brought about, in order. */
  readonly causes: readonly ToldEvent[];
  readonly effects: readonly ToldEvent[];
}

export type ToSimulator =
  | { readonly run: ShownRun }
  /** What came of an event is known to the page already. */
  | { readonly tell: number; readonly effects: readonly number[] }
  | { readonly explain: number }
  | KeysAsked
  | StateAsked;

/** What a node has inside once so many events have happened. */
export interface StateAsked {
  readonly stateOf: Address;
  readonly at: number;
}

export interface NodeStateShown {
  readonly node: Address;
  /** Plain data; undefined for a node that is down. */
  readonly state: unknown;
}

/** Which keys there are, and who has them, just before the event at a place. */
export interface KeysAsked {
  readonly keysAt: number;
  /** It is in their names. */
  readonly text: string;
}

export type FromSimulator =
  | { readonly doneTicks: number }
  | { readonly outcome: Outcome }
  | { readonly story: Story }
  | { readonly explained: number; readonly lines: readonly string[] }
  | { readonly keys: KeysShown }
  | { readonly inside: NodeStateShown }
  | { readonly problem: string };
