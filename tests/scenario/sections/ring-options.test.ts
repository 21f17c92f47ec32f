import { COURSE_RING } from '../../../src/hash-table/ring/placement/ring-settings';
import { cluster, type ClusterOptions } from '../../../src/scenario/builder/cluster';
import { ringPlan } from '../../../src/scenario/model/scenario';
import { scenarioValidatorWith } from '../../../src/scenario/validate/saved-scenario';
import { toYaml } from '../../../src/scenario/formats/yaml/write';
import { problemsIn, scenarioOf } from '../../support/yaml-files';
import { PROTOCOLS } from '../../../src/membership/protocols';

const inFile = (ring: string, more = '') =>
  `duration: 60s\ncluster: { nodes: 5, ring: ${ring}, replication: {} }\n${more}`;

test("the ring defaults to the course's, with policy `auto` in ticks and `operator` in real time", () => {
  expect(cluster({ nodes: 5 }).cluster.ring).toEqual(COURSE_RING);
  const file = scenarioOf('duration: 60s\ncluster: { nodes: 5 }\n');
  expect(file.cluster.ring).toEqual({ ...COURSE_RING, policy: 'operator' });
  const inTicks = scenarioOf('tick: course\nduration: 60 ticks\ncluster: { nodes: 5, ring: {} }\n');
  expect(inTicks.cluster.ring).toEqual(COURSE_RING);
});

const SAFE = { policy: 'operator', pending: 'slot', streamFrom: 'replaced' } as const;
const SAFE_INPUT = { ...SAFE, epochCheck: 'on' } as const;
const SAFE_RING = { ...SAFE, epochCheck: true };

test.each<[string, ClusterOptions['ring'] & object, object]>([
  ['{}', SAFE_INPUT, SAFE_RING],
  ['{ pending: none, epochCheck: off }', { policy: 'operator' }, {}],
  [
    '{ hash: murmur3 }',
    { ...SAFE_INPUT, hash: 'murmur3' },
    { ...SAFE_RING, hash: 'murmur3', tokens: 150 },
  ],
  [
    '{ policy: auto, hash: murmur3, tokens: 8, ties: arrival, epochCheck: on }',
    { policy: 'auto', hash: 'murmur3', tokens: 8, ties: 'arrival', epochCheck: 'on' },
    { policy: 'auto', hash: 'murmur3', tokens: 8, ties: 'arrival', epochCheck: true },
  ],
  [
    '{ epochCheck: off }',
    { policy: 'operator', pending: 'slot', streamFrom: 'replaced' },
    { pending: 'slot', streamFrom: 'replaced' },
  ],
  ['{ preset: course }', { ...SAFE_INPUT, preset: 'course' }, { ...SAFE_RING, preset: 'course' }],
  ['{ preset: dstore }', { preset: 'dstore' }, { preset: 'dstore', hash: 'murmur3', tokens: 1 }],
  [
    '{ preset: dstore, tokens: 10, policy: auto }',
    { preset: 'dstore', tokens: 10, policy: 'auto' },
    { preset: 'dstore', policy: 'auto', hash: 'murmur3', tokens: 10 },
  ],
])(
  '%s is the same in YAML and in code, and round-trips through YAML and JSON',
  (text, ring, expected) => {
    const file = scenarioOf(inFile(text));
    expect(file.cluster.ring).toEqual({ ...COURSE_RING, policy: 'operator', ...expected });
    expect(cluster({ nodes: 5, ring }).cluster.ring).toEqual(file.cluster.ring);
    expect(scenarioOf(toYaml(file)).cluster).toEqual(file.cluster);
    const json: unknown = JSON.parse(JSON.stringify(file));
    expect(json).toEqual(file);
    expect(() => {
      scenarioValidatorWith(PROTOCOLS)(json, 'scenario');
    }).not.toThrow();
  },
);

test('the dstore preset defaults to one replica', () => {
  const quorums = ({ store }: ReturnType<typeof cluster>['cluster']) => {
    return [store!.replicas, store!.readQuorum, store!.writeQuorum];
  };
  expect(quorums(scenarioOf(inFile('{ preset: dstore }')).cluster)).toEqual([1, 1, 1]);
  const dstore = { nodes: 5, ring: { preset: 'dstore' } } as const;
  expect(quorums(cluster({ ...dstore, store: true }).cluster)).toEqual([1, 1, 1]);
  const three = cluster({ ...dstore, store: { replicas: 3 } });
  expect(three.cluster.store!.replicas).toBe(3);
});

