/** Runs at the edges of the checks of clients, which random scenarios rarely produce. */

import { lockChange } from '../../../src/hash-table/data/atomic-changes';
import { clientAddress } from '../../../src/host/base/address';
import { createView } from '../../../src/host/base/events';
import { Choices } from '../choices';
import { eventsOf } from '../definition';
import { edited, logOf, verdictsOf } from '../logs';
import { wildScenario } from '../wild-scenarios';
import { healthyQuorumServes } from './healthy-quorum';
import { healthyQuorumStaysFast } from './latency';
import { productionScenario } from './sources';

const ISOLATE_N3 = { at: '2500ms', partition: { groups: [['n1', 'n2'], ['n3']] } };

/** Runs operations such as `n1 put old` on one key, one each second from 2 s on. */
function verdictOn(check: unknown, steps: string[], faults: object[], replication = {}) {
  const operations = steps.map((step, i) => {
    const [coordinator, operation, value] = step.split(' ');
    return { at: `${2 + i}s`, coordinator, operation, key: 'k', value };
  });
  const cluster = { nodes: 3, replication: { r: 1, ...replication } };
  const log = logOf({
    duration: `${steps.length + 2}s`,
    cluster,
    workload: { operations },
    faults,
    expect: [check],
  });
  return verdictsOf(log, log.scenario.expect)[0]!;
}

describe.each(['wall', 'vector'])('with %s clocks', (clock) => {
  describe.each(['acknowledgedWritesSurvive', 'deletesStayDeleted'])('%s', (check) => {
    test.each([
      ['n1 delete', 'n1 put new'],
      ['n1 put new', 'n1 delete'],
    ])('fails for a read that missed %s and %s', (...missed) => {
      const steps = ['n1 put old', ...missed, 'n3 read'];
      expect(verdictOn(check, steps, [ISOLATE_N3], { clock })).toMatchObject({
        verdict: 'fail',
        examined: 1,
      });
    });
  });

  test('a write that timed out does not explain why a key is missing', () => {
    const faults = [
      { ...ISOLATE_N3, partition: { ...ISOLATE_N3.partition, for: '1s' } },
      { at: '3900ms', partition: { groups: [['n1', 'n3'], ['n2']] } },
    ];
    const steps = ['n1 read', 'n3 put a', 'n1 put b', 'n2 read'];
    expect(verdictOn('noLostUpdates', steps, faults, { clock }).verdict).toBe('fail');
  });
});

test('the grace period of a tombstone excuses a missing key, but no older value', () => {
  const verdictAfter = (first: string) =>
    verdictOn(
      'readsAreMonotone',
      [first, 'n1 put new', 'n1 read', 'n1 delete', 'n1 delete', 'n3 read'],
      [ISOLATE_N3],
      { tombstoneGrace: '1s' },
    );
  expect(verdictAfter('n1 put old').verdict).toBe('fail');
  expect(verdictAfter('n1 read')).toMatchObject({
    verdict: 'unknown',
    excused: { 'after a tombstone may have been purged': 1 },
  });
});

test.each(['crash', 'pause'])(
  'availability counts an operation that no node begins after a %s',
  (fault) => {
    const faults = [{ at: '2500ms', [fault]: 'n1' }];
    expect(
      verdictOn({ availability: { atLeast: '100%' } }, ['n1 read', 'n1 read'], faults),
    ).toMatchObject({ verdict: 'fail', reason: '1 of 2 operations were answered' });
  },
);

test.each([
  ['56%', 'pass'],
  ['56.01%', 'fail'],
])('14 answers of 25 and atLeast: %s give %s', (atLeast, verdict) => {
  const steps = Array.from({ length: 25 }, (_, i) => (i < 14 ? 'n1 read' : 'n3 put v'));
  expect(verdictOn({ availability: { atLeast } }, steps, [ISOLATE_N3]).verdict).toBe(verdict);
});

test('cacheCoherent accepts commands such as EXPIRE, and still finds a wrong read', () => {
  const mix = { read: '50%', put: '10%', expire: '15%', persist: '5%', change: '20%' };
  const log = logOf(productionScenario(new Choices('1', 'commands'), { mix }));
  const last = eventsOf(log, 'answered').findLast(({ data }) => data.operation === 'read')!;
  const wrong = edited(last, { data: { ...last.data, outcome: 'ok', value: 'invented' } });
  const logs = [
    log,
    { ...log, events: log.events.map((event) => (event === last ? wrong : event)) },
  ];
  const verdicts = logs.map((each) => verdictsOf(each, [{ check: 'cacheCoherent' }])[0]!.verdict);
  expect(verdicts).toEqual(['pass', 'fail']);
});

test.each([
  ['slow: { nodes: [n2, n3], by: 2 }', 'cpu: { perMessage: 10us }', 'fail'],
  ['slow: { nodes: [n2, n3], by: 100 }', 'cpu: { perMessage: 1ms }', 'pass'],
  ['slow: { nodes: n3, by: 100 }', 'cpu: { perMessage: 1ms }', 'fail'],
  ['surge: { by: 2 }', 'cpu: { perMessage: 10us }', 'fail'],
  ['surge: { by: 2 }', '', 'fail'],
])('healthyQuorumServes, with an error during %s and with "%s": %s', (fault, cpu, verdict) => {
  const log = logOf(`duration: 9s
cluster: { nodes: 3, preset: production, ${cpu} }
workload:
  clients: 1
  ratePerClient: 5/s
  from: 1500ms
  operations: [{ at: 3s, coordinator: n1, operation: put, key: k, value: v }]
faults: [{ at: 2500ms, ${fault} }]`);
  const end = eventsOf(log, 'completed').find(({ data }) => data.client === 0)!;
  const error = edited(end, { data: { ...end.data, outcome: 'unknown', reason: 'no quorum' } });
  const wrong = { ...log, events: log.events.map((event) => (event === end ? error : event)) };
  expect(verdictsOf(wrong, [{ check: 'healthyQuorumServes' }])).toMatchObject([{ verdict }]);
  expect(healthyQuorumServes(wrong)).toBe(verdict);
});

