/** Events as a user of the library sees them: plain values, nodes by name. */

import { type Address, type MemberName, nodeName, type NodeName } from '../node/address';
import type { Kinded } from '../node/message';
import { nodeMessages } from '../node/node';
import type { Refusal } from '../node/ring/ring-events';
import type { Place } from '../node/ring/ring-state';
import type { DiskOperation } from '../node/host';
import type { LogFile } from '../node/storage/log-files';
import type { Outcome } from '../node/store/store-events';
import type { Version } from '../node/store/record';
import type { OperationName, OperationOptions, Reason } from '../node/store/store-messages';
import { DROP_REASONS, type DropReason, type EventView } from '../node/events';

/** What every event has. */
export interface EventBase {
  /** 1, 2, ... in the order in which events happened, those that were not kept included. */
  readonly id: number;
  /** The tick in which it happened. */
  readonly time: number;
  /** The id of the event that was being handled; 0 for what the scenario did. */
  readonly cause: number;
}

/** An event that happened on a node. */
export interface NodeEvent extends EventBase {
  readonly node: NodeName;
}

/**
 * A node came up, went down without a word (`crashed`) or after a goodbye (`stopped`), was paused
 * or resumed; or a client did (`clientStarted`, `clientCrashed`). `boot` is 1 for its first life.
 */
export interface LifeEvent extends NodeEvent {
  readonly kind:
    | 'started'
    | 'crashed'
    | 'stopped'
    | 'paused'
    | 'resumed'
    | 'clientStarted'
    | 'clientCrashed'
    /** What `clientStarted` was called: to be asked for by programs, never told. */
    | 'outsiderStarted';
  readonly boot: number;
}

/** A client's request reached a node, which then coordinates it. */
export interface CommandEvent extends Omit<InvokedEvent, 'kind'> {
  readonly kind: 'command';
}

/** An operator's command reached a node, which then coordinates the movement. */
export interface MoveCommandEvent extends NodeEvent {
  readonly kind: 'command';
  readonly move: 'addOwner' | 'removeOwner' | 'replaceOwner' | 'forceRemove';
  /** Who is to come or to go. */
  readonly member: MemberName;
  /** Whose place it is to take. */
  readonly replaced?: MemberName;
  /** All nodes that `forceRemove` names; `member` is the first. */
  readonly members?: readonly MemberName[];
}

/** A line for the log, of a node or (without one) of the scenario. */
export interface NoteEvent extends EventBase {
  readonly kind: 'note';
  readonly node: NodeName | undefined;
  readonly text: string;
}

/** A step of the plan changed something about the world: links, or a clock or disk of `node`. */
export interface ChangedEvent extends EventBase {
  readonly kind: 'changed';
  readonly node: NodeName | undefined;
  /** The step's id. */
  readonly step: string;
  /** What it did, in words. */
  readonly text: string;
}

/** A timer fired; `number` is its data. */
export interface TimerEvent extends NodeEvent {
  readonly kind: 'timer';
  readonly timer: string;
  readonly number: number;
}

/** A storage operation was acknowledged. */
export interface StoredEvent extends NodeEvent {
  readonly kind: 'stored';
  readonly token: number;
}

/** A message was handed to the network, `bytes` long when encoded. */
export interface SentEvent extends NodeEvent {
  readonly kind: 'sent';
  readonly to: NodeName;
  readonly type: string;
  readonly bytes: number;
  /** What it said: its fields, nodes by name. Not given in histories that were kept before it was. */
  readonly message?: Readonly<Record<string, unknown>>;
}

/** It arrived; its `cause` is its `sent` event. */
export interface DeliveredEvent extends NodeEvent {
  readonly kind: 'delivered';
  readonly from: NodeName;
  readonly type: string;
}

/** It was lost by chance; its `cause` is its `sent` event, `node` its sender. */
export interface LostEvent extends NodeEvent {
  readonly kind: 'lost';
  readonly to: NodeName;
  readonly type: string;
}

/** It was refused by a limit or had nobody to go to; `cause` and `node` as in `lost`. */
export interface DroppedEvent extends NodeEvent {
  readonly kind: 'dropped';
  readonly to: NodeName;
  readonly type: string;
  readonly reason: DropReason;
}

/** An event that happened on a member: clients are none. */
export interface EventOnMember extends NodeEvent {
  readonly node: MemberName;
}

/** An introducer came up, and with it a group. */
export interface GroupStartedEvent extends EventOnMember {
  readonly kind: 'groupStarted';
}

