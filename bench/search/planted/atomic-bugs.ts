/**
 * Bugs in per-key consensus, each of which makes some history not linearizable. A promise that is
 * lost in a restart or a stream, or a round with an outdated ring, needs too rare a schedule for a
 * search. `tests/hash-table/requests/linearizable` tests those cases directly.
 */

import type { PlantedBug } from './planted-bug';

const scenarioOf = (name: string) => `bench/search/planted/atomic-${name}.yaml`;

export const ATOMIC_BUGS: readonly PlantedBug[] = [
  {
    name: 'put ignores promise',
    effect: 'A plain write lands between the read and the write of an atomic operation.',
    scenario: scenarioOf('contention'),
    file: 'hash-table/store/store.ts',
    right: 'conflictOf: (write) => this.promises?.conflictOf(write, this.isAtomic),',
    wrong: '',
  },
  {
    name: 'read ignores promise',
    effect: 'A read returns a record that a round of consensus in progress has not seen.',
    scenario: scenarioOf('fast-path'),
    file: 'hash-table/store/store.ts',
    right: 'isPromised: (key) => this.promises?.openOf(key) !== undefined,',
    wrong: '',
  },
  {
    name: 'retry without evidence',
    effect: 'A retried command is applied again after its receipt was lost.',
    scenario: scenarioOf('contention'),
    file: 'hash-table/requests/linearizable/key-state.ts',
    right: "if (covers(this.since, stamp)) return 'missing';",
    wrong: "if (covers(this.since, stamp)) return 'new';",
  },
  {
    name: 'failure not proposed',
    effect: 'A failed condition is reported before a quorum has stored the value that it saw.',
    scenario: scenarioOf('contention'),
    file: 'hash-table/requests/linearizable/key-queue.ts',
    right: 'const { base, changes, effects, responses, record, receipts } = output;',
    wrong: `const { base, changes, effects, responses, record, receipts } = output;
      responses.forEach((each, i) => each?.status === 'unmet' && batch[i]!.done(each));`,
  },
  {
    name: 'expiry not stored',
    effect: 'A key that one node has reported as expired reappears on a node with a slower clock.',
    scenario: scenarioOf('expiry'),
    file: 'hash-table/requests/linearizable/fast-path.ts',
    right: 'isExpired(found, wall.now())',
    wrong: 'false',
  },
  {
    name: 'receipt ignored',
    effect: 'A command that a competing coordinator has adopted is applied again.',
    scenario: scenarioOf('contention'),
    file: 'hash-table/requests/linearizable/key-state.ts',
    right: "if (receipt !== undefined) return receipt.result ?? 'result lost';",
    wrong: '',
  },
  {
    name: 'read of a minority',
    effect: 'A read returns a record that only one replica has, and a later round discards it.',
    scenario: scenarioOf('fast-path'),
    file: 'hash-table/requests/linearizable/fast-path.ts',
    right: '!isOnQuorum(conflicts, call, found)',
    wrong: 'false',
  },
  {
    name: 'prepare skipped',
    effect: 'A coordinator proposes before a quorum has promised, and misses the latest write.',
    scenario: scenarioOf('contention'),
    file: 'hash-table/requests/linearizable/round.ts',
    right: 'if (!this.quorum.isMetBy(agreed)) return;',
    wrong: "if (request.kind === 'keyAccept' && !this.quorum.isMetBy(agreed)) return;",
  },
  {
    name: 'open promise removed',
    effect: 'Cleanup removes a promise before its round has stored a record.',
    scenario: scenarioOf('fast-path'),
    file: 'hash-table/replica/promises.ts',
    right: 'this.openOf(key) === undefined || (isOld && !isOwned(key))',
    wrong: 'true',
  },
  {
    name: 'promise during rebuild',
    effect: 'A replica that has lost its disk takes part in rounds before it has its data again.',
    scenario: scenarioOf('lost-disk'),
    file: 'hash-table/requests/linearizable/acceptor.ts',
    right: 'if (!context.store.recovery.isIntact(key)) return false;',
    wrong: 'if (replica.recovering) return false;',
  },
  {
    name: 'round without joint quorum',
    effect: 'During a ring change, two rounds succeed with quorums that do not intersect.',
    scenario: scenarioOf('ring'),
    file: 'hash-table/requests/linearizable/round.ts',
    right: 'if (!this.quorum.isMetBy(agreed)) return;',
    wrong: 'if (agreed.length < this.quorum.required) return;',
  },
  {
    name: 'atomic: second version',
    effect:
      'After `stale`, the client library takes a new version although it has sent the commit twice.',
    scenario: 'testcases/production.yaml',
    file: 'node/client/cluster-client.ts',
    right: "reason === 'stale' && call.commits.length === 1",
    wrong: "reason === 'stale'",
  },
];
