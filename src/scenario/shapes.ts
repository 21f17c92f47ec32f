/**
 * What the parts of a scenario look like, and are checked by in a file that holds one as it was resolved.
 * Made from `keys/` by `make schema`: edit what is declared there.
 */

import type { Address } from '../node/address';
import type { LogOptions } from '../node/storage/storage-options';
import type { StoreOptions } from '../node/store/store';
import type { DiskOptions } from '../simulation/disk';
import type { Delay } from '../simulation/delay';
import type { NetworkOptions } from '../simulation/emulnet';
import type { ClientsOptions } from './clients';
import type { NamedRing } from './ring';
import type { OperationStep } from './script';
import type { FieldsOf } from './shape';
import type { Target } from './target';
import { between, flag, list, natural, number, object, oneOf, optional, pair, text, whole } from './shape';
import { address, delay, target } from './value-shapes';

export const disk: FieldsOf<DiskOptions> = {
  latencyTicks: natural,
  fsyncTicks: optional(natural),
  maxRecords: whole(0, 10000000),
};

export const network: FieldsOf<NetworkOptions> = {
  delay: delay,
  loss: optional(object({
    probability: between(0, 1),
    firstTick: natural,
    lastTick: natural,
  })),
  duplicate: optional(between(0, 1)),
  reorder: optional(between(0, 1)),
  linkCapacity: optional(whole(1, 10000000)),
  maxMessageBytes: whole(1, 1000000),
  maxInFlight: whole(1, 10000000),
};

export const store: FieldsOf<StoreOptions> = {
  replicas: whole(1, 255),
  readQuorum: whole(1, 255),
  writeQuorum: whole(1, 255),
  operationTimeoutTicks: whole(1),
  offerRetryTicks: whole(1),
  quorum: optional(oneOf('strict', 'sloppy')),
  startsSmall: optional(flag),
  readRepair: optional(oneOf('none', 'async', 'blocking')),
  readFrom: optional(oneOf('all', 'quorum')),
  hints: optional(object({
    windowTicks: whole(1),
    countTowardW: flag,
  })),
  antiEntropy: optional(object({
    kind: oneOf('full', 'merkle'),
    everyTicks: whole(1),
  })),
  clock: optional(oneOf('wall', 'hybrid')),
  maxClockOffsetTicks: optional(whole(1)),
  clockGuard: optional(flag),
  ties: optional(oneOf('actor', 'arrival')),
  graceTicks: optional(whole(1)),
  maxMemoryBytes: optional(whole(1, 1099511627776)),
  forgetUnheard: optional(flag),
  dedupe: optional(flag),
  rebalance: optional(flag),
};

export const log: FieldsOf<Omit<LogOptions, 'kind'>> = {
  fsync: oneOf('always', 'batch', 'never'),
  batchTicks: whole(1),
  batchRecords: whole(1, 100000),
  checksum: flag,
  snapshotEvery: whole(1, 10000000),
  renameBeforeTruncate: flag,
};

export const ring: FieldsOf<NamedRing> = {
  preset: optional(oneOf('course', 'dstore')),
  policy: oneOf('operator', 'auto'),
  hash: oneOf('course', 'murmur3'),
  tokens: whole(1, 1024),
  ties: oneOf('address', 'arrival'),
  pending: oneOf('none', 'inflate', 'slot'),
  streamFrom: oneOf('any', 'replaced'),
  epochCheck: flag,
};

export const clients: FieldsOf<Omit<ClientsOptions, 'loop' | 'intervalTicks'>> = {
  count: whole(1, 1000),
  keys: object({
    count: whole(1, 1000000),
    distribution: oneOf('uniform', 'zipf'),
  }),
  mix: object({
    read: between(0, 1),
    update: between(0, 1),
    delete: between(0, 1),
    put: optional(between(0, 1)),
  }),
  ttlTicks: optional(whole(1)),
  stamp: optional(oneOf('coordinator', 'client')),
  timeoutTicks: whole(1),
  retries: whole(0, 20),
  backoffTicks: natural,
  firstTick: natural,
  lastTick: natural,
};

