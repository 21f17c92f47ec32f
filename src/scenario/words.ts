/**
 * The words of scenario files as types, for scenarios that are built in code.
 * Made from `keys/` by `make schema`: edit what is declared there.
 */

import type { MembershipWords, MembershipWordsOf } from './membership-words';
import type { Count, Duration, LatencyWords, NoWords, NodeWord, Percentage, RangeText, Rate, Size, TargetMap, TargetWords } from './value-words';

/** The key-value store; without it nodes keep membership only. */
export interface ReplicationWords {
  /** Replicas of a key. Default: 3. */
  readonly n?: Count;
  /** Number of replicas that must answer a read; at most `n`. Default: 2. */
  readonly r?: Count;
  /** Number of replicas that must acknowledge a write; at most `n`. Default: 2. */
  readonly w?: Count;
  /** A coordinator gives up after this time. Default: 500ms. */
  readonly timeout?: Duration;
  /** Copies and hints that were not acknowledged are sent again after this time. Default: 200ms. */
  readonly offerRetry?: Duration;
  /**
   * strict: only the replicas of a key count, and `r` + `w` must be more than `n`; sloppy: the
   * next node on the ring stands in for a replica that seems to be down, and keeps a hint for it
   * (needs `hints`). Default: only the replicas, with any `r` and `w`.
   */
  readonly quorum?: 'strict' | 'sloppy';
  /**
   * Whether a ring that has fewer owners than `r` or `w` is served by all that it has, as while
   * a cluster grows from one node. Default: false.
   */
  readonly startsSmall?: boolean;
  /**
   * Replicas that answer a read with an old version are sent the newest one: after the read
   * (async), or before it ends (blocking). Default: none.
   */
  readonly readRepair?: 'none' | 'async' | 'blocking';
  /**
   * Whom a coordinator asks for a read at first: all replicas, or a quorum of them, and the
   * others where that does not answer at once. Default: all.
   */
  readonly readFrom?: 'all' | 'quorum';
  /**
   * Other nodes keep writes for replicas that missed them, and deliver them later. Default:
   * none.
   */
  readonly hints?: {
    /**
     * No hint is made for a replica that has been down for this long. Hints are kept as long as
     * tombstones. Default: 10s.
     */
    readonly window?: Duration;
    /**
     * Whether a hint counts toward `w` in place of its replica (to show why not: S11). Default:
     * false.
     */
    readonly countTowardW?: boolean;
  };
  /**
   * Nodes compare the keys that both keep, and send each other the newest versions. Default:
   * none.
   */
  readonly antiEntropy?: {
    /**
     * What nodes compare: lists of all keys and versions (full), or digests of ranges of the ring,
     * then of the parts that differ (merkle). Default: merkle.
     */
    readonly kind?: 'full' | 'merkle';
    /** How often a node begins a comparison, with one other node in turn. Default: 1s. */
    readonly every?: Duration;
  };
  /**
   * Which clock stamps versions: the coordinator's wall clock, or a hybrid clock. A hybrid clock
   * is never behind a version that it has seen, so a write after a read is always newer.
   * Default: wall.
   */
  readonly clock?: 'wall' | 'hybrid';
  /**
   * Versions that are further ahead of the clock of a replica than this are refused, so that one
   * wrong clock does not put the others ahead. Default: any.
   */
  readonly maxClockOffset?: Duration;
  /**
   * Whether nodes compare clocks. A node that differs from most owners by more than
   * `maxClockOffset` stops stamping writes and expiring keys until it agrees again. Default:
   * false.
   */
  readonly clockGuard?: boolean;
  /**
   * Which of two writes with the same timestamp wins: decided by their actors, the same on all
   * nodes, or the one that came last (to show why not: S05). Default: actor.
   */
  readonly ties?: 'actor' | 'arrival';
  /**
   * Tombstones and expired values are forgotten this long after the write, or once every replica
   * has heard of them. Default: never.
   */
  readonly tombstoneGrace?: Duration;
  /**
   * Estimated size of a node's records above which writes fail with `out of memory`. `serve`
   * derives its default from the heap limit. Default: no limit.
   */
  readonly maxMemory?: Size;
  /**
   * Whether tombstones are forgotten although a replica has not heard of them (true to show why
   * not: S08). Default: false.
   */
  readonly forgetUnheard?: boolean;
  /** Whether a repeated request changes nothing (false to show why: S15). Default: true. */
  readonly dedupe?: boolean;
  /**
   * Whether keys are copied to their new replicas when the ring changes (false to show why:
   * S23). Default: true.
   */
  readonly rebalance?: boolean;
}

