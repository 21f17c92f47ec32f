/** A protocol's own client operations, in scenarios, schedules and searches. */

import { cluster, loadScenario, membershipProtocol, runScenario, simulation } from '../../src';
import { generateScenario } from '../../src/search/generate/generate-scenario';
import { BareCluster } from '../../src/search/order/bare-cluster';
import { BareSetup } from '../../src/search/order/bare-setup';
import { tempDirectoryPerTest } from '../support/cli-program';
import { runCli } from '../support/run-cli';
import clicker from './clicker';

const a = tempDirectoryPerTest();

/** A register on each node. Unless it is `fixed`, the last write to arrive wins. */
const REGISTER = `const { protocol } = require('ringsim');
let value = 0;
module.exports = protocol({
  name: 'register',
  parameters: { fixed: { what: 'Whether the highest value wins.', kind: 'flag', default: false } },
  messages: { set: {} },
  create(host, { nodes, fixed }) {
    const set = (next) => (value = fixed ? Math.max(value, next) : next);
    const tell = (next) => nodes.forEach((to) => host.send(to, { kind: 'set', next }));
    return { host, tell, onMessage: (_, { next }) => set(next), inspect: () => ({ value }) };
  },
  actions: {
    write: ({ tell }, next) => tell(next),
    async writeLater({ host }, next) { await host.sleep(50); value = next; },
    async reject({ host }) {
      await host.sleep(1);
      throw new Error('no luck');
    },
  },
  links: { reliable: true },
  tolerates: ['delay', 'partition'],
  settleTime: 200,
  eventually: { agree: (nodes) => new Set([...nodes.values()].map((n) => n.value)).size === 1 },
});`;
const WRITE_ONLY = REGISTER.replace(/async writeLater.*?\n {4}},/s, '');
/** Its value must never fall, which only a write that is overtaken can cause. */
const MONOTONE = WRITE_ONLY.replace(
  /eventually.*/,
  `invariants: { rises: (nodes, { memory }) => [...nodes].every(([name, { value }]) =>
    value >= (memory[name] ?? 0) && (memory[name] = value) >= 0) },`,
);

function load(yaml: string, plugin = REGISTER, fixed = false) {
  a.here.write('plugin.js', plugin);
  const head = `protocol: ./plugin.js\nduration: 2s\ncluster: { nodes: 3, membership: { fixed: ${fixed} } }`;
  a.here.write('x.yaml', `${head}\n${yaml}`);
  return loadScenario(a.here.at('x.yaml'));
}

async function cli(command: string) {
  const { code, stdout, stderr } = await runCli(a.here, ...command.split(' '));
  return `exit ${code}: ${stdout}${stderr}`.replace(/\s+/g, ' ');
}

const savedBy = (output: string) => /shrunk\/\S+\.yaml/.exec(output)![0];

function actedIn({ events }: ReturnType<typeof runScenario>) {
  const all = events.where({ kind: 'acted' });
  return all.map(({ time, node, name, value }) => `${time} ${node} ${name} ${value}`);
}

test('a step runs an action with its own value, or with a new one', () => {
  const run = runScenario(
    load(`faults:
  - { at: 100ms, act: { name: write, to: n2, value: 7 } }
  - { at: 200ms, act: { name: write, to: [n1, n3] } }
  - { at: 300ms, act: write }`),
  );
  expect(actedIn(run)).toEqual([
    ...['100 n2 write 7', '200 n1 write 8', '200 n3 write 9'],
    expect.stringMatching(/^300 n\d write 10$/),
  ]);
});

test('a saved run logs its actions, and replays them', async () => {
  load('faults: [{ every: 300ms, to: 1s, act: write }]', REGISTER, true);
  expect(await cli('run x.yaml --seed 1 --save saved')).toMatch(/^exit 0/);
  expect(a.here.read('saved', 'events.ndjson').match(/"acted"/g)).toHaveLength(3);
  expect(await cli('replay saved --protocol plugin.js')).toMatch(/^exit 0/);
});

test("an async action runs in its node's own instance of the module", () => {
  const sim = simulation(load(''));
  const states = () => ['n1', 'n2'].map((name) => JSON.stringify(sim.node(name).inspect()));
  sim.runUntil(100).act('n2', 'writeLater', 42);
  sim.runUntil(150);
  expect(states().join()).not.toContain('42');
  sim.runUntil(151);
  expect(states().map((state) => state.includes('42'))).toEqual([false, true]);
});

test('a node that is down skips an action, and one that is paused runs it later', () => {
  const run = runScenario(
    load(`faults:
  - { at: 50ms, crash: n1 }
  - { at: 50ms, pause: { nodes: n2, for: 200ms } }
  - { id: skipped, at: 100ms, act: { name: write, to: n1 } }
  - { at: 100ms, act: { name: write, to: n2 } }`),
  );
  expect(actedIn(run)).toEqual(['250 n2 write 1']);
  expect(run.idleSteps).toContainEqual({ id: 'skipped', why: 'no node to act on' });
});

test('an action that rejects fails the run at its line', async () => {
  load('faults: [{ at: 100ms, act: reject }]');
  expect(await cli('run x.yaml --seed 1 --no-logs')).toMatch(/^exit 2.*no luck.*plugin.js:17/);
});

