/** The public event types: plain objects that identify nodes by name. */

import { type Address, type MemberName, nodeName, type NodeName } from '../host/base/address';
import { nodeMessages } from '../node/node';
import type { RingRejectionReason } from '../hash-table/ring/consensus/ring-events';
import type { NodeZone } from '../hash-table/ring/placement/zones';
import type { TokenAssignment } from '../hash-table/ring/consensus/ring-state';
import type { DiskOperation } from '../host/host';
import type { LogFile } from '../hash-table/storage/file-names';
import type { AtomicCommand, Outcome } from '../hash-table/messages/store-events';
import type { Version } from '../host/stored-record';
import type { CommandEffect } from '../hash-table/requests/linearizable/messages';
import type {
  OperationName,
  OperationOptions,
  Reason,
} from '../hash-table/messages/store-messages';
import type { DropReason, EventView, FaultEffect, Service } from '../host/base/events';
import type { ChangeResult } from '../hash-table/data/change';
// Keeps the catalogs' additions to `EventData` in the published declarations.
import '../node/cluster/catalogs';
import type * as App from '../scenario/model/app-events';

/** The fields common to all events. */
export interface EventBase {
  /**
   * The event's sequence number, starting at 1. Recorded IDs have gaps if the history does not keep
   * every kind of event.
   */
  readonly id: number;
  /** The tick at which the event happened. */
  readonly time: number;
  /** ID of the event that caused this one, or 0 if the scenario caused it. */
  readonly cause: number;
}

/** An event that happened on a node. */
export interface NodeEvent extends EventBase {
  readonly node: NodeName;
}

/**
 * A node or client changed its state; `stopped` is a graceful shutdown. `boot` counts starts, beginning at 1.
 */
export interface LifecycleEvent extends NodeEvent {
  readonly kind:
    'started' | 'crashed' | 'stopped' | 'paused' | 'resumed' | 'clientStarted' | 'clientCrashed';
  readonly boot: number;
  /**
   * Set on the `crashed` event that ends a boot of a real node: `exited` if the node stopped, and
   * `unrecorded` if only its recording is known to have ended.
   */
  readonly ending?: 'exited' | 'unrecorded';
}

/** A client's request reached a node, which coordinates or forwards it. */
export interface CommandEvent extends Omit<InvokedEvent, 'kind'> {
  readonly kind: 'command';
}

/** An operator's command reached a node, which then coordinates the ring change. */
export interface MoveCommandEvent extends NodeEvent {
  readonly kind: 'command';
  readonly move: 'addOwner' | 'removeOwner' | 'replaceOwner' | 'forceRemove';
  /** The node that joins or leaves the ring. */
  readonly member: MemberName;
  /** For `replaceOwner`, the node being replaced. */
  readonly replaced?: MemberName;
  /** All nodes that `forceRemove` names; `member` is the first. */
  readonly members?: readonly MemberName[];
}

/** A log message from a node, or from the scenario if `node` is undefined. */
export interface NoteEvent extends EventBase {
  readonly kind: 'note';
  readonly node: NodeName | undefined;
  readonly text: string;
}

/**
 * A fault step changed the network or the load, or the clock or disk of `node`.
 * `fault` and the fields after it say what a step did to `node`.
 */
export interface ChangedEvent extends EventBase, FaultEffect {
  readonly kind: 'changed';
  readonly node: NodeName | undefined;
  /** ID of the fault step. */
  readonly step: string;
  /** A description of the change, for people. Its wording may change. */
  readonly text: string;
}

/** A timer fired. `number` is the argument with which it was set. */
export interface TimerEvent extends NodeEvent {
  readonly kind: 'timer';
  readonly timer: string;
  readonly number: number;
}

/** A disk operation that the node submitted has completed. `token` identifies the operation. */
export interface StoredEvent extends NodeEvent {
  readonly kind: 'stored';
  readonly token: number;
}