export const operation: FieldsOf<OperationStep> = {
  at: natural,
  operation: oneOf('create', 'read', 'update', 'delete', 'put'),
  key: text,
  value: text,
  coordinator: optional(address),
  quorum: optional(whole(1, 255)),
  ttlTicks: optional(whole(1)),
  id: text,
  announce: optional(list(text)),
};

/** What each fault is in a scenario. Times are whole numbers of ticks. */
export interface Faults {
  /** Nodes crash. */
  readonly crash: {
    /** Nodes crash. */
    readonly crash: Target;
    /** They restart after this time ... */
    readonly restartAfter?: number;
    /** Their stored data is lost: they restart with an empty disk. Default: false. */
    readonly wipe?: boolean;
    /**
     * The power fails: files lose everything that was not synced (`lost`), or all but a random
     * part of its beginning (`torn`). Without it only the process dies.
     */
    readonly unsynced?: 'lost' | 'torn';
  };
  /** Nodes start: again (a restart), or for the first time (a join). */
  readonly start: {
    /** Nodes start: again (a restart), or for the first time (a join). */
    readonly start: Target;
    /** Their stored data is lost. Default: false. */
    readonly wipe?: boolean;
  };
  /** Nodes leave: they say goodbye and stop. */
  readonly leave: {
    /** Nodes leave: they say goodbye and stop. */
    readonly leave: Target;
  };
  /**
   * Nodes are paused: their timers and messages wait. A node that several pauses hold goes on
   * when the last of them has ended.
   */
  readonly pause: {
    /**
     * Nodes are paused: their timers and messages wait. A node that several pauses hold goes on
     * when the last of them has ended.
     */
    readonly pause: Target;
    /** It ends after this time. */
    readonly for?: number;
  };
  /**
   * Paused nodes go on, whatever pauses hold them. A step with the id `p resume` ends the pause
   * `p` alone.
   */
  readonly resume: {
    /**
     * Paused nodes go on, whatever pauses hold them. A step with the id `p resume` ends the pause
     * `p` alone.
     */
    readonly resume: Target;
  };
  /** No message gets from one group to another. */
  readonly partition: {
    /** Groups of nodes; nodes in no group are not affected. */
    readonly partition: readonly Target[];
    /** Only messages from the first group to the others are lost. Default: false. */
    readonly oneWay?: boolean;
    /** It ends after this time. */
    readonly for?: number;
  };
  /** Links change; of several changes the latest wins. */
  readonly link: {
    /** Links change; of several changes the latest wins. */
    readonly link: {
      /** How long their messages take. */
      readonly delay?: Delay;
      /** Messages that are lost. From 0 to 1. */
      readonly loss?: number;
      /** Share of messages that are duplicated. From 0 to 1. */
      readonly duplicate?: number;
      /** Share of messages that are delayed a second time. From 0 to 1. */
      readonly reorder?: number;
      /** Messages in flight on each link; further ones are dropped. */
      readonly capacity?: number;
      /** No message gets through. Default: false. */
      readonly cut?: boolean;
      /** Messages wait, in order, until no step holds the link. Default: false. */
      readonly hold?: boolean;
    };
    /** Links from these nodes ... Default: all. */
    readonly from?: Target;
    /** ... to these. Default: all. */
    readonly to?: Target;
    /** Only these kinds of messages, such as `[ping, ack]`. Default: all. */
    readonly messages?: readonly string[];
    /** It ends after this time. */
    readonly for?: number;
  };
  /** Undoes the `partition` or `link` of the step with this id. */
  readonly heal: {
    /** Undoes the `partition` or `link` of the step with this id. */
    readonly heal: string;
  };
  /** One message is lost. */
  readonly lose: {
    /** One message is lost. */
    readonly lose: {
      /** Its sender. */
      readonly from: Address;
      /** Its receiver. */
      readonly to: Address;
      /** Which of the messages sent over that link in that tick; the first is 0. Default: 0. */
      readonly order: number;
    };
  };
  /** Clocks of nodes go wrong. */
  readonly clock: {
    /** Clocks of nodes go wrong. */
    readonly clock: Target;
    /** They run fast by this much, or slow if it is below 0. */
    readonly driftPpm?: number;
    /** The wall clock jumps by this much; timers do not notice. */
    readonly stepTicks?: number;
  };
  /** The operator adds an owner to the ring. */
  readonly addOwner: {
    /** The node that joins or leaves the ring. */
    readonly addOwner: Address;
    /** The owner, up or down, whose place on the ring it takes: nobody else has to copy anything. */
    readonly replaces?: Address;
    /** The node that receives the command; default: the lowest live owner. */
    readonly by?: Address;
  };
  /** The operator removes an owner from the ring. */
  readonly removeOwner: {
    /** The node that joins or leaves the ring. */
    readonly removeOwner: Address;
    /** The node that receives the command; default: the lowest live owner. */
    readonly by?: Address;
  };
  /**
   * The operator force-removes dead owners, which needs no majority. Writes that only they
   * stored are lost.
   */
  readonly forceRemove: {
    /**
     * The operator force-removes dead owners, which needs no majority. Writes that only they
     * stored are lost.
     */
    readonly forceRemove: Target;
    /** The node that receives the command; default: the lowest live owner. */
    readonly by?: Address;
  };
  /** Disks of nodes go wrong. */
  readonly disk: {
    /** Disks of nodes go wrong. */
    readonly disk: Target;
    /** Every operation takes this much longer; 0s ends it. */
    readonly slowTicks?: number;
    /** Every sync takes this much longer; 0s ends it. */
    readonly slowSyncTicks?: number;
    /**
     * What fails from now on: writes, of which only a part is written, syncs, or reads; `[]` ends
     * it. A node whose disk fails ends itself.
     */
    readonly fails?: readonly ('write' | 'sync' | 'read')[];
    /** A node that ends itself meanwhile restarts after this time. */
    readonly restartAfter?: number;
    /** The disk is full; `full: false` ends it. Default: false. */
    readonly full?: boolean;
    /** A random bit of this file on the disk flips ... */
    readonly rot?: 'log' | 'snapshot';
    /** ... in one of the bytes from the first to the second; in any unless given. */
    readonly bytes?: readonly [number, number];
  };
  /**
   * Copies the data directories of nodes, replacing their previous backups. Needs `preset:
   * production`.
   */
  readonly backup: {
    /**
     * Copies the data directories of nodes, replacing their previous backups. Needs `preset:
     * production`.
     */
    readonly backup: Target;
  };
  /**
   * Replaces the data directories of nodes with their backups. Running nodes restart. Skips
   * nodes without an earlier `backup`.
   */
  readonly restore: {
    /**
     * Replaces the data directories of nodes with their backups. Running nodes restart. Skips
     * nodes without an earlier `backup`.
     */
    readonly restore: Target;
    /**
     * Skip a node unless every other node has recorded a later state of it. Only then is an old
     * copy certain to be detected. Default: false.
     */
    readonly ifOutdated?: boolean;
  };
  /** Starts the backups of running nodes beside them, on another port. */
  readonly clone: {
    /** Starts the backups of running nodes beside them, on another port. */
    readonly clone: Target;
    /**
     * Skip a node unless every other node has recorded a later state of it. Only then is an old
     * copy certain to be detected. Default: false.
     */
    readonly ifOutdated?: boolean;
  };
  /**
   * Moves nodes to new ports. Running nodes restart with an updated `--join` list. Needs
   * `preset: production`.
   */
  readonly changeAddress: {
    /**
     * Moves nodes to new ports. Running nodes restart with an updated `--join` list. Needs
     * `preset: production`.
     */
    readonly changeAddress: Target;
  };
}

