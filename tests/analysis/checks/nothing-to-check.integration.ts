/** A check is undecided if nothing in the run could have failed it. */

import { runAsWritten } from '../../../src/api/simulation/create-simulation';
import type { Expectation } from '../../../src/scenario/model/expectation';
import type { Scenario } from '../../../src/scenario/model/scenario';
import { scenarioOf } from '../../support/yaml-files';

/** Three nodes with a write-only workload. */
const WRITTEN = `duration: 20s
cluster: { nodes: 3, replication: {} }
workload: { clients: 2, ratePerClient: 2/s, keys: 5, mix: { put: 100% } }
`;
/** The same cluster without a workload. */
const IDLE = WRITTEN.replace(/workload.*\n/, '');
const ALONE = IDLE.replace('nodes: 3, replication: {}', 'nodes: 1');
const READ = WRITTEN.replace('put: 100%', 'read: 60%, put: 20%, delete: 20%');
const WITH_LOG = 'replication: {}, storage: { kind: log }';
const LOGS = WRITTEN.replace('replication: {}', WITH_LOG);
const SERVERS = WRITTEN.replace('replication: {}', 'preset: production').replace('20s', '6s');
const CRASH = 'faults: [{ at: 9s, crash: { nodes: n3, restartAfter: 5s } }]\n';
const ROT = CRASH.replace('[', '[{ at: 9s, disk: { nodes: n3, rot: log, bytes: [20, 60] } }, ');
const GONE = 'faults: [{ at: 1s, crash: n3 }]\n';
const RING = IDLE.replace('nodes: 3', 'nodes: 4, ring: operator');
const REMOVAL = 'faults: [{ at: 9s, removeOwner: n4 }]\n';
const FAILED = IDLE.replace('20s', '60s') + GONE;
const LOCKED = `duration: 3s
cluster: { nodes: 3, preset: production }
workload: { clients: 2, from: 1s, ratePerClient: 4/s, mix: { lock: 100% } }
`;

function expecting(file: string, ...checks: string[]): Scenario {
  return scenarioOf(`${file}expect: [${checks.join(', ')}]\n`);
}

function verdictOf(file: string, check: string): string {
  const [{ verdict } = { verdict: undefined }] = runAsWritten(expecting(file, check)).expected;
  return `${verdict?.verdict}: ${verdict?.reason}`;
}

/**
 * `outcome` always has an operation to check, a single run cannot decide `sometimes`, and only a
 * plug-in has `invariants`, `eventually` and the rules for custom stores. tests/application/apps covers
 * `appsPass`.
 */
type Check = Exclude<
  Expectation['check'],
  | 'outcome'
  | 'sometimes'
  | 'assertion'
  | 'invariants'
  | 'eventually'
  | 'appsPass'
  | 'coordinatorsAnswer'
  | 'placementsAgree'
>;

/** For each check: a scenario with nothing to check, what it lacks, and a scenario that passes. */
const CASES: Readonly<Record<Check, readonly [string, string, string, string?]>> = {
  viewsAgree: [ALONE + GONE.replace('n3', 'n1'), 'live nodes', IDLE],
  failedRemoved: [IDLE, 'failure', FAILED],
  noFalseRemovals: [ALONE, 'view', IDLE],
  newerIncarnations: [ALONE, 'view', IDLE],
  conforms: [ALONE, 'view', IDLE, '{ rule: selfJoined }'],
  falseSuspicions: [ALONE, 'nodes to suspect', IDLE, '{ atMost: 0 }'],
  detectionTime: [IDLE, 'failure', FAILED, '{ first: 40s }'],
  disseminationTime: [IDLE, 'failure', FAILED, '{ atMost: 40s }'],
  messageLoad: [ALONE, 'message', IDLE, '{ atMost: 99/s }'],
  oneRingPerEpoch: [RING, 'ring changes', RING + REMOVAL],
  ringChangesFinish: [RING, 'ring changes', RING + REMOVAL],
  replicated: [IDLE, 'key', WRITTEN],
  stabilizes: [IDLE, 'key', WRITTEN],
  replicasAgree: [IDLE, 'key', WRITTEN],
  acknowledgedWritesSurvive: [WRITTEN, 'read', READ],
  noLostUpdates: [WRITTEN, 'read', READ],
  deletesStayDeleted: [READ.replace('put: 20%, delete: 20%', 'put: 40%'), 'read', READ],
  readsWereWritten: [WRITTEN, 'read', READ],
  readsAreMonotone: [WRITTEN, 'read', READ],
  linearizable: [WRITTEN, 'read', READ],
  lemmasHold: [WRITTEN, 'writes by consensus (`replication.atomic`)', LOCKED],
  locksAreExclusive: [IDLE, 'locks', LOCKED],
  tokensNeverFall: [IDLE, 'locks', LOCKED],
  cacheCoherent: [WRITTEN, 'read', READ],
  quorumsMeet: [WRITTEN, 'read', READ],
  writesReachQuorum: [IDLE, 'acknowledged write', WRITTEN],
  quorumsKeepAcknowledged: [IDLE, 'acknowledged write', WRITTEN],
  versionsNeverFall: [IDLE, 'version', WRITTEN],
  oneVersionPerRequest: [IDLE, 'write', WRITTEN],
  storageKeepsAcknowledged: [LOGS, 'recoveries', LOGS + CRASH],
  damageIsNotHidden: [LOGS, 'read', READ.replace('replication: {}', WITH_LOG) + ROT],
  healthyQuorumServes: [SERVERS.replace(/workload.*\n/, ''), 'request', SERVERS],
  healthyQuorumStaysFast: [SERVERS.replace(/workload.*\n/, ''), 'request', SERVERS],
  goesQuiet: [
    SERVERS + GONE.replace('n3', '[n1, n2, n3]'),
    'healthy node',
    SERVERS.replace('keys', 'from: 1s, to: 2s, keys'),
  ],
  recovers: [
    WRITTEN,
    'fault',
    WRITTEN.replace('2/s', '10/s') + GONE.replace('1s', '9s'),
    '{ within: 1s }',
  ],
  availability: [IDLE, 'operation', WRITTEN, '{ atLeast: 50% }'],
};

test.each(Object.entries(CASES))(
  '%s is undecided if there is nothing to check',
  (check, [empty, what, full, parameters]) => {
    const asked = parameters === undefined ? check : `{ ${check}: ${parameters} }`;
    expect(verdictOf(empty, asked)).toMatch(`unknown: no ${what}`);
    expect(verdictOf(full, asked)).toMatch(/^pass: /);
  },
);

test('default checks pass on an idle cluster and report what they checked', () => {
  const { verdicts } = runAsWritten(scenarioOf(IDLE));
  expect(verdicts.map(({ check, verdict, reason }) => `${check} ${verdict}: ${reason}`)).toEqual([
    'viewsAgree pass: the views of all 3 live nodes agree',
    'failedRemoved pass: no failures to check',
    'noFalseRemovals pass: no live node was removed',
    'replicated pass: no keys to check: no key has an acknowledged value',
  ]);
});

test('an expected failure is also undecided if there is nothing to check', () => {
  const scenario = { ...expecting(IDLE), expectFailure: [{ check: 'failedRemoved' } as const] };
  expect(runAsWritten(scenario).expected.map(({ result }) => result)).toEqual(['unknown']);
});
