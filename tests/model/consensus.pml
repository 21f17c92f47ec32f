/*
 * A model of per-key consensus (docs/internals/consensus.md). It asserts that every history of its
 * writes and of any number of reads is linearizable.
 *
 * Parameters: N replicas, PUTS (1 or 2), CHANGES (0 or 1), ROUNDS, and power FAILURES.
 *
 * A request stays available once it has been sent, and a replica may handle it at any time or never.
 * Versions are assigned in every order before the run, which covers all clock errors. An operation
 * begins with its first effect and ends as early as it can, which is the hardest case to linearize.
 *
 * The model is simpler than the code. Only one fast-path read is in progress at a time, disk writes
 * are atomic, and a round takes its base from the first quorum that replies. A lineage keeps all of
 * its receipts, whereas the code removes those of chosen rounds. The largest configuration in
 * check.sh has 32 million states.
 */

#define QUORUM (N / 2 + 1)
#define VERSIONS (PUTS + CHANGES + ROUNDS)
/* Writes 1 and 2 are puts. A write's number is also its value, and 0 is the initial value. */
#define CHANGE 3
#define BIT(n) (1 << (n))
#define MAX(a, b) ((a) > (b) -> (a) : (b))

#include "linearizability.pml"

/* Everything about a replica is in one word, so that replicas can be sorted. */
int replica[N];
/* The positions of the fields that hold a version. See `Evidence` in messages.ts. */
#define RECORD 0
#define PROMISE 3
#define ACCEPTED 6
#define FORGOTTEN 9
#define COPIED 12
/* Flags. */
#define WITNESSES(put) BIT(14 + put)
#define HIDES(put) BIT(16 + put)
#define LOST(put) BIT(18 + put)
#define ANSWERED_READ BIT(21)
#define ACKNOWLEDGED(v) BIT(21 + v)
#define EVIDENCE (BIT(17) - BIT(ACCEPTED))

#define GET(r, field) ((r >> field) & 7)
#define SET(r, field, v) r = (r & ~(7 << field)) | ((v) << field)
#define HAS(r, flags) ((r & (flags)) != 0)
#define RAISE(r, flags) r = r | (flags)
#define CLEAR(r, flags) r = r & ~(flags)
#define FLOOR(r) MAX(GET(r, RECORD), GET(r, PROMISE))

/* The phases of a stamp, and then those of a ballot. */
#define STAMPED 1
#define PUTTING 2
#define PREPARING 3
#define ACCEPTING 4
#define ABANDONED 5

typedef Version {
  unsigned phase : 3;
  unsigned write : 2;    /* The write that a round retries, or 0 */
  unsigned value : 2;
  unsigned isStored : 1; /* Whether some replica has had the record, so that repair can copy it */
  unsigned awaited : 3;  /* The replies that the phase still needs */
  unsigned earlier : 4;  /* `finished` when the round began; every round also answers a read */
  unsigned known : 4;    /* `begun` when the round began, which covers all that it can have seen */
  /* What the promises have reported. */
  unsigned base : 3;
  unsigned holders : 3;
  unsigned head : 3;
  unsigned unknown : 3;
  unsigned witnesses : 3;
  unsigned lacking : 3;
  /* The lineage. */
  unsigned since : 3;
  unsigned receipts : 4; /* A set of writes */
  unsigned result : 2;   /* The value that the change replaced */
  unsigned builtOn : 8;  /* Sets of versions */
  unsigned skipped : 8
}
Version version[VERSIONS + 1];
byte stampOf[CHANGE + 1];
byte assigned, puts, rounds, failures;
/* The read that is in progress on the fast path. */
byte readVersion, readAnswers, readEarlier;

/* Each process handles the messages of one version V at one replica. */
#define SELF replica[_pid % N]
#define V (_pid / N + 1)
#define IT version[V]
#define STAMP stampOf[IT.write]
#define IS_FOR_PUT (IT.write == 1 || IT.write == 2)