export const faults: { readonly [K in keyof Faults]: FieldsOf<Faults[K]> } = {
  crash: {
    crash: target,
    restartAfter: optional(whole(1)),
    wipe: optional(flag),
    unsynced: optional(oneOf('lost', 'torn')),
  },
  start: {
    start: target,
    wipe: optional(flag),
  },
  leave: {
    leave: target,
  },
  pause: {
    pause: target,
    for: optional(whole(1)),
  },
  resume: {
    resume: target,
  },
  partition: {
    partition: list(target),
    oneWay: optional(flag),
    for: optional(whole(1)),
  },
  link: {
    link: object({
      delay: optional(delay),
      loss: optional(between(0, 1)),
      duplicate: optional(between(0, 1)),
      reorder: optional(between(0, 1)),
      capacity: optional(whole(1)),
      cut: optional(flag),
      hold: optional(flag),
    }),
    from: optional(target),
    to: optional(target),
    messages: optional(list(text)),
    for: optional(whole(1)),
  },
  heal: {
    heal: text,
  },
  lose: {
    lose: object({
      from: address,
      to: address,
      order: natural,
    }),
  },
  clock: {
    clock: target,
    driftPpm: optional(whole(-900000, 900000)),
    stepTicks: optional(whole(-2147483647)),
  },
  addOwner: {
    addOwner: address,
    replaces: optional(address),
    by: optional(address),
  },
  removeOwner: {
    removeOwner: address,
    by: optional(address),
  },
  forceRemove: {
    forceRemove: target,
    by: optional(address),
  },
  disk: {
    disk: target,
    slowTicks: optional(natural),
    slowSyncTicks: optional(natural),
    fails: optional(list(oneOf('write', 'sync', 'read'))),
    restartAfter: optional(whole(1)),
    full: optional(flag),
    rot: optional(oneOf('log', 'snapshot')),
    bytes: optional(pair(natural)),
  },
  backup: {
    backup: target,
  },
  restore: {
    restore: target,
    ifOutdated: optional(flag),
  },
  clone: {
    clone: target,
    ifOutdated: optional(flag),
  },
  changeAddress: {
    changeAddress: target,
  },
};

