#!/usr/bin/env bash
# Checks the models exhaustively with Spin. QUICK=1 leaves out the configurations that take minutes.
set -euo pipefail
for program in spin gcc; do
  command -v $program >/dev/null || { echo "The model needs $program; on Debian, run: apt-get install spin gcc" >&2; exit 2; }
done
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cp "$(dirname "$0")"/*.pml "$work"
cd "$work"

# Arguments: a model, the assertion that a bug must violate (or nothing), and the model's parameters.
verify() {
  local model=$1 violated=$2 start=$SECONDS
  shift 2
  echo "$model: $*"
  spin "${@/#/-D}" -a "$model.pml"
  gcc -O1 -w -DSAFETY -DNOREDUCE -DNOFAIR -DMEMLIM=8000 -o pan pan.c
  ./pan -n -w25 -m100000 >result
  if [ -n "$violated" ] && grep -q "assertion violated .*$violated" result; then
    echo '  counterexample, as expected'
  elif [ -z "$violated" ] && grep -q 'errors: 0$' result && ! grep -qE 'not completed|too small' result; then
    echo "  correct in all $(awk '/states, stored/ { print $1 }' result) states ($((SECONDS - start)) s)"
  else
    cat result
    trap - EXIT
    echo "Unexpected result. To see a counterexample: cd $work && ./pan -r" >&2
    exit 1
  fi
}

# Arguments: replicas, puts, changes, rounds, power failures, and a bug that must be found.
consensus() {
  verify consensus "${6:+orders!=0}" N="$1" PUTS="$2" CHANGES="$3" ROUNDS="$4" FAILURES="$5" ${6:+"$6"}
}

# Arguments: the replaced replica, lost disks, rounds, and a bug that must be found.
purge() {
  verify purge "${4:+isPurged}" REPLACED="$1" WIPES="$2" ROUNDS="$3" ${4:+"BUG=$4"}
}

purge 2 0 0 ANY_EPOCH_ACKNOWLEDGES
purge 2 0 0 VALUE_ACKNOWLEDGES
purge 2 0 0 RING_CHANGE_IGNORED
purge 2 0 0 MARK_NOT_DURABLE
purge 2 0 0 PENDING_REPLICA_REPAIRS
purge 2 0 1 PROMISE_IGNORED
purge 2 1 0 ONE_PASS
purge 2 1 0 VOTELESS_NODE_ACKNOWLEDGES
purge 2 1 0 REBUILD_TRUSTS_ITS_RING
purge 2 0 1
consensus 3 2 0 1 1
consensus 3 2 0 1 1 PUT_BELOW_OWN_RECORD
consensus 3 2 0 1 1 OWN_COPY_NOT_HIDDEN
consensus 5 2 0 1 1 COORDINATOR_COUNTED_TWICE
[ -z "${QUICK:-}" ] || exit 0
purge 0 0 1
purge 2 1 0
purge 0 1 0
consensus 3 2 0 2 0 BUILDS_ON_ANY_PUT
consensus 3 1 1 2 0 RECEIPTS_IGNORED
consensus 2 2 0 1 1
consensus 3 2 0 1 3
consensus 4 2 0 1 1
consensus 5 2 0 1 1
consensus 3 2 1 1 1
consensus 3 1 1 2 1
consensus 3 2 0 2 1