/* Each switch restores a bug, for which Spin must find a counterexample. */
#ifdef PUT_BELOW_OWN_RECORD
#define MAY_PUT true
#else
#define MAY_PUT (V >= FLOOR(SELF))
#endif
#ifdef OWN_COPY_NOT_HIDDEN
#define IS_HIDDEN(r, v) false
#else
#define IS_HIDDEN(r, v) (version[v].phase == PUTTING && HAS(r, HIDES(version[v].value)))
#endif
#ifdef COORDINATOR_COUNTED_TWICE
#define HAD_NOTHING_NEWER (IT.witnesses > 0 -> IT.witnesses + 1 : 0)
#else
#define HAD_NOTHING_NEWER (IT.witnesses == 1 -> 2 : IT.witnesses)
#endif
#ifdef BUILDS_ON_ANY_PUT
#define IS_BASE_KNOWN true
#else
#define IS_BASE_KNOWN (version[IT.base].phase != PUTTING || HAS(IT.known, BIT(version[IT.base].value)))
#endif
#ifdef RECEIPTS_IGNORED
#define HAS_RECEIPT false
#else
#define HAS_RECEIPT HAS(IT.receipts, BIT(IT.write))
#endif

#define IS_READABLE(r) (GET(r, PROMISE) == 0 && !IS_HIDDEN(r, GET(r, RECORD)))
#define MAY_CONFIRM(r, v) (HAS(r, HIDES(version[v].value)) && v >= FLOOR(r))

#include "reductions.pml"

inline assignStamp(number) {
  assigned++;
  IT.phase = STAMPED;
  IT.value = number;
  IT.awaited = QUORUM;
  stampOf[number] = V
}

inline assignBallot(number) {
  assigned++;
  rounds++;
  IT.phase = PREPARING;
  IT.write = number;
  IT.awaited = QUORUM
}

/* `Replica.write` and `KeyHistories.onWrite`. */
inline store(isCopy) {
  if
  :: IT.phase == PUTTING && V > GET(SELF, RECORD) && !HAS(SELF, HIDES(IT.value)) ->
    RAISE(SELF, WITNESSES(IT.value))
  :: IT.phase == ACCEPTING -> SET(SELF, (isCopy -> COPIED : ACCEPTED), V)
  :: else
  fi;
  SET(SELF, RECORD, V);
  SET(SELF, PROMISE, (GET(SELF, PROMISE) > V -> GET(SELF, PROMISE) : 0));
  IT.isStored = true
}

/* `KeyQueue.putWithoutRound`. The coordinator sends the put to itself like to any other replica. */
inline sendPut() {
  writeBegins(IT.value);
  IT.phase = PUTTING;
  RAISE(SELF, HIDES(IT.value))
}

inline confirmPut() {
  CLEAR(SELF, HIDES(IT.value));
  RAISE(SELF, WITNESSES(IT.value));
  writeEnds(IT.value)
}

/* `Acceptor.promise`. Promises beyond the quorum count only as evidence about a put. */
inline promise() {
  writeBegins(IT.write);
  IT.earlier = (IT.awaited == QUORUM -> finished : IT.earlier);
  IT.known = (IT.awaited == QUORUM -> begun : IT.known);
  SET(SELF, PROMISE, V);
  if
  :: IT.awaited > 0 ->
    IT.awaited--;
    IT.holders = (GET(SELF, RECORD) > IT.base -> 0 : IT.holders);
    IT.base = MAX(IT.base, GET(SELF, RECORD));
    IT.head = MAX(IT.head, GET(SELF, ACCEPTED));
    IT.unknown = MAX(IT.unknown, MAX(GET(SELF, FORGOTTEN), GET(SELF, COPIED)))
  :: else
  fi;
  IT.holders = (IS_BASE_KNOWN -> 0 : IT.holders + (GET(SELF, RECORD) == IT.base));
  if
  :: !IS_FOR_PUT || GET(SELF, FORGOTTEN) >= STAMP
  :: HAS(SELF, WITNESSES(IT.write)) -> IT.witnesses++
  :: else -> IT.lacking++
  fi
}

/* `KeyState` and `Batch.execute`. In a d_step, `if` takes the first option that holds. */
inline propose() {
  if
  :: IT.head < IT.unknown -> IT.since = IT.unknown
  :: else ->
    IT.since = version[IT.head].since;
    IT.receipts = version[IT.head].receipts;
    IT.result = version[IT.head].result;
    IT.builtOn = version[IT.head].builtOn;
    IT.skipped = version[IT.head].skipped
  fi;
  RAISE(IT.builtOn, BIT(IT.base));
  RAISE(IT.skipped, BIT(V) - BIT(IT.base));
  IT.value = version[IT.base].value;
  if
  :: IT.write == 0 || HAS_RECEIPT || HAS(IT.builtOn, BIT(STAMP))
  :: IT.since >= STAMP -> IT.write = 0
  :: IT.write == CHANGE -> IT.result = IT.value; IT.value = CHANGE
  :: HAS(IT.skipped, BIT(STAMP)) -> IT.value = IT.write
  :: HAD_NOTHING_NEWER + QUORUM > N
  :: IT.lacking + QUORUM > N -> IT.value = IT.write
  :: else -> IT.write = 0
  fi;
  RAISE(IT.receipts, BIT(IT.write) & ~BIT(0));
  IT.phase = (IS_BASE_KNOWN || IT.holders >= QUORUM -> ACCEPTING : ABANDONED);
  IT.known = 0; IT.holders = 0; IT.base = 0; IT.head = 0; IT.unknown = 0; IT.witnesses = 0; IT.lacking = 0;
  IT.awaited = QUORUM
}

