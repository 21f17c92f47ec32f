#!/usr/bin/env bash
# Checks consensus.pml exhaustively with Spin. QUICK=1 leaves out the configurations that take minutes.
set -euo pipefail
for program in spin gcc; do
  command -v $program >/dev/null || { echo "The model needs $program; on Debian, run: apt-get install spin gcc" >&2; exit 2; }
done
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cp "$(dirname "$0")"/*.pml "$work"
cd "$work"

# Arguments: replicas, puts, changes, rounds, power failures, and a bug that must be found.
check() {
  local bug=${6:-} start=$SECONDS
  printf 'N=%s PUTS=%s CHANGES=%s ROUNDS=%s FAILURES=%s%s\n' "${@:1:5}" "${bug:+ $bug}"
  spin -DN="$1" -DPUTS="$2" -DCHANGES="$3" -DROUNDS="$4" -DFAILURES="$5" ${bug:+"-D$bug"} -a consensus.pml
  gcc -O1 -w -DSAFETY -DNOREDUCE -DNOFAIR -DMEMLIM=8000 -o pan pan.c
  ./pan -n -w25 >result
  if [ -n "$bug" ] && grep -q 'assertion violated (orders!=0)' result; then
    echo '  counterexample, as expected'
  elif [ -z "$bug" ] && grep -q 'errors: 0$' result && ! grep -qE 'not completed|too small' result; then
    echo "  linearizable in all $(awk '/states, stored/ { print $1 }' result) states ($((SECONDS - start)) s)"
  else
    cat result
    trap - EXIT
    echo "Unexpected result. To see a counterexample: cd $work && ./pan -r" >&2
    exit 1
  fi
}

check 3 2 0 1 1
check 3 2 0 1 1 PUT_BELOW_OWN_RECORD
check 3 2 0 1 1 OWN_COPY_NOT_HIDDEN
check 5 2 0 1 1 COORDINATOR_COUNTED_TWICE
[ -z "${QUICK:-}" ] || exit 0
check 3 2 0 2 0 BUILDS_ON_ANY_PUT
check 3 1 1 2 0 RECEIPTS_IGNORED
check 2 2 0 1 1
check 3 2 0 1 3
check 4 2 0 1 1
check 5 2 0 1 1
check 3 2 1 1 1
check 3 1 1 2 1
check 3 2 0 2 1
