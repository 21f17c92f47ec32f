/*
 * A model of the purge of one tombstone (docs/internals/store.md). It asserts the Purge lemma.
 *
 * Nodes 0 to 2 are the key's replicas in epoch 0, with node 0 as the primary. Node 3 is pending in
 * epoch 1, and has taken the place of REPLACED in epoch 2. Each node learns an epoch at any time or
 * never. Further parameters: the number of WIPES (lost disks), and of ROUNDS of consensus (0 or 1).
 *
 * A message stays available once it has been sent, and its receiver may handle it at any time, often
 * or never. A primary therefore needs no state of its own, and nodes may restart at any step. There
 * are no clocks, so the result holds for every grace period.
 *
 * The largest configuration in check.sh has 26 million states.
 */

#define BIT(n) (1 << (n))
#define HAS(set, n) (((set) & BIT(n)) != 0)
#define ALL(set, nodes) (((set) & (nodes)) == (nodes))
#define ADD(set, n) set = set | BIT(n)
#define REMOVE(set, n) set = set & ~BIT(n)

#define JOINER 3
#define CURRENT(e) ((e) < 2 -> 7 : 15 - BIT(REPLACED))
#define REPLICAS(e) ((e) == 1 -> 15 : CURRENT(e))
#define PRIMARY(e) ((e) == 2 && REPLACED == 0 -> JOINER : 0)
#define OTHERS(e) (REPLICAS(e) & ~BIT(PRIMARY(e)))

/* BUG restores one of these faults. */
#ifndef BUG
#define BUG 0
#endif
#define ANY_EPOCH_ACKNOWLEDGES 1
#define VALUE_ACKNOWLEDGES 2
#define RING_CHANGE_IGNORED 3
#define MARK_NOT_DURABLE 4
#define PENDING_REPLICA_REPAIRS 5
#define ONE_PASS 6
#define REBUILD_TRUSTS_ITS_RING 7
#define PROMISE_IGNORED 8
#define VOTELESS_NODE_ACKNOWLEDGES 9

#define PASSES (BUG == ONE_PASS -> 1 : 2)

byte newest, epoch[4];
/* Whether the tombstone stems from an expiry, and so has the version of the value. */
bool isExpiry;
bool isPurged;
byte wipes;

/* Sets of nodes. */
byte values, tombstones;
byte marked;     /* The purge mark on its disk covers the tombstone */
byte remembers;  /* It has purged the tombstone since it started; tracked only with a copy under way */
byte requested;  /* The value is on its way to it, in answer to its own request */
byte rebuilding;
byte voteless;   /* It has lost its disk, and the owners have not accepted a new ring from it yet */
byte promised;   /* It has an open promise */
/* For each node, the sources that have answered its stream request, and those that have finished. */
byte heard[4], streamed[4];

/* For each epoch: the last pass that the primary has sent, and who has acknowledged that pass. */
byte pass[3], acknowledged[3];
/* The nodes to which `forget` has been sent. */
byte told;
/* The replicas with which the primary began. Only RING_CHANGE_IGNORED uses it. */
byte firstReplicas;
/* Whether a round's coordinator has received the value, and can still build on it. */
bool roundHasValue;

byte i;

#define IS_SETTLED(n) (HAS(CURRENT(epoch[n]), n) && !HAS(rebuilding, n))
#define REPAIRS(n) (IS_SETTLED(n) || (BUG == PENDING_REPLICA_REPAIRS && epoch[n] == 1))
#define MAY_ACKNOWLEDGE(n) (HAS(tombstones, n) && (!HAS(promised, n) || BUG == PROMISE_IGNORED) \
                            && (!HAS(voteless, n) || BUG == VOTELESS_NODE_ACKNOWLEDGES))
#define COLLECTS(n) (PRIMARY(epoch[n]) == n && MAY_ACKNOWLEDGE(n))
#define AWAITED(e) (firstReplicas != 0 -> firstReplicas : OTHERS(e))
#define SOURCES(n) (CURRENT(epoch[n]) & ~BIT(n))
#define STREAMS(n) (HAS(REPLICAS(epoch[n]), n) && !IS_SETTLED(n))
#define MAY_FETCH(n) (!HAS(rebuilding, n) || ALL(heard[n], SOURCES(n)) || BUG == REBUILD_TRUSTS_ITS_RING)
#define ASKS(n) (REPAIRS(n) -> SOURCES(n) : (MAY_FETCH(n) -> heard[n] : 0))
#define CAN_STREAM(n, m) (STREAMS(n) && HAS(SOURCES(n), m) && epoch[m] == epoch[n] && !HAS(rebuilding, m))

inline storeValue(n) {
  if
  :: !HAS(tombstones | remembers, n) && HAS(REPLICAS(epoch[n]), n) -> ADD(values, n)
  :: else
  fi
}

inline storeTombstone(n) {
  REMOVE(values, n);
  ADD(tombstones, n);
  /* Merges the states of the two origins once they behave alike. */
  isExpiry = isExpiry && BUG == VALUE_ACKNOWLEDGES
}

/* Without the wait, the mark's write can fail on a full disk, while the removal is retried. */
inline storeMark(n) {
  marked = marked | (BUG == MARK_NOT_DURABLE && n == 1 -> 0 : BIT(n))
}

inline forget(n) {
  if
  :: HAS(tombstones, n) -> storeMark(n); REMOVE(tombstones, n); remembers = remembers | (requested & BIT(n)); isPurged = true
  :: else
  fi
}

