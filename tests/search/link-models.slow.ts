import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { tempDirectoryPerTest } from '../support/cli-program';
import { runCli } from '../support/run-cli';
import { scaledTrials } from '../support/trials';

const a = tempDirectoryPerTest();
const ORDERED = 'invariants: { ordered: every(({ isOrdered }) => isOrdered) }';
const PROMPT = 'invariants: { prompt: every(({ slowest }) => slowest < 200) }';
const COMPLETE = 'eventually: { complete: every(({ count }) => count === 20) }';
const NETWORK = "tolerates: ['loss', 'delay', 'duplicate', 'reorder', 'partition', 'pause']";
const FIFO = 'links: { fifo: true }';
const RELIABLE = 'links: { reliable: true }';
const BOTH = 'links: { fifo: true, reliable: true }';

/** From its boot on, each node sends 20 numbered messages of two kinds to its predecessor. */
function write(members: string[], yaml = '', nodes = 3): void {
  const source = `const every = (holds) => (nodes) => [...nodes.values()].every(holds);
module.exports = ({ fields: { counter } }) => ({
  name: 'stream',
  ownsNode: true,
  messages: { even: { fields: { n: counter, at: counter } }, odd: { fields: { n: counter, at: counter } } },
  settleTicks: () => 1000,
  create(host, { nodes }) {
    const state = { last: 0, count: 0, slowest: 0, isOrdered: true };
    const send = (n) => {
      host.send(nodes.at(host.self - 2), { kind: n % 2 ? 'odd' : 'even', n, at: host.wallNow() });
      if (n < 20) host.setTimer(n % 2 ? 1 : 80, () => send(n + 1));
    };
    send(1);
    const onMessage = (_, { n, at }) => {
      state.isOrdered &&= n >= state.last;
      state.slowest = Math.max(state.slowest, host.wallNow() - at);
      state.last = n;
      state.count++;
    };
    return { onMessage, inspect: () => state };
  },
  ${members.join()}
});`;
  writeFileSync(join(a.here.path, 'stream.js'), source);
  writeFileSync(
    join(a.here.path, 's.yaml'),
    `protocol: ./stream.js\nduration: 2s\ncluster: { nodes: ${nodes} }\n${yaml}`,
  );
}

async function run(members: string[], yaml?: string, nodes?: number) {
  write(members, yaml, nodes);
  return runCli(a.here, 'run', 's.yaml', '--no-logs');
}

test.each([
  [1, [NETWORK, ORDERED]],
  [0, [NETWORK, ORDERED, FIFO]],
  [1, [NETWORK, COMPLETE, FIFO]],
  [1, [NETWORK, ORDERED, RELIABLE]],
  [0, [NETWORK, COMPLETE, RELIABLE]],
  [0, [NETWORK, ORDERED, COMPLETE, BOTH]],
  [1, ["tolerates: ['delay', 'partition']", PROMPT, RELIABLE]],
  [0, ["tolerates: ['delay']", PROMPT, RELIABLE]],
  [0, ["tolerates: ['delay']", ORDERED, COMPLETE, FIFO]],
])('a search exits with %d for %j', async (code, members) => {
  write(members);
  const seeds = code === 0 ? scaledTrials(64) : 40;
  const flags = `--faults --seeds ${seeds} --jobs 1 --fail-fast --no-shrink`.split(' ');
  expect(await runCli(a.here, 'search', 's.yaml', ...flags)).toMatchObject({ code });
});

const STEP = '{ at: 300ms, deliver: odd, from: n2, to: n1 }';

test.each([
  [FIFO, ORDERED, 'network: { reorder: 50%, duplicate: 50%, latency: 9ms }'],
  [FIFO, ORDERED, 'faults: [{ at: 50ms, link: { hold: true, messages: [odd], for: 300ms } }]'],
  [
    FIFO,
    ORDERED,
    `network: { duplicate: 100% }\nschedule: { maxDelay: 200ms, until: 400ms, steps: [${STEP}] }`,
  ],
  [RELIABLE, COMPLETE, 'faults: [{ at: 50ms, partition: { groups: [[n1], [n2]], for: 300ms } }]'],
  [RELIABLE, COMPLETE, `schedule: { until: 400ms, steps: [${STEP}] }`],
])('only with %s does %s hold under %s', async (links, property, yaml) => {
  expect(await run([property], yaml)).toMatchObject({ code: 1 });
  expect(await run([property, links], yaml)).toMatchObject({ code: 0 });
});

test('a reliable link waits for the initial start of its receiver', async () => {
  expect(await run([COMPLETE], '', 16)).toMatchObject({ code: 1 });
  expect(await run([COMPLETE, RELIABLE], '', 16)).toMatchObject({ code: 0 });
});

test.each([
  ["'fifo'", 'must be an object such as'],
  ['{ fifo: 1 }', 'must be an object such as'],
  ['{ relaible: true }', 'did you mean'],
])('links: %s is rejected', async (links, problem) => {
  expect((await run([`links: ${links}`])).stderr).toContain(problem);
});
