/** What happened to one key or one member on every node, as plain data. Reports and the viewer render it. */

import type { Source } from './story';

export interface Table {
  readonly role: 'table';
  readonly subject: { readonly kind: 'key' | 'member'; readonly name: string };
  /** The nodes that have a cell in each row. An opaque store has none. */
  readonly nodes: readonly string[];
  /** The nodes that the failure names. */
  readonly focus: readonly string[];
  /** Oldest first. */
  readonly rows: readonly TableRow[];
  /** The number of further rows, all more distant than these. */
  readonly omitted: number;
}

/** A call of a handler, a lost message, a fault, or the state in which the table ends. */
export interface TableRow {
  readonly kind: 'handler' | 'lost' | 'fault' | 'end';
  /** ID of the event that began the row, and of its last event. */
  readonly event: number;
  readonly lastEvent: number;
  readonly time: number;
  /** Nodes that did the same in quick succession share the row of the last. */
  readonly nodes: readonly string[];
  /** Such as `copy from n1`, `timer` or `crashed`. Empty if the effects say enough. */
  readonly input: string;
  /** For a lost message, whose name is the input. */
  readonly receivers: readonly string[];
  /** The part of the message that is about the subject. */
  readonly content?: string | undefined;
  /** The code that sent the message or set the timer. */
  readonly origin?: Origin | undefined;
  /** Such as `a duplicate` or `sent at 3 s`. */
  readonly notes: readonly string[];
  readonly effects: readonly Effect[];
  /** What each of the table's nodes held after the row. */
  readonly cells: readonly Cell[];
  /** The key's replicas, in the view of the row's node. */
  readonly replicas: readonly string[];
  /** 0 if the failure cites the row. A short report omits the most distant rows. */
  readonly distance: number;
}

export interface Origin {
  /** The kind of message that the handler received, or a name such as `timer` or `onOperation`. */
  readonly handler: string;
  readonly stack: Stack;
}

export interface Effect {
  readonly text: string;
  readonly stack: Stack;
}

/** A line of the user's code and its callers, innermost first. Empty if it is unknown. */
export type Stack = readonly Source[];

export type Cell =
  | { readonly state: 'value'; readonly value: string }
  | { readonly state: 'down' | 'absent' | 'recovering' | 'tombstone' | MemberState };

type MemberState = 'alive' | 'suspected' | 'removed' | 'left';
