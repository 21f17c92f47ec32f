import type { PlantedBug } from './planted-bug';

/** The bugs of a second blind trial, written without reading the search or the checks. */
export const SECOND_BLIND_BUGS: readonly PlantedBug[] = [
  {
    name: 'probing stops for good',
    effect:
      'A node that has once been alone in its view never probes again, so it cannot detect later failures by itself and may list dead members as alive forever.',
    file: 'membership/swim/prober.ts',
    right: 'this.isRunning = this.target !== NO_TARGET;\n    if (this.isRunning) this.probeNode();',
    wrong: 'if (this.target !== NO_TARGET) this.probeNode();',
    scenario: 'testcases/production.yaml',
  },
  {
    name: 'second suspect never expires',
    effect:
      'The suspicion timer is not set again after it fires, so a crashed member whose deadline was not the earliest can stay in the view forever.',
    file: 'membership/swim/suspicion-timer.ts',
    right: '    if (!this.isEmpty) this.setTimer(this.firstDeadline);\n',
    wrong: '',
    scenario: 'testcases/production.yaml',
  },
  {
    name: 'stale shared ranges',
    effect:
      'After a ring change, anti-entropy keeps comparing the ranges that it used to share with each peer, so missed writes in newly shared ranges are never repaired.',
    file: 'hash-table/repair/anti-entropy.ts',
    right: 'this.sentAt.clear();\n      this.shared.clear();',
    wrong: 'this.sentAt.clear();',
    scenario: 'testcases/production.yaml',
  },
  {
    name: 'purge skips down replicas',
    effect:
      'Tombstone collection does not wait for a replica that is down, so that replica can bring the deleted value back when it returns.',
    file: 'hash-table/repair/tombstone-gc.ts',
    right: "const awaited = kind === 'forget' ? replicas.slice(1) : replicas;",
    wrong:
      "const up = replicas.filter((node) => node === this.host.self || this.view.isUp(node));\n    const awaited = kind === 'forget' ? up.slice(1) : up;",
    scenario: 'testcases/production.yaml',
  },
  {
    name: 'stream retry drops the rest',
    effect:
      'When a stream asks again for records that were lost, it forgets the ranges that have not been listed yet and finishes without their data.',
    file: 'hash-table/streaming/sessions.ts',
    right: '      ...stream.remaining,\n      ...points.map(',
    wrong: '      ...points.map(',
    scenario: 'testcases/production.yaml',
  },
  {
    name: 'ring promise forgets accept',
    effect:
      'A promise for a ring change erases the proposal that the node has already accepted, so competing proposers can decide different rings for one epoch.',
    file: 'hash-table/ring/consensus/paxos.ts',
    right: 'return { ...vote, promised: ballot };',
    wrong: 'return { promised: ballot };',
    scenario: 'testcases/production.yaml',
  },
  {
    name: 'rebuild not resumed',
    effect:
      'A node that restarts while it is rebuilding a lost disk does not resume the rebuild, and answers requests without the data that it still lacks.',
    file: 'hash-table/store/recovery.ts',
    right: 'if (!isFound || isLossRecorded) this.beginRebuild();',
    wrong: 'if (!isFound) this.beginRebuild();',
    also: {
      file: 'hash-table/store/recovery.ts',
      right: 'const { isFound, isLossRecorded, rebuiltVersion } = this.identity;',
      wrong: 'const { isFound, rebuiltVersion } = this.identity;',
    },
    scenario: 'testcases/production.yaml',
  },
  {
    name: 'new log name not synced',
    effect:
      'The directory is not synced when the first commit after a rotation creates the new log, so a power failure during the compaction loses acknowledged writes.',
    file: 'hash-table/storage/wal-storage.ts',
    right: 'this.logBytes = 0;\n      this.hasDirectoryEntry = false;',
    wrong: 'this.logBytes = 0;',
    scenario: 'testcases/production.yaml',
  },
  {
    name: 'read trusts a lone tombstone',
    effect:
      'A read reports a key as missing although its tombstone is not yet on a quorum, so a later read can return the deleted value again.',
    file: 'hash-table/requests/linearizable/fast-path.ts',
    right: 'if (!isOnQuorum(conflicts, call, found))',
    wrong: 'if (!deleted && !isOnQuorum(conflicts, call, found))',
    scenario: 'testcases/production.yaml',
  },
  {
    name: 'failover not marked as retry',
    isKnownMiss: true,
    effect:
      'A command that fails over reaches the next coordinator as a first attempt, so a write that the previous coordinator has applied can be applied again.',
    file: 'hash-table/requests/forwarder.ts',
    right: 'pending.message = pending.route.asRetry(pending.message);\n    pending.isRetry = true;',
    wrong: 'pending.isRetry = true;',
    scenario: 'testcases/production.yaml',
  },
  {
    name: 'deferred call keeps its slot',
    isKnownMiss: true,
    effect:
      'A call that the client defers because of a large stored value keeps its slot in the old queue, until that queue is full and its calls fail on a healthy cluster.',
    file: 'node/client/cluster-client.ts',
    right: 'call.queue.remove(call);\n    call.step = undefined;',
    wrong: 'call.step = undefined;',
    scenario: 'testcases/production.yaml',
  },
  {
    name: 'rejection strands waiters',
    effect:
      'After admission control rejects an overdue operation, the connection loses its turn, so its other waiting operations may never start or get a reply.',
    file: 'node/cluster/client-service/admission-control.ts',
    right: "else {\n        this.update(share);\n        applicant.reject('overloaded');\n      }",
    wrong: "else applicant.reject('overloaded');",
    scenario: 'testcases/production.yaml',
  },
];
