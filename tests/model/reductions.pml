/* Merges equivalent states after each step of consensus.pml. No reduction can hide a violation. */

hidden int i, j, k, word, count, possible, live;
#define EACH replica[i]

inline clearOnAll(flags) {
  for (i : 0 .. N - 1) { CLEAR(EACH, flags) }
}

/* Reads change no replica and only constrain the history, so each read that can end now does. */
inline finishReads() {
  for (k : 0 .. VERSIONS) {
    count = 0;
    for (i : 0 .. N - 1) { count = count + (GET(EACH, RECORD) == k && IS_READABLE(EACH)) }
    if
    :: count >= QUORUM -> readEnds(finished, version[k].value)
    :: else
    fi
  }
  k = version[readVersion].value;
  count = 0;
  possible = 0;
  for (i : 0 .. N - 1) {
    count = count + (HAS(EACH, ANSWERED_READ) || (GET(EACH, RECORD) == readVersion && IS_READABLE(EACH)));
    possible = possible + (HAS(EACH, ANSWERED_READ) || FLOOR(EACH) <= readVersion)
  }
  if
  :: readAnswers > 0 && count >= QUORUM -> readEnds(readEarlier, k)
  :: else
  fi;
  /* Drops the read in progress if it cannot end, or if its end would change nothing. */
  if
  :: possible < QUORUM || (HAS(finished, BIT(k)) && !HAS(orders, ~UP_TO(readEarlier, k))) ->
    readVersion = 0; readAnswers = 0; readEarlier = 0;
    clearOnAll(ANSWERED_READ)
  :: else
  fi
}

/* Clears what no later step reads. */
inline clearDeadState() {
  live = false;
  for (j : 0 .. VERSIONS - 1) {
    k = VERSIONS - j;
    if
    :: version[k].phase == PREPARING -> live = true
    :: version[k].phase == ACCEPTING && !live ->
      version[k].since = 0; version[k].receipts = 0; version[k].builtOn = 0; version[k].skipped = 0
    :: version[k].phase == PUTTING ->
      possible = false;
      for (i : 0 .. N - 1) {
        possible = possible || MAY_CONFIRM(EACH, k);
        CLEAR(EACH, (GET(EACH, RECORD) > k -> HIDES(version[k].value) : 0));
        CLEAR(EACH, (version[k].isStored -> LOST(version[k].value) : 0))
      }
      version[k].awaited = (possible -> version[k].awaited : 0)
    :: else
    fi;
    for (i : 0 .. N - 1) {
      CLEAR(EACH, (version[k].awaited == 0 || FLOOR(EACH) > k -> ACKNOWLEDGED(k) : 0))
    }
  }
  /* Only a round that the replica can still promise asks for evidence, and only about its write. */
  for (i : 0 .. N - 1) {
    live = 0;
    for (k : 1 .. VERSIONS) {
      if
      :: version[k].phase == PREPARING && k > FLOOR(EACH) ->
        RAISE(live, (EVIDENCE & ~WITNESSES(1) & ~WITNESSES(2)) | WITNESSES(version[k].write))
      :: else
      fi
    }
    CLEAR(EACH, EVIDENCE & ~live)
  }
}

/* Replicas are interchangeable. */
inline sortReplicas() {
  for (i : 1 .. N - 1) {
    word = EACH;
    j = i;
    do
    :: j > 0 && replica[j - 1] > word -> replica[j] = replica[j - 1]; j--
    :: else -> break
    od;
    replica[j] = word
  }
}

inline reduce() {
  finishReads();
  clearDeadState();
  sortReplicas();
  skip
}