test.each([
  ['faults: [{ at: 1s, act: wirte }]', /unknown action "wirte", did you mean.*write/],
  ['schedule: { steps: [{ act: wirte, to: n1 }] }', /unknown action "wirte", did you mean.*write/],
  ['schedule: { steps: [{ act: write, to: n1, value: x }] }', /must be a non-negative integer/],
])('rejects %s', (yaml, message) => {
  expect(() => load(yaml)).toThrow(message);
});

test('a synchronous protocol has actions too, and a cluster without one has none', () => {
  const seen: number[][] = [];
  const protocol = membershipProtocol({
    name: 'plain',
    ownsNode: true,
    messages: {},
    create: ({ self }) => ({ self, onMessage: () => undefined }),
    actions: { note: ({ self }, value) => seen.push([self, value]) },
  });
  const options = { nodes: 2, duration: '1s' } as const;
  runScenario(cluster(options, { protocol }).at('5ms').act({ name: 'note', to: 'n2' }));
  expect(seen).toEqual([[2, 1]]);
  const sim = simulation(cluster(options, { protocol }));
  sim.runUntil('5ms').act(['n1', 'n2'], 'note', 7);
  sim.act({ name: 'note', to: 'n1', value: 8 });
  sim.finish();
  expect(seen.slice(1).map(String)).toEqual(['1,7', '2,7', '1,8']);
  expect(() => cluster(options).at('5ms').act('note')).toThrow('needs a `protocol` that defines');
});

test.each([
  ['is repaired within the settle time', '{ at: 1100ms, act: write }', /^exit 0/],
  ['lasts', '', /^exit 1.*agree did not hold at the end, although the last action was at 1 s/],
])('an action restarts the deadline of a violation that %s', async (_, repair, expected) => {
  load(`faults: [{ at: 1s, act: writeLater }, ${repair}]`);
  expect(await cli('run x.yaml --seed 1 --no-logs')).toMatch(expected);
});

test.each([
  ['an untimed', ['', '', '', '']],
  ['a timed', [10, 20, 30, 40].map((ms) => `at: ${ms}ms, `)],
])('%s schedule runs actions, and its explanation lists them', async (_, at) => {
  const scenario = load(
    `schedule:
  steps:
    - { ${at[0]}act: write, to: n1 }
    - { ${at[1]}act: write, to: n2, value: 5 }
    - { ${at[2]}deliver: set, from: n2, to: n3 }
    - { ${at[3]}deliver: set, from: n1, to: n3 }`,
    MONOTONE,
  );
  expect(await cli('explain x.yaml --seed 1')).toMatch(/violated.*rises.*n2 .*action write/);
  if (at[0] !== '') return;
  const bare = new BareCluster(new BareSetup(scenario, '1'), scenario.schedule!);
  expect(bare.play()).toMatchObject({ site: 'rises' });
});

test('a timed search adds actions, except to a run whose workload is fixed', () => {
  const scenario = load('');
  const namesIn = (isFixed: boolean) =>
    ['1', '2', '3']
      .flatMap((seed) => generateScenario(scenario, seed, { isFixed }).faults)
      .flatMap((step) => ('act' in step ? step.act : []));
  expect(new Set(namesIn(false))).toEqual(new Set(['write', 'writeLater', 'reject']));
  expect(namesIn(true)).toEqual([]);
});

test('timed actions shrink to those that matter, which keep their values', async () => {
  load(
    'network: { latency: { distribution: uniform, min: 1ms, max: 30ms } }\nfaults: [{ every: 10ms, to: 200ms, act: write }]',
    MONOTONE,
  );
  const saved = savedBy(await cli('shrink x.yaml --seed 1'));
  expect(a.here.read(saved).match(/name: write.*?value: \d+/gs)).toHaveLength(2);
  expect(await cli(`explain ${saved}`)).toMatch(/action write\(\d+\).*violated.*rises/);
});

test('a test can omit the actions of an imported protocol, but not replace them', () => {
  const build = (actions: object) => () =>
    cluster({ nodes: 1, duration: '1s' }, { protocol: { ...clicker, actions } as typeof clicker })
      .at('5ms')
      .act('click');
  expect(
    runScenario(build({ ...clicker.actions })()).events.where({ event: 'clicked' }),
  ).toHaveLength(1);
  expect(build({})).toThrow('needs a `protocol` that defines `actions`');
  expect(build({ click: () => 0 })).toThrow("must be defined in the protocol's own module");
});

const SEARCH = 'search x.yaml --faults --jobs 1 --fail-fast --seeds 6';

test.each([
  ['an invariant', MONOTONE, /violated.*rises/],
  ['an eventual property', WRITE_ONLY, /agree did not hold/],
])('a search finds two writes that break %s, and saves them', async (_, plugin, failure) => {
  load('', plugin);
  const output = await cli(SEARCH);
  expect(output).toMatch(/^exit 1/);
  const saved = savedBy(output);
  expect(a.here.read(saved).match(/\bact:/g)).toHaveLength(2);
  expect(await cli(`explain ${saved}`)).toMatch(failure);
  load('', plugin, true);
  expect(await cli(SEARCH)).toMatch(/^exit 0/);
});