/** A node came up and asked an introducer for the first time. */
export interface JoinTriedEvent extends EventOnMember {
  readonly kind: 'joinTried';
  readonly introducer: MemberName;
}

/** A node came up in the view of all nodes of which this is said, and knew them. */
export interface KnewAllEvent extends EventOnMember {
  readonly kind: 'knewAll';
  /** How many they are, itself included. */
  readonly members: number;
}

/**
 * A member entered the view of `node` (`joined`), is there under a newer incarnation (`returned`),
 * was taken out (`removed`), or said goodbye (`left`).
 */
export interface MemberEvent extends EventOnMember {
  readonly kind: 'joined' | 'returned' | 'removed' | 'left';
  readonly member: MemberName;
  readonly incarnation: number;
}

/** A member was not heard of for TFAIL, or was heard of again before it was removed. */
export interface SuspicionEvent extends EventOnMember {
  readonly kind: 'suspected' | 'aliveAgain';
  readonly member: MemberName;
}

/** A coordinator took an operation on. */
export interface InvokedEvent extends NodeEvent {
  readonly kind: 'invoked';
  readonly operation: OperationName;
  readonly key: string;
  /** What is to be written; empty for read and delete unless the client expects one. */
  readonly value: string;
  readonly client: number;
  /** The number of the operation in the run, from 1: the course's transID. */
  readonly request: number;
  /** What its client said beside, where it did. */
  readonly options?: OperationOptions;
}

/** A client, `node`, began an operation. */
export interface AskedEvent extends Omit<InvokedEvent, 'kind'> {
  readonly kind: 'asked';
}

/** It ended for the client: `unknown` where nobody answered in time. */
export interface AnsweredEvent extends Omit<InvokedEvent, 'kind'> {
  readonly kind: 'answered';
  readonly outcome: Outcome;
  /** Why it was not carried out, as far as an answer told; empty where it was. */
  readonly reason: Reason;
}

/**
 * A replica did its part of an operation, or refused (`served`); a coordinator came to its end
 * (`completed`). `value` is what was written or read.
 */
export interface OutcomeEvent extends Omit<InvokedEvent, 'kind'> {
  readonly kind: 'served' | 'completed';
  readonly outcome: Outcome;
  /** Why it was not carried out; empty where it was. */
  readonly reason: Reason;
  /**
   * `served`: what the replica has for the key now. `completed`: what was read or written; whoever
   * acknowledged a write has that or a newer one. All zeros where there is none.
   */
  readonly version: Version;
  /**
   * `completed`, of a put that is ok: the value that was there before, or nothing; not given where it is known no
   * more, since an attempt before was carried out.
   */
  readonly replaced?: readonly string[];
}

/** A copy that stabilization made is stored on `node`. */
export interface CopiedEvent extends NodeEvent {
  readonly kind: 'copied';
  readonly key: string;
  readonly from: NodeName;
  /** What `node` has for the key now. */
  readonly version: Version;
}

/** A key that `node` owns no longer is gone from its storage, its owners having acknowledged it. */
export interface HandedOffEvent extends NodeEvent {
  readonly kind: 'handedOff';
  readonly key: string;
}

/** The clock guard found the node's wall clock off by more than `maxClockOffset`. */
export interface ClockSkewedEvent extends NodeEvent {
  readonly kind: 'clockSkewed';
  readonly direction: 'ahead' | 'behind';
  /** Distance from the cluster's time. */
  readonly ticks: number;
}

/** The node's wall clock agrees with the cluster again. */
export interface ClockRecoveredEvent extends NodeEvent {
  readonly kind: 'clockRecovered';
}

/** The node has started to reject writes or copies because of `maxMemory`. */
export interface MemoryFullEvent extends NodeEvent {
  readonly kind: 'memoryFull';
}

/** A remembered reply had to make room; a duplicate of its request would now be carried out. */
export interface ReplyForgottenEvent extends NodeEvent {
  readonly kind: 'replyForgotten';
  readonly client: number;
  readonly request: number;
}

/** `node` keeps a write for a replica that did not take it. */
export interface HintedEvent extends NodeEvent {
  readonly kind: 'hinted';
  readonly key: string;
  /** The replica that it is for. */
  readonly home: NodeName;
  readonly version: Version;
}

/** That replica has it now, or something newer; or it is given up, too old or for one that left the ring. */
export interface HintEndedEvent extends NodeEvent {
  readonly kind: 'hintDelivered' | 'hintExpired';
  readonly key: string;
  readonly home: NodeName;
}

