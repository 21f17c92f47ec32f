import schema from '../../scenario.schema.json';
import { findDerivedSettings } from '../../src/comparison/derived-settings';
import { expandVariants } from '../../src/comparison/variants';
import { parseYamlFile } from '../../src/inputs/load-scenario';
import { NO_PLUGINS } from '../../src/scenario/builder/plugins';

const FILE = new TextEncoder().encode(`duration: 8s
cluster: { nodes: 50, replication: {} }
workload: { clients: 1, ratePerClient: 5/s }
faults: [{ every: 2s, crash: random }]
`);

/** Returns the values of each derived setting that differs under flags such as `a=1,2 b=3`. */
function derivedBy(flags: string): Record<string, string> {
  const { variants } = expandVariants(
    flags.split(' ').map((flag) => {
      const [name, values] = flag.split('=');
      return { name: name!, texts: values!.split(',') };
    }),
  );
  const scenarios = variants.map(({ overrides }) =>
    parseYamlFile('x.yaml', FILE, overrides, NO_PLUGINS).scenarioFor('1'),
  );
  const found = findDerivedSettings(variants, scenarios);
  return Object.fromEntries(found.map(({ name, values }) => [name, values.join()]));
}

const M = 'cluster.membership';
const R = 'cluster.replication';

/** For each derived key: flags that change it, its values then, and a value that holds it fixed. */
const DERIVED: readonly (readonly [key: string, flags: string, values: string, fixed: string])[] = [
  [`${M}.fanOut`, `${M}.remove=5s,20s`, '21,3', '3'],
  [`${M}.joinRetry`, `${M}.protocol=heartbeat,swim`, '5s,1s', '2s'],
  [`${M}.pullInterval`, `${M}=phi ${M}.remove=1s,9s`, '1s,9s', '5s'],
  [`${R}.w`, `${R}.n=1,3`, '1,2', '1'],
  [`${R}.atomic`, `cluster.preset=production ${R}.clock=hybrid,wall`, 'true,false', 'false'],
  [`${R}.tombstoneGrace`, `cluster.preset=production ${R}.timeout=1s,1min`, '90s,400s', '1h'],
  [`${R}.tombstoneRetention`, `cluster.preset=production ${R}.tombstoneGrace=1h,2h`, '1h,2h', '3h'],
  ['cluster.ring.tokens', 'cluster.ring.hash=course,murmur3', '1,150', '1'],
  ['network.maxInFlight', 'cluster.nodes=50,9000', '30000,36000', '9'],
  ['network.zoneLatency', 'cluster.zones=2 network.latency=1ms,2ms', '1ms,2ms', '5ms'],
  ['workload.stamp', 'workload.retries=0,3', 'coordinator,client', 'client'],
  ['workload.from', 'duration=4s,8s', '0s,5s', '1s'],
  ['workload.failover', 'realistic=true,false', 'spread,next', 'next'],
  ['workload.keys.preload', 'workload.keys.count=9 realistic=true,false', 'true,false', 'true'],
  ['network.selfMessages', 'realistic=true,false', 'local,network', 'local'],
  ['network.refuseConnections', 'realistic=true,false', 'true,false', 'true'],
  ['cluster.ring.pending', 'cluster.ring.policy=operator,auto', 'slot,none', 'none'],
  ['cluster.ring.streamFrom', 'cluster.ring.policy=operator,auto', 'replaced,any', 'any'],
  ['cluster.ring.epochCheck', 'cluster.ring.policy=operator,auto', 'on,off', 'off'],
  ['faults[0].from', 'faults[0].every=1s,2s', '1s,2s', '1s'],
];

test.each(DERIVED)('shows %s under %s, unless it is fixed', (key, flags, values, fixed) => {
  expect(derivedBy(flags)[key]).toBe(values);
  expect(derivedBy(`${flags} ${key}=${fixed}`)[key]).toBeUndefined();
});

test('shows what a varied value stands for', () => {
  expect(derivedBy(`${M}.fanOut=auto,5`)).toEqual({ [`${M}.fanOut`]: '3,' });
  expect(derivedBy('cluster.zones=2 cluster.nodes=4,6')['cluster.zones.a']).toMatch(
    /^\[n1, n\d\],\[n1, n\d, n\d\]$/,
  );
});