/** How nodes store their records. */
export interface StorageWords {
  /**
   * Stable storage that loses nothing it acknowledged (`memory`), or a log of all changes in
   * files, with snapshots (`log`).
   */
  readonly kind: 'memory' | 'log';
  /**
   * When the log is synced: before each acknowledgement (`always`), before many acknowledgements
   * at once (`batch`), or not at all, so that a power failure loses acknowledged writes
   * (`never`). Default: always.
   */
  readonly fsync?: 'always' | 'batch' | 'never';
  /** Of `batch`: how long changes are collected ... Default: 10ms. */
  readonly batchTime?: Duration;
  /** ... or so many, whatever comes first. Default: 100. */
  readonly batchRecords?: Count;
  /** Whether checksums are verified when the log is read back. Default: true. */
  readonly checksum?: boolean;
  /**
   * Number of changes after which a snapshot is taken; with many records, half as many as those.
   * Default: 10000.
   */
  readonly snapshotEvery?: Count;
  /**
   * Whether a snapshot is in place before the log is emptied; otherwise there is a moment
   * without either. Default: true.
   */
  readonly renameBeforeTruncate?: boolean;
}

/**
 * Who owns the ring: the nodes that start by themselves, up or down (`operator`), or the
 * members in the view of the node that is asked (`auto`). With `auto`, quorums of different
 * views may not meet. A map sets more of the ring.
 */
export interface RingWords {
  /**
   * Defaults of the other keys. `course` has the course's hash. `dstore` is a naive ring:
   * `murmur3`, one token per node, policy `operator` and, unless `replication` says otherwise,
   * n, r and w of 1. Default: course.
   */
  readonly preset?: 'course' | 'dstore';
  /**
   * Who owns the ring: the nodes that start by themselves, changed by `addOwner` and
   * `removeOwner` steps, or the members in the view. Default: operator; auto in the ticks of the
   * course.
   */
  readonly policy?: 'operator' | 'auto';
  /**
   * The hash that places keys and nodes: `course` has 512 slots, `murmur3` is MurmurHash3 on
   * 2^32. Default: course.
   */
  readonly hash?: 'course' | 'murmur3';
  /** Tokens per node; 1 with the hash of the course. Default: 150 with murmur3, 1 with course. */
  readonly tokens?: Count;
  /**
   * Which of two owners of the same token comes first: the lower address, or the one that the
   * asked node knew first (to show why not). Default: address.
   */
  readonly ties?: 'address' | 'arrival';
  /**
   * Which replicas operations ask while ranges move: only the present ones; also the future
   * ones, with as many more answers (`inflate`); or also the future ones, where an old and its
   * new replica count as one, once both have answered (`slot`). Default: none.
   */
  readonly pending?: 'none' | 'inflate' | 'slot';
  /**
   * Where a new replica copies its data from: any replica, or the one that it replaces. Default:
   * any.
   */
  readonly streamFrom?: 'any' | 'replaced';
  /**
   * Whether replicas refuse requests that were made with another version of the ring. Default:
   * off.
   */
  readonly epochCheck?: 'on' | 'off';
}

/** Delay and loss of messages. */
export interface NetworkWords {
  /** How long messages take. Default: 1ms. */
  readonly latency?: LatencyWords;
  /** Share of messages that are lost. Default: 0%. */
  readonly loss?: Percentage | {
    /** Messages that are lost ... */
    readonly probability: Percentage;
    /** ... from this time on ... Default: 0s. */
    readonly from?: Duration;
    /** ... to this, included. Default: the end. */
    readonly to?: Duration;
  };
  /** Share of messages that are duplicated. Default: 0%. */
  readonly duplicate?: Percentage;
  /**
   * Share of messages that are delayed a second time, so that later ones overtake them. Default:
   * 0%.
   */
  readonly reorder?: Percentage;
  /** Messages in flight on a link; further ones are dropped. Default: no limit. */
  readonly linkCapacity?: Count;
  /**
   * A larger message is dropped; one that carries a value is cut into parts, and is lost with
   * any of them. Default: 3983B.
   */
  readonly maxMessageSize?: Size;
  /** Messages in flight in the whole network; further ones are dropped. Default: 30000. */
  readonly maxInFlight?: Count;
}