/** A message was handed to the network. `bytes` is its encoded size. */
export interface SentEvent extends NodeEvent {
  readonly kind: 'sent';
  readonly to: NodeName;
  readonly type: string;
  readonly bytes: number;
  /**
   * The message's fields, with nodes given by name. Absent in histories saved by older releases.
   */
  readonly message?: Readonly<Record<string, unknown>>;
}

/**
 * A message was handled. `cause` is the ID of its `sent` event. The fields of `Service` are set on
 * nodes with `cluster.cpu`.
 */
export interface DeliveredEvent extends NodeEvent, Partial<Service> {
  readonly kind: 'delivered';
  readonly from: NodeName;
  readonly type: string;
}

/**
 * A message was lost at random. `cause` is the ID of its `sent` event, and `node` is the sender.
 */
export interface LostEvent extends NodeEvent {
  readonly kind: 'lost';
  readonly to: NodeName;
  readonly type: string;
}

/**
 * A message was dropped for the given `reason`. `cause` is the ID of its `sent` event, and `node`
 * is the sender.
 */
export interface DroppedEvent extends NodeEvent {
  readonly kind: 'dropped';
  readonly to: NodeName;
  readonly type: string;
  readonly reason: DropReason;
}

/** An event that happened on a cluster member, not on a client. */
export interface EventOnMember extends NodeEvent {
  readonly node: MemberName;
}

/** An introducer formed a new membership group. */
export interface GroupStartedEvent extends EventOnMember {
  readonly kind: 'groupStarted';
}

/** A node sent its first join request. */
export interface JoinTriedEvent extends EventOnMember {
  readonly kind: 'joinTried';
  readonly introducer: MemberName;
}

/**
 * With `start: converged`, a node started with the other initial nodes already in its view.
 */
export interface KnewAllEvent extends EventOnMember {
  readonly kind: 'knewAll';
  /** The number of nodes in the preloaded membership list, including this one. */
  readonly members: number;
}

/**
 * The view of `node` changed: a member was added (`joined`), came back with a newer incarnation
 * (`returned`), was declared dead (`removed`), or left gracefully (`left`).
 */
export interface MemberEvent extends EventOnMember {
  readonly kind: 'joined' | 'returned' | 'removed' | 'left';
  readonly member: MemberName;
  readonly incarnation: number;
}

/** A member was suspected of having failed, or the suspicion was cleared before its removal. */
export interface SuspicionEvent extends EventOnMember {
  readonly kind: 'suspected' | 'aliveAgain';
  readonly member: MemberName;
}

/** A coordinator started an operation. */
export interface InvokedEvent extends NodeEvent {
  readonly kind: 'invoked';
  readonly operation: OperationName;
  readonly key: string;
  /**
   * The value to write. For a read or delete, the value that the client expects to find, or empty
   * if it expects none.
   */
  readonly value: string;
  readonly client: number;
  /** The operation's request number, starting at 1. The course calls it transID. */
  readonly request: number;
  /** Per-operation options, if the client set any. */
  readonly options?: OperationOptions;
}

/** What the recordings of a real cluster show about an atomic change. Null stands for no value. */
export interface RecordedChange {
  /** The value that the change found; undefined if it is not known. */
  readonly found?: string | null | undefined;
  /** The value that the change left; undefined if it wrote nothing, or that is not known. */
  readonly written?: string | null | undefined;
}

/** A client started an operation. `node` is the client. */
export interface AskedEvent extends Omit<InvokedEvent, 'kind'> {
  readonly kind: 'asked';
  /** Set for an atomic change in a recording. */
  readonly change?: RecordedChange | undefined;
  /** Set for a generated command such as APPEND or a lock operation; `operation` is then `update`. */
  readonly command?: AtomicCommand | undefined;
}

/** A simulated gRPC client sent a write again with the same request ID (production preset only). `node` is the client. */
export interface RetriedEvent extends NodeEvent {
  readonly kind: 'retried';
  readonly client: number;
  readonly request: number;
}