test('the seed samples a token range', () => {
  const drawn = (seed: string) => {
    return scenarioOf(inFile('{ hash: murmur3, tokens: 10..200 }'), seed).cluster.ring.tokens;
  };
  const tokens = ['1', '2', '3', '4'].map(drawn);
  expect(new Set(tokens).size).toBeGreaterThan(1);
  expect(Math.min(...tokens)).toBeGreaterThanOrEqual(10);
  expect(Math.max(...tokens)).toBeLessThanOrEqual(200);
});

test('with the `operator` policy, the initial nodes are the initial owners', () => {
  const { cluster: built } = cluster({
    nodes: 5,
    later: [2],
    ring: { policy: 'operator', hash: 'murmur3' },
  });
  expect(ringPlan(built).owners).toEqual([1, 3, 4, 5]);
  expect(ringPlan(built).space.tokensOf(1)).toHaveLength(150);
  expect(ringPlan(cluster({ nodes: 5 }).cluster).owners).toBeUndefined();
});

test.each<[Partial<ClusterOptions>, string]>([
  [
    { ring: { tokens: 2 } },
    'ring.tokens: must be 1 with the `course` hash; use `murmur3` for more tokens per node',
  ],
  [
    { ring: { hash: 'murmur3', tokens: 0 } },
    'ring.tokens: cannot be 0: expected an integer from 1 to 1024',
  ],
  [{ ring: { hash: 'murmur3', tokens: 1025 } }, 'ring.tokens: cannot be 1025'],
  [
    { ring: { pending: 'slot' } },
    'ring.pending: cannot be slot: that needs the `operator` ring policy, because an `auto` ring changes instantly',
  ],
  [
    { ring: { streamFrom: 'replaced' } },
    'ring.streamFrom: cannot be replaced: that needs the `operator` ring policy, because an `auto` ring changes instantly',
  ],
  [{ ring: { hash: 'md5' as never } }, 'ring.hash: cannot be "md5": expected course or murmur3'],
  [{ ring: { epochCheck: true as never } }, 'ring.epochCheck: cannot be true: expected on or off'],
  [
    { ring: { preset: 'riak' as never } },
    'ring.preset: cannot be "riak": expected course or dstore',
  ],
  [{ ring: 'mine' as never }, 'ring.policy: cannot be "mine": expected operator or auto'],
  [{ ring: { ties: 'name' as never } }, 'ring.ties: cannot be "name": expected address or arrival'],
  [{ store: { replicas: 6 } }, 'store.replicas: 6 replicas need 6 nodes, but the ring has 5'],
  [
    { ring: 'operator', nodes: 2, store: true },
    'store.replicas: 3 replicas need 3 nodes, but the ring has 2',
  ],
  [
    { faults: [{ id: 'a', at: 5, addOwner: 2 }] },
    'faults, a: changing owners needs the `operator` ring policy',
  ],
  [{ ring: 'operator', faults: [{ id: 'a', at: 5, addOwner: 9 }] }, 'faults, a: node: cannot be 9'],
  [
    { ring: 'operator', faults: [{ id: 'a', at: 5, removeOwner: 2, by: 0 }] },
    'faults, a: node: cannot be 0',
  ],
  [
    { ring: { hash: 'murmur3' }, faults: [{ id: 'a', at: 5, crash: { slots: [0, 9] } }] },
    'faults, a: slots: applies only with the `course` hash; list the nodes instead',
  ],
])('rejects %j and states the rule', (options, problem) => {
  const refused = () => cluster({ nodes: 5, durationTicks: 100, ...options });
  expect(refused).toThrow(problem);
});

test('ring errors in YAML include the key path', () => {
  expect(problemsIn(inFile('{ hash: murmur2, token: 3 }'))).toEqual([
    expect.stringContaining('cluster.ring.hash: cannot be "murmur2": did you mean murmur3?'),
    expect.stringContaining('token'),
  ]);
  expect(problemsIn(inFile('auto', 'faults: [{ at: 1s, addOwner: n2 }]\n'))).toEqual([
    expect.stringContaining('changing owners needs the `operator` ring policy'),
  ]);
});
