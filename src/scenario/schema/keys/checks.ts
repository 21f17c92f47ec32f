/** The checks available under `expect` and `expectFailure`, with their parameters. */

import { REPLICAS_MAX } from '../../sections/cluster-limits';
import { count, duration, flag, host, rate, share, text, word } from '../core/scalar-kinds';
import type { ValueKind } from '../core/value-kind';
import { type KeyKinds, list, map } from '../core/container-kinds';

interface CheckKind extends ValueKind<object, object> {
  /** Parameters that must all be given. */
  readonly required: readonly string[];
  readonly needsParameters: boolean;
}

function check(
  description: string,
  required: KeyKinds = {},
  optional: KeyKinds = {},
  needsParameters = Object.keys(required).length > 0,
): CheckKind {
  const parameters = map(description, required, optional);
  return { ...parameters, required: Object.keys(required), needsParameters };
}

/** Declares a host whose existence `parameterProblems` checks, as it does for a check in code. */
function node(description: string): ReturnType<typeof host> {
  const kind = host(description);
  return {
    ...kind,
    build: (found, ...rest) =>
      found.hostName === undefined ? found.value : kind.build(found, ...rest),
  };
}

/** The keys of a check that a correct cluster can fail under generated faults. */
const exemptKeys = {
  underFaults: flag(
    'Whether an exempt check fails a search if it breaks under generated faults.',
    {},
  ),
};

const deadlineKeys = {
  within: duration(
    'Deadline, measured from the last fault; for `failedRemoved`, from each failure. A later recovery does not make up for missing it.',
    {
      min: 0,
      field: 'withinTicks',
    },
  ),
  after: word(
    'Event from which the `within` deadline is measured; `failedRemoved` ignores it.',
    ['lastFault'],
    {
      implicitDefault: 'lastFault',
      field: false,
    },
  ),
  ...exemptKeys,
};

const operation = text('Id of the scripted operation to check.');
const event = text('Event kind, such as `removed`, `crashed` or an event of a custom store.', {
  field: 'kind',
});