/** An operation finished on the client. The outcome is `unknown` if it timed out. */
export interface AnsweredEvent extends Omit<InvokedEvent, 'kind'> {
  readonly kind: 'answered';
  readonly outcome: Outcome;
  /** Why the operation failed, if a response gave a reason. Empty on success. */
  readonly reason: Reason;
  /** For a read under vector clocks, all values that it returned, newest first. */
  readonly siblings?: readonly string[] | undefined;
  /** Set for an atomic change in a recording. */
  readonly change?: RecordedChange | undefined;
  /** Set for a generated command such as APPEND or a lock operation; `operation` is then `update`. */
  readonly command?: AtomicCommand | undefined;
  /** The result of `command`, if it was decided. */
  readonly result?: ChangeResult | undefined;
}

/**
 * A replica applied or rejected an operation (`served`), or a coordinator finished one
 * (`completed`). `value` is the value written or read.
 */
export interface OutcomeEvent extends Omit<InvokedEvent, 'kind'> {
  readonly kind: 'served' | 'completed';
  readonly outcome: Outcome;
  /** Why the operation failed. Empty on success. */
  readonly reason: Reason;
  /** For a read under vector clocks, all values that it returned, newest first. */
  readonly siblings?: readonly string[] | undefined;
  /**
   * For `served`, the version that the replica now stores. For `completed`, the version read or
   * written; every replica that acknowledged a write has this version or a newer one. All zeros if
   * there is no version.
   */
  readonly version: Version;
  /**
   * The value that a successful put overwrote, as a one-element list; an empty list if the key did
   * not exist. Only `completed` events have it, and not if an earlier attempt of the same put had
   * already been applied.
   */
  readonly replaced?: readonly string[];
}

/** `node` stored a record that another node sent to it for re-replication or in a round of consensus. */
export interface CopiedEvent extends NodeEvent {
  readonly kind: 'copied';
  readonly key: string;
  readonly from: NodeName;
  /** The version that `node` now stores. */
  readonly version: Version;
}

/** `node` dropped a key that it no longer owns, after the new owners acknowledged storing it. */
export interface HandedOffEvent extends NodeEvent {
  readonly kind: 'handedOff';
  readonly key: string;
}

/**
 * The node found that its wall clock differs from the cluster's time by more than `maxClockOffset`.
 */
export interface ClockSkewedEvent extends NodeEvent {
  readonly kind: 'clockSkewed';
  readonly direction: 'ahead' | 'behind';
  /** The offset from the cluster's time, in ticks. */
  readonly ticks: number;
}

/** The node's wall clock agrees with the cluster again. */
export interface ClockRecoveredEvent extends NodeEvent {
  readonly kind: 'clockRecovered';
}

/** A read was a hit or a miss in the client's cache (production preset only). */
export interface CacheReadEvent extends NodeEvent {
  readonly kind: 'cacheRead';
  readonly request: number;
  readonly key: string;
  /** `prefetchHit` is the first hit on a prefetched entry. */
  readonly result: 'hit' | 'prefetchHit' | 'miss';
}

/** A client stored the result of a read or a prefetch in its cache (production preset only). */
export interface CacheFilledEvent extends NodeEvent {
  readonly kind: 'cacheFilled';
  readonly request: number;
  readonly key: string;
  /** The node that replied. */
  readonly from: NodeName;
  readonly version: Version;
}

/** A client learned from a node that a key has changed, and removed the key from its cache (production preset only). */
export interface CacheInvalidatedEvent extends NodeEvent {
  readonly kind: 'cacheInvalidated';
  readonly key: string;
  readonly from: NodeName;
}

/** A client began to read a key that it expects to need soon (production preset only). */
export interface PrefetchingEvent extends NodeEvent {
  readonly kind: 'prefetching';
  readonly request: number;
  readonly key: string;
}

/** The node has reached `maxMemory` and has started to reject writes or replicated records. */
export interface MemoryFullEvent extends NodeEvent {
  readonly kind: 'memoryFull';
}

/**
 * A replica evicted a cached reply, so it would apply a retry again.
 */
export interface ReplyForgottenEvent extends NodeEvent {
  readonly kind: 'replyForgotten';
  readonly client: number;
  readonly request: number;
}

