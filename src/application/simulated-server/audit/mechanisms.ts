/** What each invariant of the built-in node requires, and where its mechanism shows in the event log. */

export interface Mechanism {
  /** The kinds of its events, and the names of its timers and messages, separated by spaces. */
  readonly activity: string;
  /** For each invariant, the sentence that the explanation of a violation quotes. */
  readonly statements: Readonly<Record<string, string>>;
}

export const MECHANISMS: readonly Mechanism[] = [
  {
    activity:
      'joined returned suspected aliveAgain removed left probe suspicion gossip ping ack news',
    statements: {
      // A suspected or dead member is alive again only with a higher incarnation.
      memberStateNeverRegresses: "A member's incarnation never falls",
      suspicionEndsByDeadline: 'No suspicion outlasts the maximum suspicion timeout',
      deathFollowsSuspicionTimeout:
        'The first node to declare a member dead has suspected it for at least the minimum suspicion timeout',
      accusationIsRefuted:
        'A node that gossip calls suspected or dead raises its incarnation above the accused one',
      changeIsGossiped: 'A node with a peer gossips each change to its view',
      probesContinue: 'A node with a peer starts at least one probe per maximum probe period',
      memberCountsMatchTable:
        'The numbers of members in the view and of dead members match the table',
      storeFollowsView: 'The store considers exactly the alive members up',
    },
  },
  {
    activity: 'hinted hintDelivered hintExpired handOff giveUp copy held',
    statements: {
      missedWriteGetsHint:
        'If a put without consensus reaches one replica, its coordinator stores a hint for each owner that stays silent, unless memory, the disk or the hint window prevents that',
      hintStaysUntilAcknowledged:
        'A stored hint stays until its replica acknowledges that version, refuses it or leaves the ring, or the grace period ends',
      hintsAreResent: 'A retry is scheduled while a replica that is up has hints',
      hintBytesMatchHints: 'The memory charged for hints is the sum of their sizes',
    },
  },
  {
    activity: 'ringChanged handedOff review offer want held',
    statements: {
      acknowledgedCopyIsStored:
        'A replica acknowledges only a version that it has stored, or may have purged',
      replicaKeepsItsKeys: 'While a node serves a key, it removes that key only in a purge',
      unownedKeysAreHandedOff:
        'A node that stores a key that it does not own is still working to hand that key off',
      offersAreResent:
        'A retry is scheduled while a replica that is up has not acknowledged an offer',
    },
  },
  {
    activity: 'synced antiEntropy syncDigests syncKeys',
    statements: {
      syncIsScheduled: 'The next round of anti-entropy is scheduled',
      syncReachesEveryPeer:
        'Without congestion, anti-entropy keeps contacting each peer that is up and shares a range',
      syncCoversSharedRanges:
        'The first exchange with a peer under each ring compares all of their shared ranges',
      syncRepairsEveryDifference:
        "A node offers each key that a peer's list lacks, and requests each that it lacks itself, unless it still awaits that record",
    },
  },
  {
    activity:
      'tombstoned purged lifetime sweep retention tellOfTombstones tombstones tombstonesHeld forget',
    statements: {
      deadlinesAreScheduled: 'Each TTL and each tombstone has a timer, or is being collected',
      purgesAdvance:
        'The primary of a tombstone that is due for purging awaits a replica or the next pass, and has a retry scheduled',
      purgeWaitsForEveryReplica:
        'A purge follows two acknowledgments of each replica, under the current epoch',
      purgeWaitsForGrace: 'A purge follows the end of the grace period',
    },
  },
  {
    activity: 'ringChanged moveRefused addOwner removeOwner ringState',
    statements: {
      joinerIsReachable:
        'Unless an operator adds a node, its join begins only if it has asked within 5 s of receiving messages from a majority of the owners',
      canceledJoinStaysCanceled:
        'After a join is canceled, another join of that node begins only if an operator adds it',
    },
  },
  {
    activity: 'ringChanged rebuilt stream streamRequest streamKeys ringStreamed',
    statements: {
      streamCopiesItsSource:
        'A finished session leaves the receiver with the records that the source held when it first answered, and with their open promises, unless either node has removed them since',
      streamsHaveEnoughSources:
        'Before a ring change or a rebuild is reported done, each range came from the replaced replica, or from N − W + 1 replicas',
      // A probe is not a request.
      streamAwaitsItsSource:
        'A session sends at most two requests without an answer from its source in between',
      streamsAreRetried: 'A retry is scheduled while a session is open',
    },
  },
  {
    activity: 'served copied tombstoned purged recovered stored snapshotBegun snapshotTaken batch',
    statements: {
      indexMatchesRecords: 'The key counts and Merkle sums of the index match the records',
      // With `fsync: never`, only a process crash counts. A disk with bit rot is exempt.
      filesMatchMemory:
        "With no change in flight, the snapshot and WAL that would survive a power failure hold exactly the node's records and hints, and its open promises",
      walAdvances: 'Each commit, snapshot and queued change waits for a disk operation or a timer',
      memoryUseMatchesRecords:
        'The memory in use, and the totals for tombstones and TTLs, match the records',
      idleReplicaHoldsNoWrite:
        'With no change in flight, no request waits for a write, and none is being timed',
    },
  },
  {
    activity: 'invoked completed operation answer clientReply keyCommand keyResponse requestTimer',
    statements: {
      // A node that is still checking its clock may take one more timeout.
      commandEndsByDeadline:
        'Each command gets a result within the timeout, or within three without consensus',
      endedCommandIsForgotten:
        'A command that has ended is no longer forwarded, committing or cancelable',
      idleNodeHoldsNoSlot:
        'A node without commands or scans holds no admission slot, and no queued operation of a connection',
    },
  },
  {
    activity:
      'proposed roundEnded keyCommand keyResponse keyPrepare keyPromise keyAccept keyAccepted requestTimer',
    statements: {
      attemptsEnd: "A key's coordinator answers each attempt within three timeouts",
      roundsEnd: 'Each round of consensus ends within three timeouts',
      idleKeyHasNoQueue: 'A node without attempts or promises discards the queues of its keys',
    },
  },
  {
    activity: 'replicaRequest replicaReply deadline',
    statements: {
      quorumCallsEnd:
        'Each quorum call has its deadline scheduled, and is forgotten when it closes',
    },
  },
  {
    activity: 'scanRequest scanResponse scanTimeout',
    statements: {
      scansEnd: 'Each scan has its timeout scheduled',
    },
  },
  {
    activity: 'clientWatch clientCacheable clientInvalidate',
    statements: {
      cacheSessionsEnd: 'A held poll is answered, and a session that is not polled ends',
      cacheTableMatchesSessions: 'The table of cached keys, and its size, match the sessions',
    },
  },
];
