/** A liveness failure says where each node got stuck, and what it was waiting for. */

import { formatExplanation } from '../../../src/explain/render/format-explanation';
import { formatStory } from '../../../src/explain/render/format-story';
import { judgeCheck } from '../../../src/explain/trace/judge-check';
import type { Scenario } from '../../../src/scenario/model/scenario';
import { storyOf } from '../../../src/explain/story/story';
import { explanationOf, runPasses } from '../../../src/explain/explain-run';
import { loadScenario } from '../../../src/inputs/load-scenario';
import { tempDirectoryPerTest } from '../../support/cli-program';
import { unwrap } from '../../support/explained-runs';

const a = tempDirectoryPerTest();

/** Each node but n1 asks once to join, at 500 ms. */
const joinOnce = (timeout: string, more = '') => `const { protocol } = require('ringsim');
module.exports = protocol({
  name: 'join-once', requests: { join: {} }, settleTime: '2s',
  create(host) {
    let state = host.self === 1 ? 'member' : 'joining';
    async function join() {
      const request = { kind: 'join', padding: 'x'.repeat(200) };
      try {
        await host.call(1, request, ${timeout});
        state = 'member';
      } catch {
        state = 'gave up';
      }
    }
    if (host.self !== 1) setTimeout(join, 500);${more}
    return { onRequest: { join: () => true }, inspect: () => ({ state }) };
  },
  eventually: { allJoin: (nodes) => [...nodes.values()].every((each) => each.state === 'member') },
});`;

function load(source: string, yaml: string, nodes = 2) {
  a.here.write('p.js', source);
  a.here.write('s.yaml', `protocol: ./p.js\nduration: 8s\ncluster: { nodes: ${nodes} }\n${yaml}`);
  return loadScenario(a.here.at('s.yaml'));
}

function storyOfEventually(scenario: Scenario) {
  const seeded = { scenario, seed: '1' };
  const { verdict } = runPasses(seeded, judgeCheck(scenario, 'eventually'))[0]!;
  return runPasses(seeded, storyOf(scenario, verdict));
}

function report(source: string, yaml: string, nodes?: number) {
  const scenario = load(source, yaml, nodes);
  const story = storyOfEventually(scenario);
  const lines = formatStory(story, scenario, 35);
  return { story, lines, text: unwrap(lines) };
}

const PARTITION = 'faults: [{ id: cut, at: 400ms, partition: { groups: [[n1], [n2]], for: 1s } }]';

test('names a call that never ends, with its line, and the message that it lacks', () => {
  const { text } = report(joinOnce('Infinity'), PARTITION);
  expect(text).toContain('n2 {state: "joining"}, unchanged since its start. No timer is set.');
  expect(text).toContain('Still awaits the reply to join to n1, sent at 500 ms (p.js:9).');
  expect(text).toContain(
    'join from n2 to n1, sent at 500 ms: lost (link cut by step "cut"). No later one arrived.',
  );
});

test.each([
  ['schedule: { until: 2s, steps: [] }', 'held by the schedule for 1.5 s, and lost'],
  [
    'schedule: { until: 3s, steps: [{ wait: 2s }, { deliver: join, from: n2, to: n1 }] }',
    'held by the schedule for 1.501 s, and delivered',
  ],
  [
    'faults: [{ id: h, at: 400ms, link: { from: n2, hold: true, for: 2s } }]',
    'held by step "h" for 1.901 s, and delivered',
  ],
  ['faults: [{ id: l, at: 400ms, link: { loss: 100%, for: 1s } }]', '100% loss set by step "l"'],
  ['faults: [{ at: 400ms, crash: { nodes: n1, restartAfter: 1s } }]', 'lost (n1 crashed'],
  ['network: { maxMessageSize: 100B }', 'lost (larger than the limit of 100 bytes)'],
])('with %s, says why a call timed out', (yaml, reason) => {
  const { text } = report(joinOnce('1000'), yaml);
  expect(text).toContain('n2 {state: "gave up"}, unchanged since 1.5 s (p.js:12).');
  expect(text).toContain('join to n1, sent at 500 ms (p.js:9), timed out at 1.5 s.');
  expect(text).toContain(reason);
});

test('shows a delivery that the end of a schedule releases', () => {
  const source = joinOnce('1000').replace('settleTime', 'links: { reliable: true }, settleTime');
  const { story } = report(source, 'schedule: { until: 2s, steps: [] }');
  expect(story.steps).toContainEqual(expect.objectContaining({ node: 'n1', time: 2000 }));
});