/** For lack of memory, a replica forgot request IDs early, so a gRPC retry may be applied again (production preset only). */
export interface RequestIdsEvictedEvent extends NodeEvent {
  readonly kind: 'requestIdsEvicted';
}

/** For lack of memory, a replica forgot a recent write, so a retry may end as unknown. */
export interface ReceiptEvictedEvent extends NodeEvent {
  readonly kind: 'receiptEvicted';
  readonly key: string;
  /** How long the replica had remembered the write, in ticks. */
  readonly ticks: number;
}

/**
 * With vector clocks, one replica has stored a write, and its coordinator starts to replicate the
 * resulting record.
 */
export interface PreparedEvent extends NodeEvent {
  readonly kind: 'prepared';
  readonly client: number;
  readonly request: number;
  readonly key: string;
}

/** A replica stored its promise to reject the versions of a key that are below `ballot`. */
export interface PromisedEvent extends NodeEvent {
  readonly kind: 'promised';
  readonly key: string;
  /** The version that the round of consensus will give the key. */
  readonly ballot: Version;
}

/** A quorum promised a ballot, so the key's coordinator applied a batch of operations. */
export interface ProposedEvent extends Omit<PromisedEvent, 'kind'> {
  readonly kind: 'proposed';
  /** The newest version that the quorum had, to which the operations were applied. */
  readonly base: Version;
  /** The number of writes that were applied. If it is 0, the ballot only replaces the version. */
  readonly changes: number;
  /** The writes that were executed, in order, including those whose condition was not met. */
  readonly effects: readonly CommandEffect[];
}

/** A round of consensus on a key ended at its coordinator. */
export interface RoundEndedEvent extends Omit<PromisedEvent, 'kind'> {
  readonly kind: 'roundEnded';
  /** Why the round failed. Empty if a quorum stored its result. */
  readonly reason: Reason;
}

/** `node` stored a hint for a replica that did not acknowledge a write. */
export interface HintedEvent extends NodeEvent {
  readonly kind: 'hinted';
  readonly key: string;
  /** The replica that the hint is for. */
  readonly home: NodeName;
  readonly version: Version;
}

/** A hint was delivered, or it expired because it was too old, or its replica left the ring or refused it. */
export interface HintEndedEvent extends NodeEvent {
  readonly kind: 'hintDelivered' | 'hintExpired';
  readonly key: string;
  readonly home: NodeName;
}

/** Read repair: `node` is sending a newer version to a stale replica. */
export interface RepairingEvent extends NodeEvent {
  readonly kind: 'repairing';
  readonly key: string;
  readonly to: NodeName;
  readonly version: Version;
}

/** `node` stored a tombstone that it will purge. Kept from the level `protocol` on. */
export interface TombstonedEvent extends NodeEvent {
  readonly kind: 'tombstoned';
  readonly key: string;
  readonly version: Version;
}

/** `node` keeps tombstones for only `ticks`, because `member` is short of memory. */
export interface RetentionShortenedEvent extends NodeEvent {
  readonly kind: 'retentionShortened';
  readonly member: NodeName;
  readonly ticks: number;
}

/** `node` cannot purge tombstones, because `member` does not acknowledge them. */
export interface PurgeBlockedEvent extends NodeEvent {
  readonly kind: 'purgeBlocked';
  readonly member: NodeName;
}

/** `node` purged a tombstone whose grace period had ended. */
export interface PurgedEvent extends NodeEvent {
  readonly kind: 'purged';
  readonly key: string;
  readonly version: Version;
}

/**
 * Anti-entropy: `node` compared a list of keys with another replica and found `differing`
 * mismatches.
 */
export interface SyncedEvent extends NodeEvent {
  readonly kind: 'synced';
  readonly with: NodeName;
  readonly differing: number;
}

/** `node` finished restoring its lost data from other replicas. */
export interface RebuiltEvent extends NodeEvent {
  readonly kind: 'rebuilt';
}

/** `node` reached a stage of creating or joining a cluster (production preset only). */
export interface StartupEvent extends NodeEvent {
  readonly kind: 'startup';
  readonly step: 'waiting' | 'created' | 'joined' | 'rolledBack' | 'reset' | 'restored' | 'halted';
  /** The message that a real server would log at this stage. */
  readonly text: string;
}

