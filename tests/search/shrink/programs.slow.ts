import { loadScenario } from '../../../src';
import { reproduceFailure } from '../../../src/cli/commands/search/reproduce-failure';
import { describeNeeded } from '../../../src/outputs/reproducer-text';
import { drive } from '../../../src/run/drive';
import { workMeter } from '../../../src/runtime/work-meter';
import { toFileObject } from '../../../src/scenario/formats/yaml/write';
import type { Scenario } from '../../../src/scenario/model/scenario';
import { neededFaults } from '../../../src/search/shrink/needed-faults';
import { Effort } from '../../../src/search/shrink/effort';
import { shrink } from '../../../src/search/shrink/shrink';
import { failureIn } from '../../../src/search/shrink/trials';
import { tempDirectoryPerTest } from '../../support/cli-program';
import { shrinkUpTo } from '../../support/shrink-helpers';

const a = tempDirectoryPerTest();

function load(files: Record<string, string>, yaml: string): Scenario {
  for (const [name, text] of Object.entries({ ...files, 'x.yaml': yaml })) a.here.write(name, text);
  return loadScenario(a.here.at('x.yaml'));
}

/** The server forgets its count when it crashes. */
function counter(expected: number, work = '') {
  const files = {
    'server.js': `let count = 0; ${work}
      require('http').createServer((_, reply) => reply.end(String(++count))).listen(80);`,
    'client.mjs': `import assert from 'node:assert';
      import { withFaults } from 'ringsim/check';
      const count = async () => Number(await (await fetch('http://counter')).text());
      await count();
      await withFaults(() => new Promise((resolve) => setTimeout(resolve, 1000)));
      assert.equal(await count(), ${expected});`,
  };
  return load(
    files,
    `apps: [{ name: counter, run: server.js }, { run: client.mjs, client: true }]
faults:
  - { at: 100ms, during: faults, pause: { nodes: counter, for: 10ms } }
  - { at: 200ms, during: faults, crash: { nodes: counter, restartAfter: 10ms, unsynced: lost } }
  - { at: 300ms, during: faults, clock: { nodes: counter, step: 1s } }`,
  );
}

function shrunk(scenario: Scenario, effortMax = Infinity) {
  const percents: number[] = [];
  const bar = { update: (done: number) => percents.push(done), stop: () => undefined };
  const task = shrink({ scenario, seed: '1' }, failureIn(scenario, '1')!, { effortMax });
  const result = drive(task, bar)!;
  return { ...result, percents, needed: describeNeeded(neededFaults(result)) };
}

test('the first candidate has no faults', () => {
  const scenario = counter(7);
  expect(shrinkUpTo(1, scenario, '1').scenario.faults).toEqual([]);
  expect(shrunk(scenario).needed).toBe('Faults needed in the shrunk run: none.');
});

test('single faults come next, and a crash replaces a power failure that is not needed', () => {
  // The pause holds nothing back, so it is not tried alone.
  const scenario = counter(2);
  const faultsAfter = (candidates: number) => shrinkUpTo(candidates, scenario, '1').scenario.faults;
  expect([0, 1, 2].map((candidates) => faultsAfter(candidates).length)).toEqual([3, 3, 1]);
  expect(shrunk(scenario).needed).toBe('Faults needed in the shrunk run: restart.');
});

test.each([
  ['crash: { nodes: [db-1, db-2, db-3] }', { crash: { nodes: ['db-2'] } }],
  ['crash: busiest', { crash: { nodes: ['db-2'] } }],
  [
    'interrupt: { with: crash, call: send, line: "server.js:1", skip: 1, apps: [db-1, db-2] }',
    { interrupt: { apps: ['db-2'] } },
  ],
  [
    'partition: { groups: [[db-1, db-2], [db-3, client]] }',
    { partition: { groups: [{ nodes: ['db-2'] }, { nodes: ['client'] }] } },
  ],
])('only the needed servers remain of %s', (action, expected) => {
  const files = {
    'server.js': `require('http').createServer((_, reply) => reply.end()).listen(80);`,
    'client.mjs': `const get = () => fetch('http://db-2', { signal: AbortSignal.timeout(100) });
      await get();
      await new Promise((resolve) => setTimeout(resolve, 1000));
      await fetch('http://db-1', { signal: AbortSignal.timeout(100) }).catch(() => {});
      await get();`,
  };
  const apps = 'apps: [{ name: db, run: server.js, copies: 3 }, { run: client.mjs, client: true }]';
  const { scenario } = shrunk(load(files, `${apps}\nfaults: [{ at: 1s, ${action} }]`));
  expect(toFileObject(scenario)).toMatchObject({ faults: [expected] });
});

