/** Simulated clients use the network, so network faults affect them too. */

import { runScenario } from '../../src/index';
import type {
  StoreAnsweredEvent,
  StoreServedEvent,
} from '../../src/hash-table/messages/store-events';
import { scenarioOf } from '../support/yaml-files';

const SECONDS = 20;

function runOf(more: string, mix = '{ read: 50%, update: 50% }') {
  const text = `
duration: ${SECONDS}s
realistic: false
cluster: { nodes: 5, replication: {} }
workload: { clients: 3, ratePerClient: 10/s, from: 5s, to: 15s, timeout: 600ms, retries: 1, mix: ${mix} }
${more}`;
  const { events } = runScenario(scenarioOf(text, '1'), { seed: '1', events: 'messages' });
  const answered = [...events.where({ kind: 'answered' })];
  const served = [...events.where({ kind: 'served' })];
  return { events, answered, served };
}

const outcomes = (answered: readonly Pick<StoreAnsweredEvent, 'outcome'>[]) => [
  ...new Set(answered.map(({ outcome }) => outcome)),
];

test('if all messages are lost, no operation is applied and every outcome is unknown', () => {
  const { answered, served } = runOf('network: { loss: { probability: 100%, from: 4s } }');
  expect(answered.length).toBeGreaterThan(200);
  expect(served).toEqual([]);
  expect(outcomes(answered)).toEqual(['unknown']);
});

test('if only responses are lost, writes are applied but their outcome is unknown', () => {
  const faults = [1, 2, 3].map((client) => `{ at: 4s, link: { to: c${client}, loss: 100% } }`);
  const { answered, served } = runOf(`faults: [${faults.join(', ')}]`);
  expect(outcomes(answered)).toEqual(['unknown']);
  const done = new Set(served.filter(({ outcome }) => outcome === 'ok').map((each) => idOf(each)));
  const creates = answered.filter(({ operation }) => operation === 'create');
  expect(creates.length).toBeGreaterThan(10);
  for (const create of creates) expect(done).toContain(idOf(create));
});

function idOf({ client, request }: Pick<StoreServedEvent, 'client' | 'request'>): string {
  return `${client} ${request}`;
}

test('a client is partitioned only if the partition names it', () => {
  const groups = 'groups: [[n1, c1], [n2, n3, n4, n5]]';
  const split = `faults: [{ at: 4s, partition: { ${groups} } }]`;
  const { answered } = runOf(split, '{ read: 50%, put: 50% }');
  const of = (number: number) => answered.filter(({ client }) => client === number);
  expect(outcomes(of(1))).toEqual(['unknown']);
  // c2 and c3 use n2 and n3, which are in the majority.
  for (const client of [2, 3]) expect(outcomes(of(client))).not.toContain('unknown');
});

test('a crashed client gets no responses and resumes after its restart', () => {
  const { answered, events } = runOf(
    'faults: [{ at: 7s, crash: { nodes: c1, restartAfter: 4s } }]',
  );
  expect(events.where({ kind: 'clientCrashed' })).toMatchObject([{ node: 'c1', time: 7000 }]);
  const times = answered.filter(({ node }) => node === 'c1').map(({ time }) => time);
  expect(times.filter((time) => time > 7000 && time < 11_000)).toEqual([]);
  expect(times.some((time) => time > 11_000)).toBe(true);
});

test("a restarted client's requests are not mistaken for duplicates", () => {
  const faults = 'faults: [{ at: 7s, crash: { nodes: c1, restartAfter: 100ms } }]';
  const { answered, events } = runOf(faults, '{ put: 100% }');
  const later = answered.filter(({ node, time }) => node === 'c1' && time > 7000);
  expect(later.length).toBeGreaterThan(5);
  const served = [...events.where({ kind: 'served' })].filter(({ time }) => time > 7000);
  for (const { client, request } of later) {
    const parts = served.filter((each) => each.client === client && each.request === request);
    expect(parts).toHaveLength(3);
  }
});

test('client requests and responses are recorded like other messages', () => {
  const { events, answered } = runOf('');
  const sent = [...events.where({ kind: 'sent' })];
  const asked = sent.filter(({ type }) => type === 'operation');
  const told = sent.filter(({ type }) => type === 'answer');
  expect(asked).toHaveLength(answered.length);
  expect(told).toHaveLength(answered.length);
  expect(asked.every(({ node, to }) => node.startsWith('c') && to.startsWith('n'))).toBe(true);
});