/** `node` read something newer than a replica has, and sends it that. */
export interface RepairingEvent extends NodeEvent {
  readonly kind: 'repairing';
  readonly key: string;
  readonly to: NodeName;
  readonly version: Version;
}

/** A tombstone whose grace is over is gone from the storage of `node`. */
export interface PurgedEvent extends NodeEvent {
  readonly kind: 'purged';
  readonly key: string;
  readonly version: Version;
}

/** `node` compared a list of keys of another replica with its own: so many were not the same. */
export interface SyncedEvent extends NodeEvent {
  readonly kind: 'synced';
  readonly with: NodeName;
  readonly differing: number;
}

/** `node`, which had lost what it stored, has all of it from the others: another replica may be lost. */
export interface RebuiltEvent extends NodeEvent {
  readonly kind: 'rebuilt';
}

/** `node` reached a step of bootstrap or admission (production preset only). */
export interface StartupEvent extends NodeEvent {
  readonly kind: 'startup';
  readonly step: 'waiting' | 'created' | 'joined' | 'rolledBack' | 'reset' | 'restored' | 'halted';
  /** The line that `serve` logs. */
  readonly text: string;
}

/** `node` cannot connect to a peer (production preset only). */
export interface PeerFailedEvent extends NodeEvent {
  readonly kind: 'peerFailed';
  readonly address: string;
  /** Empty if the peer does not respond. */
  readonly rejection: string;
}

/** `node` goes by another version of the operator's ring. */
export interface RingChangedEvent extends NodeEvent {
  readonly kind: 'ringChanged';
  /** Rises with each version. */
  readonly epoch: number;
  /** 32 bits over the tokens of its rings and whose they are. */
  readonly checksum: number;
  /** Who made the version, and in which of its lives. */
  readonly coordinator: NodeName;
  readonly boot: number;
  /** Owners now that were none at the start; owners at the start that are none now. */
  readonly added: readonly NodeName[];
  readonly taken: readonly NodeName[];
  /** Of owners that have the tokens of another node in the place of their own: whose. */
  readonly places: readonly PlaceOfNode[];
  /** Who is to come or to go: the first does now, the others wait for their turn. */
  readonly moving: readonly NodeName[];
  /** Of those who are to come: the owner whose place each takes, where it takes one's. */
  readonly replacing: readonly PlaceOfNode[];
}

/** A node that takes, or has taken, the place of another on the ring. */
export interface PlaceOfNode {
  readonly node: NodeName;
  readonly of: NodeName;
}

/** `node` did not carry out an operator's command about `member`, or gave it up. */
export interface MoveRefusedEvent extends NodeEvent {
  readonly kind: 'moveRefused';
  readonly member: MemberName;
  readonly reason: Refusal;
}

/** `node` read back so many records from its log after a start; `recalled` says which. */
export interface RecoveredEvent extends NodeEvent {
  readonly kind: 'recovered';
  readonly records: number;
}

/** A record that `node` read back, right after `recovered`. */
export interface RecalledEvent extends NodeEvent {
  readonly kind: 'recalled';
  readonly key: string;
  readonly version: Version;
}

/** The log of `node` is to forget a key: from here on it may be gone. */
export interface RemovingEvent extends NodeEvent {
  readonly kind: 'removing';
  readonly key: string;
}

/** The end of the log of `node`, from this offset on, was no whole entry, and was cut off. */
export interface TornTailEvent extends NodeEvent {
  readonly kind: 'tornTail';
  readonly offset: number;
  readonly bytes: number;
}

/** A file of `node` is damaged from this offset on: the node starts with nothing of its storage. */
export interface StorageDamagedEvent extends NodeEvent {
  readonly kind: 'storageDamaged';
  readonly file: LogFile;
  readonly offset: number;
}

/** A file of `node` is in a later version of the format than the program knows: the node ends. */
export interface StorageNewerEvent extends NodeEvent {
  readonly kind: 'storageNewer';
  readonly file: LogFile;
  readonly version: number;
}

/** The disk of `node` failed to do something, of a file where one is named: the node ends. */
export interface DiskFailedEvent extends NodeEvent {
  readonly kind: 'diskFailed';
  readonly operation: DiskOperation['kind'];
  readonly file: string;
}

/** `node` begins to write a snapshot of so many records, or has one in the place of its log. */
export interface SnapshotEvent extends NodeEvent {
  readonly kind: 'snapshotBegun' | 'snapshotTaken';
  readonly records: number;
}