test.each([
  ['SIGTERM', '', '[{ at: 0s, interrupt: { with: terminate, call: send } }]', 'faults'],
  [
    'an injected crash',
    `await inject({ crash: { nodes: 'idle', restartAfter: '1ms' } });`,
    '[]',
    'untestedFaults',
  ],
] as const)('%s counts as a restart', (_, work, faults, list) => {
  const files = {
    'server.js': `require('http').createServer().listen(80);`,
    'client.mjs': `import { inject } from 'ringsim/check'; ${work}`,
  };
  const apps = 'apps: [{ name: idle, run: server.js }, { run: client.mjs, client: true }]';
  const scenario = load(files, `${apps}\nfaults: ${faults}`);
  const needed = neededFaults({ scenario, seed: '1', isMinimal: true, neededSteps: [] });
  expect(needed).toEqual({ faults: [], untestedFaults: [], [list]: ['restart'] });
});

test("the program's own work counts toward the limit, equally in every attempt", () => {
  const effortMax = 2_000_000;
  expect(shrunk(counter(2), effortMax).isMinimal).toBe(true);
  const busy = counter(2, 'for (let i = 0; i < 5e6; i++);');
  const first = shrunk(busy, effortMax);
  const second = shrunk(busy, effortMax);
  expect(first.isMinimal).toBe(false);
  expect(first.percents).toEqual(second.percents);
});

test('a partly shrunk scenario needs only the faults without which a run has passed', () => {
  const scenario = counter(2);
  const sentences = [0, 1, 2, 3, 4, 5].map((candidates) =>
    describeNeeded(neededFaults(shrinkUpTo(candidates, scenario, '1'))),
  );
  expect([...new Set(sentences)]).toEqual([
    'Faults not yet ruled out: pause, power-failure, clock.',
    'Faults not yet ruled out: power-failure.',
    'Faults needed in the shrunk run: restart.',
  ]);
});

test('a signal ends the shrinking of a search with the scenario so far, without another run', async () => {
  const scenario = counter(2);
  const failure = failureIn(scenario, '1')!;
  const before = workMeter.bootBytes;
  const directory = a.here.at('out');
  failureIn(scenario, '1');
  const ofRun = workMeter.bootBytes - before;
  const failed = { scenario, seed: '1', written: scenario, failure };
  const result = await reproduceFailure(failed, {
    signal: AbortSignal.abort(),
    jobs: 1,
    out: directory,
    inputs: [],
    linesTaken: 0,
  });
  expect(workMeter.bootBytes - before).toBe(ofRun);
  expect(result).toMatchObject({
    isMinimal: false,
    faults: [],
    untestedFaults: ['pause', 'power-failure', 'clock'],
    notes: [expect.stringMatching(/^Shrink further: .*shrunk\.yaml/)],
  });
});

describe('a plug-in with files', () => {
  /** It fails if a node has had two actions or, if `needsOrder`, has received `b` before `a`. */
  const scheduled = (needsOrder: boolean, steps: string) =>
    load(
      {
        'mine.js': `const fs = require('fs');
        module.exports = require('ringsim').protocol({ name: 'mine', messages: { a: {}, b: {} },
          create(host) {
            for (let i = 0; i < 1e6; i++);
            const state = { actions: 0, got: '' };
            if (host.self === 1) for (const kind of 'ab') host.send(2, { kind });
            return { state, inspect: () => state, onMessage: (_, { kind }) => void (state.got += kind) };
          },
          actions: { save: ({ state }) => fs.writeFileSync('/tmp/x', String(++state.actions)) },
          invariants: { fine: (nodes) => [...nodes.values()].every(
            ({ actions, got }) => ${needsOrder ? "got !== 'b'" : 'actions < 2'}) } });`,
      },
      `protocol: mine.js\nduration: 1s\ncluster: { nodes: 2 }\nschedule: { from: 0s, steps: [${steps}] }`,
    );
  const SAVES = '{ act: save, to: n1 }, '.repeat(4);

  test('loses a schedule that its failure does not need', () => {
    const { scenario, needed } = shrunk(scheduled(false, SAVES));
    expect([scenario.schedule, scenario.faults.length]).toEqual([undefined, 2]);
    expect(needed).toBe('Faults needed in the shrunk run: none.');
  });

  test('can be stopped in the explorer, which also obeys the limit', () => {
    const scenario = scheduled(true, `${SAVES.repeat(8)}{ deliver: b, from: n1, to: n2 }`);
    const whole = shrunk(scenario);
    expect([whole.scenario.schedule!.steps.length, whole.isMinimal]).toEqual([1, true]);
    const effortMax = 1_000_000;
    const effort = new Effort(scenario, effortMax);
    const { percents, isMinimal } = shrunk(scenario, effortMax);
    expect(isMinimal).toBe(false);
    expect(percents.length).toBeGreaterThan(4);
    expect(effort.share).toBeLessThan(1.4);
  });
});