/** A file operation of `node` has not completed in 10 s (production preset only). */
export interface DiskStalledEvent extends NodeEvent {
  readonly kind: 'diskStalled';
}

/** The stalled disk of `node` completes operations again (production preset only). */
export interface DiskResumedEvent extends NodeEvent {
  readonly kind: 'diskResumed';
}

/** Too few replicas are intact to rebuild the damaged data of `node` (production preset only). */
export interface RebuildBlockedEvent extends NodeEvent {
  readonly kind: 'rebuildBlocked';
}

/** Commands for `key` have failed on `node` for 10 s despite a connected quorum (production preset only). */
export interface KeyBlockedEvent extends NodeEvent {
  readonly kind: 'keyBlocked';
  readonly key: string;
  /** Why the latest command failed. */
  readonly reason: string;
}

/** A command for a blocked key succeeded on `node` (production preset only). */
export interface KeyUnblockedEvent extends NodeEvent {
  readonly kind: 'keyUnblocked';
  readonly key: string;
}

/** `node` cannot connect to a peer (production preset only). */
export interface PeerFailedEvent extends NodeEvent {
  readonly kind: 'peerFailed';
  readonly address: string;
  /** The reason why the connection was rejected; empty if the peer does not respond. */
  readonly rejection: string;
}

/** `node` found that the ring change in progress has been blocked for 10 s (production preset only). */
export interface RingChangeStalledEvent extends NodeEvent {
  readonly kind: 'ringChangeStalled';
  /** The nodes from which `node` is waiting for data in vain. */
  readonly from: readonly NodeName[];
}

/** `node` had unfinished work, such as a stream or a hint (production preset only). Recorded twice per second, and only for the check `goesQuiet`. */
export interface WorkPendingEvent extends NodeEvent {
  readonly kind: 'workPending';
  /** The kind of work, such as `stream` or `hint`. */
  readonly work: string;
  /** For an `expiry` or a `purge`, one of the overdue keys. */
  readonly key?: string;
}

/** A key scan by the library client `node` ended (production preset only). */
export interface ScannedEvent extends NodeEvent {
  readonly kind: 'scanned';
  /** The duration of the scan, in ticks. */
  readonly ticks: number;
  /** The reason why the scan failed; empty if it succeeded. */
  readonly error: string;
}

/** `node` adopted a new version of the operator-managed ring. */
export interface RingChangedEvent extends NodeEvent {
  readonly kind: 'ringChanged';
  /** The ring's version number, which increases with each change. */
  readonly epoch: number;
  /** A 32-bit checksum of the tokens and their owners. */
  readonly checksum: number;
  /** The node that created this ring version. */
  readonly coordinator: NodeName;
  readonly boot: number;
  /** Current owners that were not owners in the initial ring. */
  readonly added: readonly NodeName[];
  /** Initial owners that are no longer owners. */
  readonly taken: readonly NodeName[];
  /** Owners that replaced another node and use that node's tokens. */
  readonly places: readonly NodeReplacement[];
  /** Nodes that are joining or leaving. The first is in progress and the others are queued. */
  readonly moving: readonly NodeName[];
  /** Joining nodes that will replace an existing owner. */
  readonly replacing: readonly NodeReplacement[];
  /** Nodes that joined with a zone that the initial ring does not give them. `''` means no zone. */
  readonly zones?: readonly { readonly node: NodeName; readonly zone: string }[];
}

/** A node replacement: `node` takes over the tokens of the node named in `of`. */
export interface NodeReplacement {
  readonly node: NodeName;
  readonly of: NodeName;
}

/** `node` rejected or abandoned an operator's ring change for `member`. */
export interface MoveRefusedEvent extends NodeEvent {
  readonly kind: 'moveRefused';
  readonly member: MemberName;
  readonly reason: RingRejectionReason;
}

/**
 * `node` replayed its WAL at startup. One `recalled` event follows for each record.
 */