test('names a timer that keeps firing in vain', () => {
  const { text, story } = report(
    joinOnce('1000', '\nsetInterval(() => state.length, 3000);'),
    PARTITION,
  );
  expect(text).toMatch(/n2 .* Its timer had no visible effect at 6 s \(p.js:16\)/);
  expect(story.steps.filter(({ role, source }) => role === 'fault' && source)).toEqual([]);
});

test('says that a node has had no timer since its restart', () => {
  const source = joinOnce('1000').replace('(host.self !== 1)', '(host.boot === 1)');
  const { text } = report(source, 'faults: [{ at: 1s, crash: { nodes: n2, restartAfter: 1s } }]');
  expect(text).toMatch(/n2 .* No timer is set, and none has fired since its restart at 2 s/);
});

test('a property that recovers too late is explained by the state before it does', () => {
  const { story } = report(joinOnce('1000', ' setTimeout(join, 6000);'), PARTITION);
  expect(story.reads).toEqual([{ path: 'state', values: { n1: '"member"', n2: '"gave up"' } }]);
  expect(story.stuck!.nodes[0]).toMatchObject({ node: 'n2', state: '{state: "gave up"}' });
});

test('many nodes and many messages take few lines', () => {
  const source = joinOnce('Infinity', ' setInterval(join, 100);');
  const { lines, text } = report(source, 'network: { maxMessageSize: 100B }', 12);
  expect(text).toContain('... and 9 other nodes');
  expect(text).toMatch(/join from .* to n1, sent \d{3} times until/);
  expect(lines.length).toBeLessThanOrEqual(35);
});

test('the explanation follows the nodes beyond the point at which the property was first false', () => {
  const scenario = load(joinOnce('1000'), PARTITION);
  const passes = explanationOf(scenario, { expectation: { check: 'eventually' } });
  const text = unwrap(formatExplanation(runPasses({ scenario, seed: '1' }, passes), scenario));
  expect(text).toMatch(/n2 .* state: "joining" → "gave up"/);
  expect(text).toContain('No later one arrived.');
});

test('a step says which call its timer ended', () => {
  const { story } = report(joinOnce('1000'), PARTITION);
  expect(story.steps.map(({ input }) => input)).toContain('join to n1 timed out');
});

test.each([
  ['4000/join`', 'Still awaits the reply to GET /join to n1, sent at 500 ms (p.js:9).'],
  ['4000/join`, { signal: AbortSignal.timeout(100) }', '(p.js:9), was aborted at 600 ms.'],
  ['4001/join`', 'Its call of GET /join to n1, sent at 500 ms (p.js:9), failed at 502 ms.'],
])('an HTTP request to port %s counts as a call', (rest, expected) => {
  const server = `require('http').createServer((q, r) => q.url === '/ok' && r.end()).listen(4000);
    setTimeout(() => fetch('http://n1:4000/ok'), 10);`;
  const source = joinOnce('0', server).replace(/host.call\(.*\)/, `fetch(\`http://n1:${rest})`);
  const { text } = report(source, '');
  expect(text).toContain(expected);
  expect(text).not.toContain('reply to GET /ok');
});

test('in a short report, the other nodes make room for the steps of the first', () => {
  const scenario = load(joinOnce('1000'), 'network: { maxMessageSize: 100B }', 4);
  const story = storyOfEventually(scenario);
  const lines = formatStory(story, scenario, 16);
  expect(lines.length).toBeLessThanOrEqual(16);
  expect(unwrap(lines)).toMatch(/n2 +join to n1 timed out.*and 3 other nodes/s);
});

test('shows the reply after which a function returned early, and a message that is ignored', () => {
  const source = `module.exports = require('ringsim').protocol({
  name: 'busy', requests: { ask: {} }, messages: { nudge: {} }, settleTime: '2s',
  create(host) {
    let [isBusy, round] = [false, 0];
    async function ask() {
      isBusy = true;
      if (await host.call(2, { kind: 'ask' })) return;
      isBusy = false;
    }
    if (host.self === 1) setTimeout(ask, 100), setTimeout(() => round++, 500);
    else setInterval(() => host.send(1, { kind: 'nudge' }), 1000);
    return {
      onRequest: { ask: () => true },
      onMessage() {
        if (!isBusy) round = 9;
      },
      inspect: () => ({ isBusy, round }),
    };
  },
  eventually: { done: (nodes) => nodes.get('n1').round === 9 },
});`;
  const { text } = report(source, '');
  expect(text).toMatch(/n1 +timer +p\.js:6 +isBusy: false → true/);
  expect(text).toMatch(/n1 +reply true from n2 +p\.js:7/);
  expect(text).toContain('It last received nudge from n2 at 7.001 s (p.js:15).');
});