test('sometimes cites the first matching event, if there is one', () => {
  const log = logOf(wildScenario('1', ['quorums']));
  const patterns = [1, 2, 9].flatMap((node) => [
    ...['k1', 'unused'].map((key) => ({ kind: 'served', node, key }) as const),
    ...[2, 9].map((member) => ({ kind: 'joined', node, member }) as const),
  ]);
  const first = patterns.map(
    (pattern) =>
      eventsOf(log, pattern.kind).find(({ node, data }) =>
        Object.entries(pattern).every(
          ([field, value]) => ({ ...data, node })[field as 'node'] === value,
        ),
      )?.id,
  );
  const verdicts = verdictsOf(
    log,
    patterns.map((pattern) => ({ check: 'sometimes', ...pattern })),
  );
  expect(verdicts.map(({ evidence }) => evidence[0])).toEqual(first);
  expect(new Set(first.map((id) => typeof id))).toEqual(new Set(['number', 'undefined']));
});

test.each([
  [1000, 'fail'],
  [1, 'pass'],
])('a lower token for an overlapping request with a TTL of %d ticks: %s', (ttlTicks, verdict) => {
  const log = logOf('{ duration: 1s, cluster: { nodes: 3, preset: production } }');
  const events = ['asked', 'asked', 'answered', 'answered'].map((kind, i) => {
    const client = 1 + (i % 2);
    const command = { name: 'lock', change: lockChange(`owner ${client}`, ttlTicks) };
    const result = { status: 'applied', number: `${9 - client}` };
    return createView({
      id: i + 1,
      time: i,
      node: clientAddress(client),
      kind,
      data: { client, request: 1, command, result },
    });
  });
  expect(verdictsOf({ ...log, events }, [{ check: 'tokensNeverFall' }])).toMatchObject([
    { verdict },
  ]);
});

describe('slow requests on n2, which starts at 3 s, while its link to n1 is slow', () => {
  const slow = (at: string, more = {}) => ({
    at,
    link: { from: 'n1', to: ['n2', 'n3'], latency: '400ms', ...more },
  });

  test.each([
    ['are excused if it has been slow since', true, 3, [slow('2s')]],
    ['are excused after two faults in a row', true, 3, [slow('2s', { for: '2s' }), slow('4s')]],
    ['fail if it was fast at first', false, 3, [slow('4s')]],
    ['fail if it was fast for a while', false, 3, [slow('2s', { for: '1s' }), slow('4s')]],
    ['fail if the zone has another node', false, { a: ['n1', 'n3'], b: ['n2'] }, [slow('2s')]],
  ])('%s', (_, isExcused, zones, faults) => {
    const burst = { clients: ['c2'], keys: ['a', 'b', 'c'], operations: ['read'], over: '6s' };
    const log = logOf({
      duration: '18s',
      cluster: { nodes: 3, zones, preset: 'production' },
      network: { latency: '1ms' },
      workload: { clients: 2, from: '1s', to: '1s', thinkTime: '1s', mix: { read: '100%' } },
      faults: [
        { at: '2500ms', crash: { nodes: 'n2', restartAfter: '500ms' } },
        ...faults,
        { at: '11s', burst },
      ],
      expect: ['healthyQuorumStaysFast'],
    });
    const events = log.events.map((event) =>
      event.kind === 'sent' && event.time >= 11_000 && event.data?.kind === 'operation'
        ? edited(event, { time: event.time - 500 })
        : event,
    );
    const late = { ...log, events };
    expect(verdictsOf(late, log.scenario.expect)[0]!.verdict).toBe(isExcused ? 'pass' : 'fail');
    expect(healthyQuorumStaysFast(late) === 'fail').toBe(!isExcused);
  });
});

test.each([
  ['pass', 'two replicas evict receipts of its time', [1, 2], 'k', 0],
  ['fail', 'only one does', [1], 'k', 0],
  ['fail', 'the receipts are older', [1, 2], 'k', 500],
  ['fail', 'they are of another key', [1, 2], 'other', 0],
])('a write that ends as stale gives %s if %s', (verdict, _, nodes, key, ticks) => {
  const log = logOf(`duration: 4s
cluster: { nodes: 3, preset: production }
workload: { clients: 1, from: 2s, to: 2s, thinkTime: 1s, mix: { read: 100% } }
faults: [{ at: 3s, burst: { clients: [c1], keys: [k], operations: [put], count: 1 } }]`);
  const end = eventsOf(log, 'sent').findLast(({ data }) => data?.kind === 'answer')!;
  const { id, time } = end;
  const evictions = nodes.map((node) =>
    createView({ id, time, node, kind: 'receiptEvicted', data: { key, ticks } }),
  );
  const error = edited(end, { data: { ...end.data, outcome: 'unknown', reason: 'stale' } });
  const events = log.events.flatMap((event) => (event === end ? [...evictions, error] : event));
  const wrong = { ...log, events };
  expect(verdictsOf(wrong, [{ check: 'healthyQuorumServes' }])).toMatchObject([{ verdict }]);
  expect(healthyQuorumServes(wrong)).toBe(verdict);
});