export interface RecoveredEvent extends NodeEvent {
  readonly kind: 'recovered';
  readonly records: number;
}

/**
 * A record that `node` recovered from its WAL.
 */
export interface RecalledEvent extends NodeEvent {
  readonly kind: 'recalled';
  readonly key: string;
  readonly version: Version;
  /** True for a tombstone. */
  readonly deleted?: boolean;
  /** The value that was read; present only with `checksum: false`. */
  readonly value?: string;
}

/** `node` began removing a key from its storage. From now on, the key may not survive a restart. */
export interface RemovingEvent extends NodeEvent {
  readonly kind: 'removing';
  readonly key: string;
}

/** The WAL of `node` ended in an incomplete entry and was truncated at `offset`. */
export interface TornTailEvent extends NodeEvent {
  readonly kind: 'tornTail';
  readonly offset: number;
  readonly bytes: number;
}

/**
 * One of the node's data files is corrupt from byte `offset` on, so the node starts with empty
 * storage.
 */
export interface StorageDamagedEvent extends NodeEvent {
  readonly kind: 'storageDamaged';
  readonly file: LogFile;
  readonly offset: number;
}

/** `node` found corruption in the table of its `lsm` storage, so it restarts and rebuilds. */
export interface TableDamagedEvent extends NodeEvent {
  readonly kind: 'tableDamaged';
}

/** A real node is importing the files of `log` storage into `lsm` storage (production preset only). */
export interface MigratingEvent extends NodeEvent {
  readonly kind: 'migrating';
  /** The number of entries imported so far. */
  readonly entries: number;
  readonly percent: number;
}

/**
 * One of the node's data files has a newer format than this release supports, so the node exits.
 */
export interface StorageNewerEvent extends NodeEvent {
  readonly kind: 'storageNewer';
  readonly file: LogFile;
  readonly version: number;
}

/** A disk operation on `node` failed, so the node exits. `file` names the affected file, if any. */
export interface DiskFailedEvent extends NodeEvent {
  readonly kind: 'diskFailed';
  readonly operation: DiskOperation['kind'];
  readonly file: string;
}

/**
 * `node` began or finished writing a snapshot that replaces its WAL.
 */
export interface SnapshotEvent extends NodeEvent {
  readonly kind: 'snapshotBegun' | 'snapshotTaken';
  readonly records: number;
}

/** A plug-in recorded one of the events that it declares. */
export interface StoreEvent extends NodeEvent {
  readonly kind: 'storeEvent';
  /** The kind that the plug-in gave the event, such as `elected`. */
  readonly name: string;
  /** The event's declared fields, with nodes given by name. */
  readonly fields: Readonly<Record<string, unknown>>;
  /** A copy of the event's `key` field, if it has one. */
  readonly key?: string;
}

/** `node` violated an invariant of a plug-in, or of the built-in node, for the first time. */
export interface InvariantViolatedEvent extends NodeEvent {
  readonly kind: 'invariantViolated';
  /** The name of the invariant. */
  readonly name: string;
  /** The description that the invariant returned, or the key or member in question; may be empty. */
  readonly detail: string;
}

/** An eventual property of a plug-in had its first result, or a different one than before. */
export interface PropertyChangedEvent extends EventBase {
  readonly kind: 'propertyChanged';
  readonly node: undefined;
  readonly name: string;
  readonly holds: boolean;
  /** The description that the property returned; empty if it returned true or false. */
  readonly detail: string;
}

/** A node began one of its protocol's `actions`. */
export interface ActedEvent extends NodeEvent {
  readonly kind: 'acted';
  readonly name: string;
  /** The number that the action received. */
  readonly value: number;
}

/** A plug-in called `host.measure`. */
export interface MeasuredEvent extends NodeEvent {
  readonly kind: 'measured';
  readonly name: string;
  readonly sample: number;
}

/** A process started to run a program. */
export interface AppStartedEvent extends NodeEvent, App.AppStarted {}

/** A process exited, failed with an error, or ended on SIGTERM. `clientCrashed` marks a crash instead. */
export interface AppExitedEvent extends NodeEvent, App.AppExited {}

