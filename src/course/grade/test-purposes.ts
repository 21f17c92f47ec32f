/** What each test of the course's rubric verifies. */
const PURPOSES: Readonly<Record<string, string>> = {
  join: 'every node learns of every other node',
  completeness: 'every live node removes each failed node',
  accuracy: 'no live node is removed',
  create: 'each key is created on all three of its replicas',
  delete: 'each key is deleted from all three of its replicas',
  'delete invalid': 'the deletion of a missing key fails on every replica',
  T1: 'an operation succeeds while all three replicas are up',
  T2: 'an operation succeeds with a quorum after one replica fails',
  'T3 part 1': 'an operation fails without a quorum after two replicas fail',
  'T3 part 2': 're-replication (stabilization) replaces the two failed replicas',
  T4: 'the re-replicated key is still available after a non-replica fails',
  T5: 'an operation on a missing key fails',
};

/** Returns a clause that completes "This test verifies that". */
export function purposeOf(test: string): string {
  return PURPOSES[test]!;
}
