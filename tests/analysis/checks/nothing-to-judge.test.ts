/** Each check in a run in which nothing could have failed it, and in one in which something could have. */

import { runScenario } from '../../../src/experiment/run-scenario';
import type { Expectation } from '../../../src/scenario/model/expectation';
import type { Scenario } from '../../../src/scenario/model/scenario';
import { scenarioOf } from '../../support/yaml-files';

/** Three nodes that clients write to, each key once. */
const WRITTEN = `duration: 20s
cluster: { nodes: 3, replication: {} }
workload: { clients: 2, ratePerClient: 2/s, keys: 5, mix: { put: 100% } }
`;
/** Nobody asks them for anything. */
const IDLE = WRITTEN.replace(/workload.*\n/, '');
const ALONE = IDLE.replace('nodes: 3, replication: {}', 'nodes: 1');
const READ = WRITTEN.replace('put: 100%', 'read: 60%, put: 20%, delete: 20%');
const LOGS = WRITTEN.replace('replication: {}', 'replication: {}, storage: { kind: log }');
const CRASH = 'faults: [{ at: 9s, crash: { nodes: n3, restartAfter: 5s } }]\n';
const GONE = 'faults: [{ at: 1s, crash: n3 }]\n';
const FAILED = IDLE.replace('20s', '60s') + GONE;

function expecting(file: string, ...checks: string[]): Scenario {
  return scenarioOf(`${file}expect: [${checks.join(', ')}]\n`);
}

function verdictOf(file: string, check: string): string {
  const [{ verdict } = { verdict: undefined }] = runScenario(expecting(file, check)).expected;
  return `${verdict?.verdict}: ${verdict?.reason}`;
}

/** A file that names an operation has it, and one run is no judge of what happens sometimes. */
type Check = Exclude<Expectation['check'], 'outcome' | 'sometimes'>;

/** Of each check: a run without anything to judge, what there was none of, and a run with it. */
const CASES: Readonly<Record<Check, readonly [string, string, string, string?]>> = {
  viewsAgree: [ALONE + GONE.replace('n3', 'n1'), 'node up', IDLE],
  failedRemoved: [IDLE, 'failure', FAILED],
  noFalseRemovals: [ALONE, 'view', IDLE],
  falseSuspicions: [ALONE, 'node to suspect', IDLE, '{ atMost: 0 }'],
  detectionTime: [IDLE, 'failure', FAILED, '{ first: 40s }'],
  disseminationTime: [IDLE, 'failure', FAILED, '{ atMost: 40s }'],
  messageLoad: [ALONE, 'message', IDLE, '{ atMost: 99/s }'],
  replicated: [IDLE, 'key', WRITTEN],
  replicasAgree: [IDLE, 'key', WRITTEN],
  acknowledgedWritesSurvive: [WRITTEN, 'read', READ],
  deletesStayDeleted: [READ.replace('put: 20%, delete: 20%', 'put: 40%'), 'read', READ],
  readsWereWritten: [WRITTEN, 'read', READ],
  readsAreMonotone: [WRITTEN, 'read', READ],
  quorumsMeet: [WRITTEN, 'read', READ],
  writesReachQuorum: [IDLE, 'acknowledged write', WRITTEN],
  quorumsKeepAcknowledged: [IDLE, 'acknowledged write', WRITTEN],
  versionsNeverFall: [IDLE, 'version', WRITTEN],
  oneVersionPerRequest: [IDLE, 'write', WRITTEN],
  storageKeepsAcknowledged: [LOGS, 'log', LOGS + CRASH],
  availability: [IDLE, 'operation', WRITTEN, '{ atLeast: 50% }'],
};

test.each(Object.entries(CASES))('%s', (check, [empty, what, full, parameters]) => {
  const asked = parameters === undefined ? check : `{ ${check}: ${parameters} }`;
  expect(verdictOf(empty, asked)).toMatch(`unknown: no ${what}`);
  expect(verdictOf(full, asked)).toMatch(/^pass: /);
});

test('a healthy run passes the checks that nobody asked for, which say what they judged', () => {
  const { verdicts } = runScenario(scenarioOf(IDLE));
  expect(verdicts.map(({ check, verdict, reason }) => `${check} ${verdict}: ${reason}`)).toEqual([
    'viewsAgree pass: the views of all 3 nodes up agree',
    'failedRemoved pass: no failure to judge',
    'noFalseRemovals pass: no node that was up was removed',
    'replicated pass: no key to judge: none has an acknowledged value',
  ]);
});

test('a check that is there to fail is undecided, too', () => {
  const scenario = { ...expecting(IDLE), expectFailure: [{ check: 'failedRemoved' } as const] };
  expect(runScenario(scenario).expected.map(({ result }) => result)).toEqual(['unknown']);
});