/** A process made a call. Connection setup, such as HELLO and INFO, is not recorded. */
export interface AppCalledEvent extends NodeEvent, App.AppCalled {}

/** The node `from` finished a Redis command. Its reply may never reach the process. */
export interface AppServedEvent extends NodeEvent, Omit<App.AppServed, 'from'> {
  readonly from: NodeName;
}

/** A process received a reply. */
export interface AppRepliedEvent extends NodeEvent, App.AppReplied {}

/** A process opened a connection to the node `to`. */
export interface AppConnectedEvent extends NodeEvent, Omit<App.AppConnected, 'to'> {
  readonly to: NodeName;
}

/** A connection ended or could not be opened. */
export interface AppDisconnectedEvent extends NodeEvent, App.AppDisconnected {}

/** A Redis call can never complete, for example because ioredis dropped it while reconnecting. */
export interface AppDroppedEvent extends NodeEvent, App.AppDropped {}
/** At the end of the run, a promise had been pending for a second or more. */
export interface AppWaitingEvent extends NodeEvent, App.AppWaiting {}

/** An `interrupt` step hit a call. */
export interface AppInterruptedEvent extends NodeEvent, App.AppInterrupted {}

/** A process wrote to the console. */
export interface AppLoggedEvent extends NodeEvent, App.AppLogged {}

/** A process evaluated an assertion of `ringsim/check`. `release` ends an `exclusively`. */
export interface AppAssertedEvent extends NodeEvent, App.AppAsserted {}

/** A server or a client began to listen on a port. */
export interface AppListeningEvent extends NodeEvent, App.AppListening {}

/** A server or a client got a reply or a refusal from a host and port. */
export interface AppAnsweredEvent extends NodeEvent, App.AppAnswered {}

/** A client entered or left `withFaults`. */
export interface AppFaultsEvent extends NodeEvent, App.AppFaults {}
/** A server's connection stayed half open after `withFaults`, or the server noticed that. */
export interface AppHalfOpenEvent extends NodeEvent, App.AppHalfOpen {}

/** Any event of an app. Its `node` is the app's machine. */
export type AppEvent =
  | AppListeningEvent
  | AppAnsweredEvent
  | AppFaultsEvent
  | AppHalfOpenEvent
  | AppStartedEvent
  | AppExitedEvent
  | AppCalledEvent
  | AppServedEvent
  | AppRepliedEvent
  | AppConnectedEvent
  | AppDisconnectedEvent
  | AppDroppedEvent
  | AppWaitingEvent
  | AppInterruptedEvent
  | AppLoggedEvent
  | AppAssertedEvent;

/** Any event of a run, discriminated by `kind`. */
export type SimulationEvent =
  | LifecycleEvent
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
  | RetriedEvent
  | InvokedEvent
  | OutcomeEvent
  | CopiedEvent
  | HandedOffEvent
  | ReplyForgottenEvent
  | RequestIdsEvictedEvent
  | ReceiptEvictedEvent
  | PreparedEvent
  | PromisedEvent
  | ProposedEvent
  | RoundEndedEvent
  | ClockSkewedEvent
  | ClockRecoveredEvent
  | MemoryFullEvent
  | CacheReadEvent
  | CacheFilledEvent
  | CacheInvalidatedEvent
  | PrefetchingEvent
  | HintedEvent
  | HintEndedEvent
  | RepairingEvent
  | TombstonedEvent
  | RetentionShortenedEvent
  | PurgeBlockedEvent
  | PurgedEvent
  | SyncedEvent
  | StartupEvent
  | PeerFailedEvent
  | DiskStalledEvent
  | DiskResumedEvent
  | RebuildBlockedEvent
  | KeyBlockedEvent
  | KeyUnblockedEvent
  | RingChangeStalledEvent
  | WorkPendingEvent
  | ScannedEvent
  | RebuiltEvent
  | RecoveredEvent
  | RecalledEvent
  | RemovingEvent
  | TornTailEvent
  | StorageDamagedEvent
  | TableDamagedEvent
  | MigratingEvent
  | StorageNewerEvent
  | DiskFailedEvent
  | StoreEvent
  | InvariantViolatedEvent
  | PropertyChangedEvent
  | MeasuredEvent
  | ActedEvent
  | SnapshotEvent
  | AppEvent;