/** The storage of each node. */
export interface DiskWords {
  /** How long an operation takes; 0s is memory. Default: 0s. */
  readonly latency?: Duration;
  /** How much longer an fsync takes. Default: 0s. */
  readonly fsync?: Duration;
  /** Number of records that fit; further writes fail. Default: 10000000. */
  readonly maxRecords?: Count;
}

/** An operation. */
export interface OperationWords {
  /** When. */
  readonly at: Duration;
  /**
   * The operation: `create` a new key, `read`, `update` or `delete` an existing one, or `put`,
   * which writes either. `create` is no lock: of two at the same time the second may replace the
   * first, though most replicas refused it.
   */
  readonly operation: 'create' | 'read' | 'update' | 'delete' | 'put';
  /** The key: 1 to 1024 bytes of UTF-8. */
  readonly key: string;
  /** What is stored, 1 MB at most; for read and delete what is expected, for the log. */
  readonly value?: string;
  /** The node that receives it; default: a random live one. */
  readonly coordinator?: NodeWord;
  /**
   * Number of replicas that must answer, instead of `r` or `w`; at most `n`. Default: `r` or
   * `w`.
   */
  readonly quorum?: Count;
  /** How long the value is kept. Default: forever. */
  readonly ttl?: Duration;
  /** A unique name. Default: made of the other keys. */
  readonly id?: string;
  /** Lines for the operator, said when it happens. */
  readonly announce?: readonly string[];
}

/** What clients do. */
export interface WorkloadWords {
  /** Clients c1, c2, ... on hosts of their own; client c asks node c first. */
  readonly clients?: Count;
  /** Open loop: how many operations a client sends, whether they are answered or not. */
  readonly ratePerClient?: Rate;
  /** Closed loop: average time from the end of an operation to the next. */
  readonly thinkTime?: Duration;
  /** The keys of the clients. Default: 20. */
  readonly keys?: Count | {
    /** Number of keys k1, k2, ... */
    readonly count: Count;
    /** zipf: the first are asked for most. Default: uniform. */
    readonly distribution?: 'uniform' | 'zipf';
  };
  /** Shares of the operations, 100% in all. Default: { read: 50%, update: 50% }. */
  readonly mix?: {
    /** Reads. Default: 0%. */
    readonly read?: Percentage;
    /** Updates. Default: 0%. */
    readonly update?: Percentage;
    /** Deletes. Default: 0%. */
    readonly delete?: Percentage;
    /** Share of puts, which write new and existing keys. Default: 0%. */
    readonly put?: Percentage;
  };
  /** How long values that clients write are kept. Default: forever. */
  readonly ttl?: Duration;
  /**
   * Who stamps the version of a write: its coordinator, anew for each attempt, or the client,
   * once for all attempts. Default: coordinator.
   */
  readonly stamp?: 'coordinator' | 'client';
  /** How long a client waits for an answer. Default: 1s. */
  readonly timeout?: Duration;
  /** How often it retries, at another node if there is one. Default: 3. */
  readonly retries?: Count;
  /** How long it waits before a retry; doubled each time. Default: 100ms. */
  readonly backoff?: Duration;
  /** When clients begin ... Default: 5s, when nodes know each other; 0s in shorter runs. */
  readonly from?: Duration;
  /** ... to this, included. Default: the end. */
  readonly to?: Duration;
  /** Single operations, in addition to those of clients. */
  readonly operations?: readonly OperationWords[];
  /** Lines for the operator. */
  readonly announcements?: readonly {
    /** When. */
    readonly at: Duration;
    /** Lines for the operator, said when it happens. */
    readonly lines: readonly string[];
  }[];
  /** One of the course's tests; it stands alone. */
  readonly course?: 'CREATE' | 'READ' | 'UPDATE' | 'DELETE';
}