test('shows how SWIM scales with the cluster', () => {
  expect(derivedBy(`${M}=lifeguard cluster.nodes=9,100`)).toEqual({
    [`${M}.suspicion timeout`]: '4s,8s',
    [`${M}.retransmit limit`]: '4,12',
    [`${M}.pushPullInterval`]: '30s,90s',
  });
});

test('shows how often clocks are probed', () => {
  expect(derivedBy(`cluster.preset=production ${R}.maxClockOffset=500ms,2s`)).toEqual({
    [`${R}.clock probe interval`]: '50ms,200ms',
  });
});

test.each(['network.loss=0%,1%', 'faults[0].crash=n1,random', 'workload.keys=5,9', 'name=a,b'])(
  'shows nothing under %s',
  (flags) => {
    expect(derivedBy(flags)).toEqual({});
  },
);

/** The keys that take `auto`, or whose documented default is a description, but need no row above. */
const EXEMPT: Readonly<Record<string, readonly string[]>> = {
  'the built scenario has its value, so a comparison finds it by itself': [
    'cluster.starts cluster.ring cluster.ring.policy network.limitRequests network.loss.to',
    'workload.to workload.valueSize.max faults[0].to cluster.replication.clock workload.zones',
  ],
  'the default depends on no other setting': [
    'cluster.membership cluster.membership.introducers cluster.replication.quorum cluster.storage',
    'seed network.latency network.loss workload.libraryClients workload.grpcClients workload.keys',
    'workload.mix workload.valueSize apps[0].cwd',
    'workload.operations[0].expected workload.operations[0].basedOn',
    'faults[0].link.from faults[0].link.to faults[0].link.messages faults[0].link.operations',
    'faults[0].burst.keys faults[0].burst.operations faults[0].burst.valueSize',
    'faults[0].interrupt.nodes',
  ],
  'the default repeats other keys, which a comparison shows': [
    'workload.operations[0].quorum apps[0].restartAfter faults[0].burst.count',
    'faults[0].interrupt.apps faults[0].interrupt.restartAfter schedule.until',
  ],
  'the state of the run decides it': [
    'workload.operations[0].coordinator apps[0].at faults[0].act.to faults[0].act.value',
    'faults[0].addOwner.by faults[0].removeOwner.by faults[0].forceRemove.by',
  ],
  'it is only a label': ['name workload.operations[0].id faults[0].id'],
};

interface SchemaNode {
  readonly $ref?: string;
  readonly description?: string;
  readonly default?: unknown;
  readonly enum?: readonly unknown[];
  readonly properties?: Readonly<Record<string, SchemaNode>>;
  readonly items?: SchemaNode;
  readonly anyOf?: readonly SchemaNode[];
  readonly oneOf?: readonly SchemaNode[];
}

const DEFINITIONS = schema.$defs as Readonly<Record<string, SchemaNode>>;

function* computedKeys(node: SchemaNode, path: string): Generator<string> {
  const [, text = ''] = /Default: (.*)\.$/.exec(node.description ?? '') ?? [];
  const isValue =
    node.default !== undefined || node.enum?.includes(text.replaceAll('`', '')) === true;
  const isByProtocol = /\((heartbeat|swim)\)/.test(text);
  const isAbsent =
    /^$|^(no|none|never|unlimited|false|true)\b[^,;]*$/.test(text) && !text.includes(' if ');
  if (node.default === 'auto' || text === 'auto' || !(isValue || isAbsent || isByProtocol))
    yield path;
  for (const [key, each] of Object.entries(node.properties ?? {}))
    yield* computedKeys(each, path === '' ? key : `${path}.${key}`);
  if (node.$ref !== undefined)
    yield* computedKeys(DEFINITIONS[node.$ref.split('/').at(-1)!]!, path);
  for (const each of node.anyOf ?? node.oneOf ?? []) yield* computedKeys(each, path);
  if (node.items !== undefined) yield* computedKeys(node.items, `${path}[0]`);
}

test('every key with a computed default is shown, or is exempt for a reason', () => {
  const exempt = Object.values(EXEMPT).flatMap((lines) => lines.flatMap((line) => line.split(' ')));
  const known = [...DERIVED.map(([key]) => key), ...exempt];
  // The options of a check only judge a run, and do not change it.
  const keys = new Set([...computedKeys(schema, '')].filter((key) => !key.startsWith('expect')));
  expect([...keys].filter((key) => !known.includes(key))).toEqual([]);
});