/** What happened, told apart by its `kind`. */
export type SimulationEvent =
  | LifeEvent
  | CommandEvent
  | MoveCommandEvent
  | RingChangedEvent
  | MoveRefusedEvent
  | NoteEvent
  | ChangedEvent
  | TimerEvent
  | StoredEvent
  | SentEvent
  | DeliveredEvent
  | LostEvent
  | DroppedEvent
  | GroupStartedEvent
  | JoinTriedEvent
  | KnewAllEvent
  | MemberEvent
  | SuspicionEvent
  | AskedEvent
  | AnsweredEvent
  | InvokedEvent
  | OutcomeEvent
  | CopiedEvent
  | HandedOffEvent
  | ReplyForgottenEvent
  | ClockSkewedEvent
  | ClockRecoveredEvent
  | MemoryFullEvent
  | HintedEvent
  | HintEndedEvent
  | RepairingEvent
  | PurgedEvent
  | SyncedEvent
  | StartupEvent
  | PeerFailedEvent
  | RebuiltEvent
  | RecoveredEvent
  | RecalledEvent
  | RemovingEvent
  | TornTailEvent
  | StorageDamagedEvent
  | StorageNewerEvent
  | DiskFailedEvent
  | SnapshotEvent;

/** The name of a kind of event. */
export type EventKind = SimulationEvent['kind'];

/** The events of some kinds. */
export type EventOf<K extends EventKind> = Narrowed<SimulationEvent, K>;

type Narrowed<E, K> = E extends { readonly kind: infer Own }
  ? [Own & K] extends [never]
    ? never
    : E & { readonly kind: Own & K }
  : never;

/** The event that a sink was shown, as a value of its own. */
export function eventOf(view: EventView): SimulationEvent {
  const { id, time, cause, kind } = view;
  const node = view.node === 0 ? undefined : nodeName(view.node);
  // Told apart by its kind, which types cannot follow through a table.
  return { kind, id, time, node, cause, ...detailsOf(view) } as SimulationEvent;
}

function detailsOf(view: EventView): object {
  const { kind, a, b, data } = view;
  switch (kind) {
    case 'started':
    case 'crashed':
    case 'stopped':
    case 'paused':
    case 'resumed':
    case 'clientStarted':
    case 'clientCrashed':
      return { boot: a };
    case 'note':
      return { text: (data as { text: string }).text };
    case 'timer':
      return { timer: data, number: a };
    case 'stored':
      return { token: a };
    case 'sent':
      return { to: nodeName(a), type: typeOf(view), bytes: b, ...messageOf(view) };
    case 'delivered':
      return { from: nodeName(a), type: typeOf(view) };
    case 'lost':
      return { to: nodeName(a), type: typeOf(view) };
    case 'dropped':
      return { to: nodeName(a), type: typeOf(view), reason: DROP_REASONS[b] };
    case 'command':
      return commandOf(data as { readonly kind: string });
    default:
      return namedFields(data as Readonly<Record<string, unknown>>);
  }
}

/** A client's operation, or what an operator wants of the ring. */
function commandOf(command: { readonly kind: string }): object {
  if (command.kind === 'operation') return namedFields(command);
  const fields: Partial<MoveCommandEvent> = nodeMessages.plain(command);
  return { move: command.kind, member: fields.members?.[0], ...fields };
}

const ADDRESSES = [
  'member',
  'from',
  'introducer',
  'coordinator',
  'added',
  'taken',
  'moving',
  'places',
  'replacing',
  'home',
  'to',
  'with',
];

function namedFields(recorded: Readonly<Record<string, unknown>>): object {
  const fields = Object.entries(recorded).filter(([field]) => field !== 'kind');
  return Object.fromEntries(
    fields.map(([field, value]) => [
      field,
      ADDRESSES.includes(field) ? namesOf(value as Named | readonly Named[]) : value,
    ]),
  );
}

/** An address, or who has whose place. */
type Named = Address | Place;

function namesOf(named: Named | readonly Named[]): unknown {
  if (typeof named === 'number') return nodeName(named);
  if ('of' in named) return { node: nodeName(named.node), of: nodeName(named.of) };
  return named.map(namesOf);
}

/** The name of the type of the message that an event is about. */
export function typeOf({ c: number, messages = nodeMessages }: EventView): string {
  return messages.nameOf(number);
}

function messageOf({ data, messages = nodeMessages }: EventView): Pick<SentEvent, 'message'> {
  return data === undefined ? {} : { message: messages.plain(data as Kinded) };
}