/** The nodes and what they run. */
export interface ClusterWords {
  /** Nodes n1, n2, ... */
  readonly nodes: Count;
  /** How nodes learn of each other. Default: heartbeat. */
  readonly membership?: keyof MembershipWordsOf | MembershipWords;
  /**
   * `production` runs the nodes as `serve` does: with its default settings, which other keys
   * override, and with bootstrap, peer admission and request routing. Default: none.
   */
  readonly preset?: 'production';
  /** The key-value store; without it nodes keep membership only. */
  readonly replication?: ReplicationWords;
  /** How nodes store their records. Default: { kind: memory }. */
  readonly storage?: StorageWords;
  /**
   * Whether nodes join, or start `converged`: all but those of `later` are up and know each
   * other (swim and lifeguard). Default: joining.
   */
  readonly start?: 'joining' | 'converged';
  /** How fast nodes start. Default: four a tick, or all in 40 ticks. */
  readonly starts?: {
    /** This many nodes start ... */
    readonly nodes: Count;
    /** ... in so long, n1 first. */
    readonly in: Duration;
  };
  /** Nodes that do not start by themselves; `start` steps bring them up. */
  readonly later?: readonly NodeWord[];
  /**
   * Who owns the ring: the nodes that start by themselves, up or down (`operator`), or the
   * members in the view of the node that is asked (`auto`). With `auto`, quorums of different
   * views may not meet. A map sets more of the ring. Default: operator; auto in the ticks of the
   * course.
   */
  readonly ring?: 'operator' | 'auto' | RingWords;
  /**
   * Who coordinates operations: the node that a client asks, each client itself (`client`), or a
   * server that all clients ask (`server`). Neither client nor server is a member of the
   * cluster. Default: node.
   */
  readonly coordinator?: 'node' | 'client' | 'server';
  /** Order within a tick: first come, first served, or the highest node first. Default: arrival. */
  readonly order?: 'arrival' | 'falling';
}

/** An event. */
export interface EventPatternWords {
  /** The kind of event, such as removed or crashed. */
  readonly event: string;
  /** Only events on this node. */
  readonly node?: NodeWord;
  /** Only events about this node. */
  readonly member?: NodeWord;
  /** Only events about this key. */
  readonly key?: string;
}

/** What a step is called and says. */
export interface NamingWords {
  /**
   * A unique name; what the step draws at random depends on it. Default: made of the action and
   * the trigger.
   */
  readonly id?: string;
  /** Lines for the operator, said when it happens. */
  readonly announce?: readonly string[];
}

/** Of a step that happens again and again: from when to when. */
export interface EveryWords {
  /** Of `every`: the first time. Default: that of `every`. */
  readonly from?: Duration;
  /** Of `every`: not after this. Default: the end. */
  readonly to?: Duration;
}

/** Of a step that happens when an event does: how long after, and how often. */
export interface WhenWords {
  /** Of `when`: how long after the event. Default: 1 tick. */
  readonly after?: Duration;
  /** Of `when`: only for this many events, the first ones. Default: 1. */
  readonly times?: Count;
}