/** The name of a kind of event. */
export type EventKind = SimulationEvent['kind'];

/** The name of a field that some kind of event has. */
export type EventField<E = SimulationEvent> = E extends unknown ? keyof E : never;

/** The event types with the given kinds. */
export type EventOf<K extends EventKind> = Narrowed<SimulationEvent, K>;

type Narrowed<E, K> = E extends { readonly kind: infer Own }
  ? [Own & K] extends [never]
    ? never
    : E & { readonly kind: Own & K }
  : never;

/** Copies an event out of the simulator's reusable `EventView` buffer into a standalone object. */
export function toSimulationEvent<View extends EventView>(
  view: View,
): EventOf<View['kind'] & EventKind> {
  const { id, time, cause, kind } = view;
  const node = view.node === 0 ? undefined : nodeName(view.node);
  // The compiler cannot tell that the details match `kind`, hence the cast.
  return { kind, id, time, node, cause, ...detailsOf(view) } as EventOf<View['kind'] & EventKind>;
}

function detailsOf(view: EventView): object {
  switch (view.kind) {
    case 'started':
    case 'crashed':
    case 'stopped':
    case 'paused':
    case 'resumed':
    case 'clientStarted':
    case 'clientCrashed':
      return { boot: view.boot, ...view.data };
    case 'timer':
      return { timer: view.data, number: view.argument };
    case 'stored':
      return { token: view.token };
    case 'sent': {
      const { to, bytes, data, messages = nodeMessages } = view;
      const message = data && { message: messages.plain(data) };
      return { to: nodeName(to), type: messageTypeOf(view), bytes, ...message };
    }
    case 'delivered':
      return { from: nodeName(view.from), type: messageTypeOf(view), ...view.data };
    case 'lost':
      return { to: nodeName(view.to), type: messageTypeOf(view) };
    case 'dropped':
      return { to: nodeName(view.to), type: messageTypeOf(view), reason: view.reason };
    case 'command':
      return commandOf(view.data);
    default:
      return withNodeNames(view.data);
  }
}

/** Converts a client operation or an operator's ring command to the fields of a public event. */
function commandOf(command: { readonly kind: string }): object {
  if (command.kind === 'operation') return withNodeNames(command);
  const fields: Partial<MoveCommandEvent> = nodeMessages.plain(command);
  return { move: command.kind, member: fields.members?.[0], ...fields };
}

/** The fields of protocol events that refer to nodes. */
export const NODE_FIELDS = [
  'member',
  'from',
  'introducer',
  'coordinator',
  'added',
  'taken',
  'moving',
  'places',
  'replacing',
  'zones',
  'home',
  'to',
  'with',
];

function withNodeNames(recorded: object): object {
  const fields = Object.entries(recorded).filter(([field]) => field !== 'kind');
  return Object.fromEntries(
    fields.map(([field, value]) => [
      field,
      NODE_FIELDS.includes(field)
        ? namesOf(value as NodeReference | readonly NodeReference[])
        : value,
    ]),
  );
}

/**
 * An event field that refers to nodes: one address, a pair in which one node replaces another, or a
 * node with its zone.
 */
type NodeReference = Address | TokenAssignment | NodeZone;

function namesOf(named: NodeReference | readonly NodeReference[]): unknown {
  if (typeof named === 'number') return nodeName(named);
  if ('of' in named) return { node: nodeName(named.node), of: nodeName(named.of) };
  if ('zone' in named) return { node: nodeName(named.node), zone: named.zone };
  return named.map(namesOf);
}

/** The type name of the message that an event refers to. */
export function messageTypeOf({
  messageType,
  messages = nodeMessages,
}: EventView<'sent' | 'delivered' | 'lost' | 'dropped'>): string {
  return messages.nameOf(messageType);
}