inline restart(n) {
  REMOVE(remembers, n);
  REMOVE(requested, n)
}

inline enter(n, e) {
  epoch[n] = e;
  heard[n] = 0;
  streamed[n] = 0;
  if
  :: !HAS(REPLICAS(epoch[n]), n) -> REMOVE(values, n); REMOVE(tombstones, n); restart(n)
  :: else
  fi
}

/* Ends each step. Repair requests the value whenever it may, because the answer need not arrive. */
inline check() {
  printf("node %d: epochs %d%d%d%d, values %d, tombstones %d, marked %d, requested %d, rebuilding %d\n",
         n, epoch[0], epoch[1], epoch[2], epoch[3], values, tombstones, marked, requested, rebuilding);
  assert(!isPurged || ((values & REPLICAS(newest)) == 0 && !roundHasValue));
  for (i : 0 .. 3) {
    if
    :: (values & ASKS(i)) != 0 && !HAS(tombstones, i) -> ADD(requested, i)
    :: else
    fi
  }
  skip
}

#define STEP(guard, action) :: d_step { guard -> action; check() }

/* Phase 1 at a replica, for the message of epoch e. */
#define ACKNOWLEDGE(e) \
  STEP(pass[e] > 0 && HAS(OTHERS(e), n) && (epoch[n] == e || BUG == ANY_EPOCH_ACKNOWLEDGES) \
       && (MAY_ACKNOWLEDGE(n) || BUG == VALUE_ACKNOWLEDGES && isExpiry && HAS(values, n)), \
       storeMark(n); ADD(acknowledged[e], n))

/* A stream from m begins. It ends once the receiver has the source's mark and at least its record. */
#define STREAM(m) \
  STEP(CAN_STREAM(n, m), ADD(heard[n], m)) \
  STEP(CAN_STREAM(n, m) && HAS(heard[n], m) && MAY_FETCH(n) \
       && (HAS(tombstones, n) || !HAS(tombstones, m) && (HAS(values, n) || !HAS(values, m))), \
       marked = marked | (HAS(marked, m) -> BIT(n) : 0); ADD(streamed[n], m))

proctype node(byte n) {
end:
  do
  /* An expiry, or a copy of the tombstone from a delete, a repair, a stream or phase 1. */
  STEP(HAS(REPLICAS(epoch[n]), n) && (isExpiry && HAS(values, n) || tombstones != 0 || isPurged), storeTombstone(n))
  /* A requested copy of the value; then a late write, hint or read repair. */
  STEP(HAS(requested, n), storeValue(n))
  STEP(IS_SETTLED(n) && !HAS(marked, n), storeValue(n))

  /* Phase 1. */
  STEP(COLLECTS(n) && pass[epoch[n]] < PASSES && (pass[epoch[n]] == 0 || ALL(acknowledged[epoch[n]], AWAITED(epoch[n]))),
       firstReplicas = (BUG == RING_CHANGE_IGNORED -> AWAITED(epoch[n]) : 0);
       storeMark(n); pass[epoch[n]]++; acknowledged[epoch[n]] = 0)
  ACKNOWLEDGE(0) ACKNOWLEDGE(1) ACKNOWLEDGE(2)

  /* Phase 2. The real primary forgets last, which only liveness needs. */
  STEP(COLLECTS(n) && pass[epoch[n]] == PASSES && ALL(acknowledged[epoch[n]], AWAITED(epoch[n])),
       told = told | AWAITED(epoch[n]) | BIT(n))
  STEP(HAS(told, n), forget(n))

  /* The ring change. The joiner streams from the replica that it replaces, or from both others. */
  STEP(n == JOINER && newest == 0, newest = 1)
  STREAM(0) STREAM(1) STREAM(2) STREAM(3)
  STEP(n == JOINER && newest == 1 && !HAS(rebuilding, n)
       && (HAS(streamed[n], REPLACED) || ALL(streamed[n], 7 - BIT(REPLACED))), newest = 2)
  STEP(epoch[n] < newest, enter(n, epoch[n] + 1);
       /* Only a lost disk brings a primary back to an epoch, and no earlier reply reaches it then. */
       if :: PRIMARY(epoch[n] - 1) == n -> pass[epoch[n] - 1] = 0; acknowledged[epoch[n] - 1] = 0 :: else fi)

  /* A round that overlaps the purge. Only replicas that stay can join its quorum later. */
  STEP(ROUNDS && promised == 0 && n != REPLACED && IS_SETTLED(n) && HAS(values, n), ADD(promised, n); roundHasValue = true)

  STEP(HAS(remembers, n), restart(n))
  /* A lost disk also takes the ring with it. */
  STEP(wipes < WIPES && rebuilding == 0 && n != JOINER,
       wipes++; REMOVE(values, n); REMOVE(tombstones, n); REMOVE(marked, n); restart(n); enter(n, 0);
       ADD(rebuilding, n); ADD(voteless, n))
  STEP(HAS(voteless, n) && epoch[n] == newest, REMOVE(voteless, n))
  STEP(HAS(rebuilding, n) && ALL(streamed[n], SOURCES(n)), REMOVE(rebuilding, n); enter(n, epoch[n]))
  od
}

init {
  atomic {
    /* A value that will expire, or a delete that one replica has missed. */
    if
    :: isExpiry = true
    :: tombstones = 3
    :: tombstones = 5
    :: tombstones = 6
    fi;
    run node(0); run node(1); run node(2); run node(3)
  }
}