/** What each fault takes. */
export interface ActionWords {
  /** Nodes crash. */
  readonly crash: TargetWords | (TargetMap & {
    /** They restart after this time ... */
    readonly restartAfter?: Duration;
    /** Their stored data is lost: they restart with an empty disk. Default: false. */
    readonly wipe?: boolean;
    /**
     * The power fails: files lose everything that was not synced (`lost`), or all but a random
     * part of its beginning (`torn`). Without it only the process dies.
     */
    readonly unsynced?: 'lost' | 'torn';
  });
  /** Nodes start: again (a restart), or for the first time (a join). */
  readonly start: TargetWords | (TargetMap & {
    /** Their stored data is lost. Default: false. */
    readonly wipe?: boolean;
  });
  /** Nodes leave: they say goodbye and stop. */
  readonly leave: TargetWords;
  /**
   * Nodes are paused: their timers and messages wait. A node that several pauses hold goes on
   * when the last of them has ended.
   */
  readonly pause: TargetWords | (TargetMap & {
    /** It ends after this time. */
    readonly for?: Duration;
  });
  /**
   * Paused nodes go on, whatever pauses hold them. A step with the id `p resume` ends the pause
   * `p` alone.
   */
  readonly resume: TargetWords;
  /** No message gets from one group to another. */
  readonly partition: {
    /** Groups of nodes; nodes in no group are not affected. */
    readonly groups: readonly TargetWords[];
    /** Only messages from the first group to the others are lost. Default: false. */
    readonly oneWay?: boolean;
    /** It ends after this time. */
    readonly for?: Duration;
  };
  /** Links change; of several changes the latest wins. */
  readonly link: {
    /** Links from these nodes ... Default: all. */
    readonly from?: TargetWords;
    /** ... to these. Default: all. */
    readonly to?: TargetWords;
    /** Only these kinds of messages, such as `[ping, ack]`. Default: all. */
    readonly messages?: readonly string[];
    /** It ends after this time. */
    readonly for?: Duration;
    /** How long their messages take. */
    readonly latency?: LatencyWords;
    /** Messages that are lost. */
    readonly loss?: Percentage;
    /** Share of messages that are duplicated. */
    readonly duplicate?: Percentage;
    /** Share of messages that are delayed a second time. */
    readonly reorder?: Percentage;
    /** Messages in flight on each link; further ones are dropped. */
    readonly capacity?: Count;
    /** No message gets through. Default: false. */
    readonly cut?: boolean;
    /** Messages wait, in order, until no step holds the link. Default: false. */
    readonly hold?: boolean;
  };
  /** Undoes the `partition` or `link` of the step with this id. */
  readonly heal: string;
  /** One message is lost. */
  readonly lose: {
    /** Its sender. */
    readonly from: NodeWord;
    /** Its receiver. */
    readonly to: NodeWord;
    /** Which of the messages sent over that link in that tick; the first is 0. Default: 0. */
    readonly order?: Count;
  };
  /** Clocks of nodes go wrong. */
  readonly clock: TargetWords | (TargetMap & {
    /** They run fast by this much, or slow if it is below 0. */
    readonly drift?: `${number}ppm` | RangeText;
    /** The wall clock jumps by this much; timers do not notice. */
    readonly step?: Duration;
  });
  /** The operator adds an owner to the ring. */
  readonly addOwner: NodeWord | {
    /** The node that joins or leaves the ring. */
    readonly node: NodeWord;
    /** The owner, up or down, whose place on the ring it takes: nobody else has to copy anything. */
    readonly replaces?: NodeWord;
    /** The node that receives the command; default: the lowest live owner. */
    readonly by?: NodeWord;
  };
  /** The operator removes an owner from the ring. */
  readonly removeOwner: NodeWord | {
    /** The node that joins or leaves the ring. */
    readonly node: NodeWord;
    /** The node that receives the command; default: the lowest live owner. */
    readonly by?: NodeWord;
  };
  /**
   * The operator force-removes dead owners, which needs no majority. Writes that only they
   * stored are lost.
   */
  readonly forceRemove: TargetWords | (TargetMap & {
    /** The node that receives the command; default: the lowest live owner. */
    readonly by?: NodeWord;
  });
  /** Disks of nodes go wrong. */
  readonly disk: TargetWords | (TargetMap & {
    /** Every operation takes this much longer; 0s ends it. */
    readonly slow?: Duration;
    /** Every sync takes this much longer; 0s ends it. */
    readonly slowSync?: Duration;
    /**
     * What fails from now on: writes, of which only a part is written, syncs, or reads; `[]` ends
     * it. A node whose disk fails ends itself.
     */
    readonly fails?: readonly ('write' | 'sync' | 'read')[];
    /** A node that ends itself meanwhile restarts after this time. */
    readonly restartAfter?: Duration;
    /** The disk is full; `full: false` ends it. Default: false. */
    readonly full?: boolean;
    /** A random bit of this file on the disk flips ... */
    readonly rot?: 'log' | 'snapshot';
    /** ... in one of the bytes from the first to the second; in any unless given. */
    readonly bytes?: readonly [Count, Count];
  });
  /**
   * Copies the data directories of nodes, replacing their previous backups. Needs `preset:
   * production`.
   */
  readonly backup: TargetWords;
  /**
   * Replaces the data directories of nodes with their backups. Running nodes restart. Skips
   * nodes without an earlier `backup`.
   */
  readonly restore: TargetWords | (TargetMap & {
    /**
     * Skip a node unless every other node has recorded a later state of it. Only then is an old
     * copy certain to be detected. Default: false.
     */
    readonly ifOutdated?: boolean;
  });
  /** Starts the backups of running nodes beside them, on another port. */
  readonly clone: TargetWords | (TargetMap & {
    /**
     * Skip a node unless every other node has recorded a later state of it. Only then is an old
     * copy certain to be detected. Default: false.
     */
    readonly ifOutdated?: boolean;
  });
  /**
   * Moves nodes to new ports. Running nodes restart with an updated `--join` list. Needs
   * `preset: production`.
   */
  readonly changeAddress: TargetWords;
}