/* `Replica.execute` for a put, and `Acceptor.onAccept` for a round. */
inline acknowledge() {
  store(false);
  if
  :: IT.awaited == 1 && IT.phase == ACCEPTING ->
    ALLOW((IT.write == CHANGE -> replaces[IT.result] : ALL_ORDERS));
    writeEnds(IT.write);
    readEnds(IT.earlier, IT.value);
    IT.write = 0; IT.earlier = 0; IT.awaited = 0
  :: IT.awaited > 0 -> RAISE(SELF, ACKNOWLEDGED(V)); IT.awaited--
  :: else
  fi
}

/* `FastPath.read`. */
inline answerRead() {
  readEarlier = (readAnswers == 0 -> finished : readEarlier);
  readVersion = GET(SELF, RECORD);
  readAnswers++;
  RAISE(SELF, ANSWERED_READ)
}

/* Only the record and the promise are on disk. A write that was not synced counts as not received. */
inline losePower() {
  failures++;
  RAISE(SELF, (HAS(SELF, HIDES(1)) -> LOST(1) : 0) | (HAS(SELF, HIDES(2)) -> LOST(2) : 0));
  CLEAR(SELF, EVIDENCE | HIDES(1) | HIDES(2));
  SET(SELF, FORGOTTEN, GET(SELF, RECORD))
}

/* A coordinator's message to itself does not survive its restart, but repair may replace it. */
#define MAY_RECEIVE_PUT (IT.phase == PUTTING && (IT.isStored || !HAS(SELF, LOST(IT.value))))
#define MAY_ACCEPT ((MAY_RECEIVE_PUT || IT.phase == ACCEPTING) && V >= FLOOR(SELF))
#define MAY_PROMISE (IT.phase == PREPARING && V > FLOOR(SELF))
#define MAY_READ (IS_READABLE(SELF) && (readAnswers == 0 || GET(SELF, RECORD) == readVersion))
#define IS_FIRST (_pid % N == 0)
#define ASSIGN(guard, action) d_step { IS_FIRST && V == assigned + 1 && guard -> action }
#define STEP(guard, action) d_step { assigned == VERSIONS && guard -> action; reduce() }

active [N * VERSIONS] proctype handler() provided (IS_FIRST || SELF != replica[_pid % N - 1]) {
end:
  do
  :: ASSIGN(puts < PUTS, puts++; assignStamp(puts))
  :: ASSIGN(CHANGES > 0 && stampOf[CHANGE] == 0, assignStamp(CHANGE))
  :: ASSIGN(rounds < ROUNDS, assignBallot(0))
  :: ASSIGN(rounds < ROUNDS && stampOf[1] > 0, assignBallot(1))
  :: ASSIGN(rounds < ROUNDS && stampOf[2] > 0, assignBallot(2))
  :: ASSIGN(rounds < ROUNDS && stampOf[CHANGE] > 0, assignBallot(CHANGE))

  :: STEP(IT.phase == STAMPED && IT.value != CHANGE && MAY_PUT, sendPut())
  :: STEP(IT.phase == PUTTING && IT.awaited == 0 && MAY_CONFIRM(SELF, V), confirmPut())
  :: STEP(MAY_PROMISE && (IT.awaited > 1 || IS_FOR_PUT), promise())
  :: STEP(MAY_PROMISE && IT.awaited <= 1, promise(); propose())
  :: STEP(MAY_ACCEPT && !HAS(SELF, ACKNOWLEDGED(V)), acknowledge())
  /* Repair ignores promises. */
  :: STEP(IT.isStored && V > GET(SELF, RECORD) && (IT.phase == ACCEPTING || !MAY_ACCEPT), store(true))
  :: STEP(V == 1 && MAY_READ && !HAS(SELF, ANSWERED_READ), answerRead())
  :: STEP(V == 1 && failures < FAILURES, losePower())
  od
}
