/** Checks the statements about linearizability in docs/reference/limits.md. */

import { runAsWritten } from '../../src/api/simulation/create-simulation';
import { guaranteedChecks } from '../../src/search/plan/guaranteed-checks';
import { scenarioOf } from '../support/yaml-files';

const CONTENDED = `duration: 5s
cluster: { nodes: 5, preset: production, replication: { atomic: false } }
network: { loss: 2%, latency: { distribution: exponential, floor: 1ms, mean: 3ms } }
workload:
  clients: 6
  libraryClients: 2
  from: 1s
  ratePerClient: 25/s
  keys: 2
  mix: { read: 50%, put: 25%, delete: 25% }
  timeout: 1s
  retries: 0
`;
const EXPIRING = `${CONTENDED.replace('50%, put: 25%, delete: 25%', '95%, put: 5%')}  ttl: 300ms\n`;
const atomic = (text: string) => text.replace('atomic: false', 'atomic: true');
const SKEW = 'faults: [{ at: 2s, clock: { nodes: n5, step: 200ms } }]\n';

function verdictOf(text: string, check = 'linearizable', seed = '1') {
  return runAsWritten(scenarioOf(`${text}expect: [${check}]\n`), { seed }).expected[0]!.verdict;
}

test('reads, puts and deletes are linearizable despite loss and clock skew', () => {
  expect(verdictOf(CONTENDED + SKEW).verdict).toBe('pass');
});

test('without atomic operations, concurrent deletes can all report that they found the key', () => {
  const oneKey = CONTENDED.replace('5s', '3s')
    .replace('loss: 2%, ', '')
    .replace('libraryClients: 2', 'libraryClients: 6')
    .replace('25/s', '50/s')
    .replace('keys: 2', 'keys: 1');
  const { verdict, reason } = verdictOf(oneKey, '{ linearizable: { conditions: true } }', '2');
  expect(verdict).toBe('fail');
  expect(reason).toMatch(/delete at .*, delete at /);
  expect(verdictOf(oneKey, 'linearizable', '2').verdict).toBe('pass');
  expect(verdictOf(atomic(oneKey), 'linearizable', '2').verdict).toBe('pass');
});

test('a value with a TTL can reappear, but only without atomic operations and if clocks differ', () => {
  expect(verdictOf(EXPIRING).verdict).toBe('pass');
  expect(verdictOf(EXPIRING + SKEW).reason).toMatch(/read returned nothing at .*, read returned "/);
  expect(verdictOf(atomic(EXPIRING + SKEW)).verdict).toBe('pass');
});

test('a search adds the check only where it is guaranteed', () => {
  const isAdded = (text: string) =>
    guaranteedChecks(scenarioOf(text)).some(({ check }) => check === 'linearizable');
  const withoutReadRepair =
    'duration: 1s\ncluster: { nodes: 3, replication: { readRepair: async } }\n';
  const scenarios = [CONTENDED, atomic(EXPIRING), EXPIRING, withoutReadRepair];
  expect(scenarios.map(isAdded)).toEqual([true, true, false, false]);
});