/** What each check takes in a scenario. Times are whole numbers of ticks. */
export interface CheckOptions {
  /** At the end every live node has exactly the live nodes in its view ... */
  readonly viewsAgree: {
    /** ... within so long after the last fault. */
    readonly withinTicks?: number;
  };
  /** Failed nodes are in no view ... */
  readonly failedRemoved: {
    /** ... within so long after the last fault. */
    readonly withinTicks?: number;
  };
  /** No live node was removed. */
  readonly noFalseRemovals: {
    /** Nodes that may be removed. */
    readonly except?: readonly Address[];
    /** How often it may happen. Default: 0. */
    readonly atMost?: number;
  };
  /** At the end every acknowledged value is on as many nodes as it should be ... */
  readonly replicated: {
    /** How many nodes keep each key. Default: `replication.n`. */
    readonly copies?: number;
    /** ... within so long after the last fault. */
    readonly withinTicks?: number;
  };
  /** No read that begins after a write was acknowledged returns an older value, or nothing. */
  readonly acknowledgedWritesSurvive: object;
  /** No read that begins after a delete was acknowledged returns a value from before it. */
  readonly deletesStayDeleted: object;
  /** No read returns a value that nobody wrote. */
  readonly readsWereWritten: object;
  /** A write is acknowledged only when its quorum of distinct nodes has stored it. */
  readonly writesReachQuorum: object;
  /** At the end all replicas of a key have the same version, and no other node keeps it ... */
  readonly replicasAgree: {
    /** ... within so long after the last fault. */
    readonly withinTicks?: number;
  };
  /**
   * A read that begins after another read of its key has ended returns the same version or a
   * newer one.
   */
  readonly readsAreMonotone: object;
  /** No replica replaces its version of a key by an older one. */
  readonly versionsNeverFall: object;
  /**
   * The quorum of a read overlaps that of every write acknowledged before it, also while the
   * ring changes.
   */
  readonly quorumsMeet: object;
  /**
   * At any time so few replicas of a key lack its latest acknowledged write that every read
   * would find it, whether or not anybody reads.
   */
  readonly quorumsKeepAcknowledged: object;
  /** A request that a client repeats is carried out once. */
  readonly oneVersionPerRequest: object;
  /** A restarted node reads back everything that its log has acknowledged. */
  readonly storageKeepsAcknowledged: object;
  /**
   * This share of the operations that ended was answered: carried out, or refused because of the
   * key (a read, update or delete of a missing key, a create of an existing one). Operations
   * that failed for a full disk or a missing quorum, or got no answer, do not count as answered.
   */
  readonly availability: {
    /** At least this share. From 0 to 1. */
    readonly atLeast: number;
    /** Only of operations that began at this time or later ... Default: the start. */
    readonly firstTick?: number;
    /** ... and not after this. Default: the end. */
    readonly lastTick?: number;
  };
  /** Average number of messages that each node sends. */
  readonly messageLoad: {
    /** At most this. In a thousand ticks. */
    readonly atMost: number;
  };
  /** Crashed nodes are removed, or suspected, within this time. */
  readonly detectionTime: {
    /** Time until the first node does ... */
    readonly firstTicks?: number;
    /** ... and by the last of those that were up all the time. */
    readonly allTicks?: number;
    /** What is meant. Default: removal. */
    readonly of?: 'removal' | 'suspicion';
  };
  /** Time from the first removal of a failed node to the last. */
  readonly disseminationTime: {
    /** At most this. */
    readonly atMostTicks: number;
  };
  /** How often a node suspected a live one. */
  readonly falseSuspicions: {
    /** At most this many. */
    readonly atMost: number;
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
    readonly kind: string;
    /** Only on this node. */
    readonly node?: Address;
    /** Only about this node. */
    readonly member?: Address;
    /** Only about this key. */
    readonly key?: string;
  };
}