/** What each check takes. */
export interface CheckWords {
  /** At the end every live node has exactly the live nodes in its view ... */
  readonly viewsAgree: {
    /** ... within so long after the last fault. */
    readonly within?: Duration;
    /** What `within` counts from. Default: lastFault. */
    readonly after?: 'lastFault';
  };
  /** Failed nodes are in no view ... */
  readonly failedRemoved: {
    /** ... within so long after the last fault. */
    readonly within?: Duration;
    /** What `within` counts from. Default: lastFault. */
    readonly after?: 'lastFault';
  };
  /** No live node was removed. */
  readonly noFalseRemovals: {
    /** Nodes that may be removed. */
    readonly except?: readonly NodeWord[];
    /** How often it may happen. Default: 0. */
    readonly atMost?: Count;
  };
  /** At the end every acknowledged value is on as many nodes as it should be ... */
  readonly replicated: {
    /** How many nodes keep each key. Default: `replication.n`. */
    readonly copies?: Count;
    /** ... within so long after the last fault. */
    readonly within?: Duration;
    /** What `within` counts from. Default: lastFault. */
    readonly after?: 'lastFault';
  };
  /** No read that begins after a write was acknowledged returns an older value, or nothing. */
  readonly acknowledgedWritesSurvive: NoWords;
  /** No read that begins after a delete was acknowledged returns a value from before it. */
  readonly deletesStayDeleted: NoWords;
  /** No read returns a value that nobody wrote. */
  readonly readsWereWritten: NoWords;
  /** A write is acknowledged only when its quorum of distinct nodes has stored it. */
  readonly writesReachQuorum: NoWords;
  /** At the end all replicas of a key have the same version, and no other node keeps it ... */
  readonly replicasAgree: {
    /** ... within so long after the last fault. */
    readonly within?: Duration;
    /** What `within` counts from. Default: lastFault. */
    readonly after?: 'lastFault';
  };
  /**
   * A read that begins after another read of its key has ended returns the same version or a
   * newer one.
   */
  readonly readsAreMonotone: NoWords;
  /** No replica replaces its version of a key by an older one. */
  readonly versionsNeverFall: NoWords;
  /**
   * The quorum of a read overlaps that of every write acknowledged before it, also while the
   * ring changes.
   */
  readonly quorumsMeet: NoWords;
  /**
   * At any time so few replicas of a key lack its latest acknowledged write that every read
   * would find it, whether or not anybody reads.
   */
  readonly quorumsKeepAcknowledged: NoWords;
  /** A request that a client repeats is carried out once. */
  readonly oneVersionPerRequest: NoWords;
  /** A restarted node reads back everything that its log has acknowledged. */
  readonly storageKeepsAcknowledged: NoWords;
  /**
   * This share of the operations that ended was answered: carried out, or refused because of the
   * key (a read, update or delete of a missing key, a create of an existing one). Operations
   * that failed for a full disk or a missing quorum, or got no answer, do not count as answered.
   */
  readonly availability: {
    /** At least this share. */
    readonly atLeast: Percentage;
    /** Only of operations that began at this time or later ... Default: the start. */
    readonly from?: Duration;
    /** ... and not after this. Default: the end. */
    readonly to?: Duration;
  };
  /** Average number of messages that each node sends. */
  readonly messageLoad: {
    /** At most this. */
    readonly atMost: Rate;
  };
  /** Crashed nodes are removed, or suspected, within this time. */
  readonly detectionTime: {
    /** Time until the first node does ... */
    readonly first?: Duration;
    /** ... and by the last of those that were up all the time. */
    readonly all?: Duration;
    /** What is meant. Default: removal. */
    readonly of?: 'removal' | 'suspicion';
  };
  /** Time from the first removal of a failed node to the last. */
  readonly disseminationTime: {
    /** At most this. */
    readonly atMost: Duration;
  };
  /** How often a node suspected a live one. */
  readonly falseSuspicions: {
    /** At most this many. */
    readonly atMost: Count;
  };
  /** An operation ends with this outcome and, if given, this value. */
  readonly outcome: {
    /** The id of the operation. */
    readonly operation: string;
    /** How it ends. */
    readonly is: 'ok' | 'fail' | 'unknown';
    /** The value that was read or written. */
    readonly value?: string;
  };
  /**
   * This happens now and then. One run decides nothing, but a whole `search` in which it never
   * did fails.
   */
  readonly sometimes: {
    /** The kind of event, such as removed or crashed. */
    readonly event: string;
    /** Only on this node. */
    readonly node?: NodeWord;
    /** Only about this node. */
    readonly member?: NodeWord;
    /** Only about this key. */
    readonly key?: string;
  };
}

/** Checks that say nothing without more. */
export type CheckWithWords =
  | 'availability'
  | 'messageLoad'
  | 'detectionTime'
  | 'disseminationTime'
  | 'falseSuspicions'
  | 'outcome'
  | 'sometimes';