export const CHECKS = {
  viewsAgree: check(
    "At the end of the run, every live node's membership view contains exactly the live nodes.",
    {},
    deadlineKeys,
  ),
  failedRemoved: check(
    'Every live node removes the failed nodes from its membership view.',
    {},
    deadlineKeys,
  ),
  noFalseRemovals: check(
    'No live node is removed from a view.',
    {},
    {
      except: list(
        'Nodes whose removal does not fail the check.',
        node('A node that may be removed.'),
      ),
      atMost: count('Number of false removals to tolerate.', { implicitDefault: 0 }),
      ...exemptKeys,
    },
  ),
  newerIncarnations: check(
    'A node adds a member to its view again only with a higher incarnation.',
  ),
  conforms: check(
    'The membership protocol follows one rule of the conformance suite.',
    {
      rule: word('The rule.', [
        'selfJoined',
        'presentLives',
        'unsuspected',
        'keptOnReturn',
        'staysRemoved',
        'suspicionsEnd',
        'quietTraffic',
      ]),
    },
    {
      node: node('The node that `unsuspected` or `keptOnReturn` is about.'),
      atMost: count('Number of returns that may break `keptOnReturn`.', { implicitDefault: 0 }),
    },
  ),
  oneRingPerEpoch: check(
    'Under `ring: operator`, all nodes that adopt a ring epoch adopt the same ring.',
  ),
  ringChangesFinish: check(
    'Under `ring: operator`, every requested ring change has completed or been rejected by the end of the run, and all live nodes have the newest ring.',
    {},
    {
      ...deadlineKeys,
      healthyOnly: flag(
        'Ignore the nodes whose faults never end, and the ring changes that cannot finish without them.',
      ),
    },
  ),
  healthyQuorumServes: check(
    "No request fails while a quorum of its key's replicas and a majority of the ring owners are healthy. Needs `preset: production`.",
    {},
    exemptKeys,
  ),
  healthyQuorumStaysFast: check(
    'Once a fault has lasted for `timeout`, each unhealthy node costs each healthy node at most one more slow request. Needs `preset: production`.',
    {},
    exemptKeys,
  ),
  replicated: check(
    'At the end of the run, every acknowledged value is on all of its live replicas, and on at least one. Stop clients early with `workload.to`.',
    {},
    {
      copies: count(
        'Number of live nodes that must store each value, whether or not they are its replicas.',
        {
          min: 1,
          max: REPLICAS_MAX,
          implicitDefault: 'its live replicas',
        },
      ),
      ...deadlineKeys,
    },
  ),
  acknowledgedWritesSurvive: check(
    'A read that starts after an acknowledged write returns that value or a newer one. With vector clocks, it returns every acknowledged value that no write has replaced, and no value that an acknowledged write has replaced.',
  ),
  noLostUpdates: check(
    'An acknowledged value disappears only if it expires or if a later write saw it. A write has seen the values of the read that it is based on (its context), or every value if it has no context.',
  ),
  deletesStayDeleted: check(
    'A read that starts after an acknowledged delete never returns a value written before the delete. With vector clocks, a value that the delete has not seen survives it.',
  ),
  readsWereWritten: check('Reads return only values that were written.'),
  writesReachQuorum: check(
    'A write is acknowledged only after a quorum of distinct nodes has stored it. In a transparent store, a quorum must also keep it, unless a fault destroys a copy.',
  ),
  coordinatorsAnswer: check(
    'A node of a custom store that stays up answers every operation.',
    {},
    {
      within: duration('Time for each answer, not counting pauses, slow disks and schedules.', {
        min: 0,
        implicitDefault: '10 times `replication.timeout`',
        field: 'withinTicks',
      }),
    },
  ),
  placementsAgree: check(
    'Whenever the cluster has been quiet, the nodes of a transparent store that have the same view return the same replicas from their own `replicasOf`.',
  ),
  stabilizes: check(
    'If all replicas of a key have held a write, then whenever the cluster has been quiet, each live replica holds that write or one that can outrank it. A purge, an expiry or a fault that takes down the last holder ends this obligation.',
  ),
  replicasAgree: check(
    'At the end of the run, all live replicas of a key hold the same version, and no other live node holds the key.',
    {},
    deadlineKeys,
  ),
  goesQuiet: check(
    'After faults and clients stop, nodes finish all background work, keep probing, and send only periodic messages. Needs `preset: production`.',
    {},
    deadlineKeys,
  ),
  readsAreMonotone: check(
    'Once a read has returned a version of a key, no later read returns an older version.',
  ),
  linearizable: check(
    "The operations on each key appear to take effect one at a time, each between its call and its response. A key expires neither earlier nor later than the nodes' clocks allow, but a custom store may keep it longer.",
    {},
    {
      conditions: flag(
        'Also require that `create`, `update` and `delete` test atomically whether the key exists. Otherwise they count as unconditional writes. With `replication.atomic`, this is always required.',
      ),
      budget: count('Search steps after which the check is undecided.', {
        min: 1,
        implicitDefault: '20 million plus 200 per operation',
      }),
    },
  ),
  lemmasHold: check(
    'With `replication.atomic`, the internal invariants of per-key consensus and tombstone purging hold at every step. This can reveal a bug that no client observes.',
  ),
  locksAreExclusive: check(
    'No two clients hold a lock at once. A client holds it from the response until it starts to release it, or until the TTL, counted from the request, may have ended on some node.',
  ),
  tokensNeverFall: check(
    'Each holder of a lock gets its own fencing token, which exceeds those of all earlier holders.',
  ),
  cacheCoherent: check(
    "Every read is as fresh as its client's cache policy guarantees, reflects that client's own writes, and returns no expired value.",
  ),
  versionsNeverFall: check('No replica overwrites a version with an older one.'),
  quorumsMeet: check(
    'The quorum of every read includes a replica that has the earlier acknowledged writes or newer ones, even during ring changes.',
  ),
  quorumsKeepAcknowledged: check(
    'At all times, every possible read quorum includes a replica that stores the latest acknowledged write.',
  ),
  oneVersionPerRequest: check(
    'A retried request is applied only once: all its attempts store the same version.',
    {},
    exemptKeys,
  ),
  storageKeepsAcknowledged: check(
    'A restarted node recovers every write that it had acknowledged as written to its WAL.',
  ),
  damageIsNotHidden: check(
    'No read reports a key as absent while its acknowledged write is in damaged files, however many disks fail. Holds with the production preset.',
  ),
  recovers: check(
    'If the cluster carried the load of its clients before the first fault, it does so again after the last one.',
    {},
    {
      within: duration('Time that the cluster has to recover, from the end of the last fault.', {
        min: 0,
        implicitDefault: '30s, or 30 times `workload.timeout` if that is longer',
        field: 'withinTicks',
      }),
    },
  ),
  availability: check(
    'Enough of the completed or stuck operations succeed. "Not found" and "already exists" count as successes.',
    { atLeast: share('Minimum success rate.') },
    {
      from: duration('Ignore operations that start before this time.', {
        min: 0,
        implicitDefault: 'the start',
        field: 'firstTick',
      }),
      to: duration('Ignore operations that start after this time.', {
        min: 0,
        implicitDefault: 'the end',
        field: 'lastTick',
      }),
      ...exemptKeys,
    },
  ),
  messageLoad: check(
    'Limits the messages that the nodes send, per node and unit of uptime. Those of clients do not count.',
    { atMost: rate('Maximum rate.') },
    exemptKeys,
  ),
  detectionTime: check(
    'Limits the time to detect a crashed node.',
    {},
    {
      first: duration('Maximum time from the crash until the first node detects it.', {
        min: 0,
        field: 'firstTicks',
      }),
      all: duration(
        'Maximum time from the crash until every node that is still up has detected it.',
        {
          min: 0,
          field: 'allTicks',
        },
      ),
      of: word('The event that counts as detection.', ['removal', 'suspicion'], {
        implicitDefault: 'removal',
      }),
      ...exemptKeys,
    },
    true,
  ),
  disseminationTime: check(
    'Limits how long the removal of a failed node takes to spread.',
    {
      atMost: duration('Maximum time from the first removal to the last.', {
        min: 0,
        field: 'atMostTicks',
      }),
    },
    exemptKeys,
  ),
  falseSuspicions: check(
    'Limits how often live nodes are suspected.',
    { atMost: count('Number of suspicions to tolerate.') },
    exemptKeys,
  ),
  outcome: check(
    'A scripted operation ends with the given outcome.',
    { operation, is: word('Expected outcome.', ['ok', 'fail', 'unknown']) },
    { value: text('Value that the operation must have read or written.'), ...exemptKeys },
  ),
  invariants: check(
    'The invariants of a plug-in always hold. Added automatically. With `preset: production` and no plug-in, it checks the invariants of the built-in node instead, and is added only by a search with generated faults.',
  ),
  eventually: check(
    'The eventual properties of a plug-in hold once faults have stopped. Added automatically.',
  ),
  appsPass: check(
    'No app violates an assertion, fails with an error, or has a call that never settles, and those with `mustFinish` exit. Added automatically.',
  ),
  assertion: check(
    "The failure of a test's own assertion, which `test.search` saves. It fails in the same run, and is undecided in any other.",
    {
      source: text('Where the assertion failed, as `file:line`.'),
      message: text('The message of the failure.'),
      fingerprint: text('The fingerprint of the run that failed.'),
    },
    { events: list('The events that the assertion selected.', count('Event ID.', { min: 1 })) },
  ),
  sometimes: check(
    'An event occurs in at least one run of a `search`, as in `sometimes: { event: suspected, member: n3 }`. `node`, `member` and `key` narrow the match. A single run always passes.',
    { event },
    {
      node: node('Match only events that occur on this node.'),
      member: node('Match only events about this member.'),
      key: text('Match only events about this key.'),
    },
  ),
};