export const checks: { readonly [K in keyof CheckOptions]: FieldsOf<CheckOptions[K]> } = {
  viewsAgree: {
    withinTicks: optional(natural),
  },
  failedRemoved: {
    withinTicks: optional(natural),
  },
  noFalseRemovals: {
    except: optional(list(address)),
    atMost: optional(natural),
  },
  replicated: {
    copies: optional(whole(1, 255)),
    withinTicks: optional(natural),
  },
  acknowledgedWritesSurvive: {},
  deletesStayDeleted: {},
  readsWereWritten: {},
  writesReachQuorum: {},
  replicasAgree: {
    withinTicks: optional(natural),
  },
  readsAreMonotone: {},
  versionsNeverFall: {},
  quorumsMeet: {},
  quorumsKeepAcknowledged: {},
  oneVersionPerRequest: {},
  storageKeepsAcknowledged: {},
  availability: {
    atLeast: between(0, 1),
    firstTick: optional(natural),
    lastTick: optional(natural),
  },
  messageLoad: {
    atMost: number,
  },
  detectionTime: {
    firstTicks: optional(natural),
    allTicks: optional(natural),
    of: optional(oneOf('removal', 'suspicion')),
  },
  disseminationTime: {
    atMostTicks: natural,
  },
  falseSuspicions: {
    atMost: natural,
  },
  outcome: {
    operation: text,
    is: oneOf('ok', 'fail', 'unknown'),
    value: optional(text),
  },
  sometimes: {
    kind: text,
    node: optional(address),
    member: optional(address),
    key: optional(text),
  },
};

/** What each check has to know: who knows whom, keys and values, or no more than sums. */
export const LOOKS_AT: Readonly<Record<keyof CheckOptions, 'views' | 'store' | 'sums'>> = {
  viewsAgree: 'views',
  failedRemoved: 'views',
  noFalseRemovals: 'views',
  replicated: 'store',
  acknowledgedWritesSurvive: 'store',
  deletesStayDeleted: 'store',
  readsWereWritten: 'store',
  writesReachQuorum: 'store',
  replicasAgree: 'store',
  readsAreMonotone: 'store',
  versionsNeverFall: 'store',
  quorumsMeet: 'store',
  quorumsKeepAcknowledged: 'store',
  oneVersionPerRequest: 'store',
  storageKeepsAcknowledged: 'store',
  availability: 'store',
  messageLoad: 'sums',
  detectionTime: 'sums',
  disseminationTime: 'sums',
  falseSuspicions: 'sums',
  outcome: 'store',
  sometimes: 'sums',
};
