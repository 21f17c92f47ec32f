import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { createApplication } from '../../src/application/create-application';
import { withRunLimits } from '../../src/application/run-limits';
import { loadScenario, runScenario, searchScenario, simulation } from '../../src/index';
import { HANDLER_MS } from '../../src/search/shrink/trials';
import { runSeedSync } from '../support/run-seed';
import { withLeakGuard } from '../../src/simulation/leak-guard';
import { timeLimit, type withTimeLimit } from '../../src/simulation/time-limit';
import { APPLICATION, ENVIRONMENT, tempDirectoryPerTest } from '../support/cli-program';
import { shrinkSync } from '../support/shrink-helpers';
import { clusterInTicks } from '../support/cluster-in-ticks';

const a = tempDirectoryPerTest();
const LOOP = 'for (;;);';
const NO_DELAY = 'host.setTimer(0, onTimer);';

/** Returns a scenario that fails `viewsAgree`. At 1 s, n1 runs `onTimer`, and knows its `peers`. */
function scenarioWith(onTimer: string) {
  a.here.write(
    'mine.js',
    `module.exports = require('ringsim').membershipProtocol({
      name: 'mine', messages: { hello: { fields: {} } }, noticeTicks: () => 500,
      create(host) {
        let peers = 0;
        const onTimer = () => { ${onTimer} };
        if (host.self === 1) host.setTimer(1000, onTimer);
        else host.send(1, { kind: 'hello' });
        return { onMessage() { peers++; }, inspect: () => peers };
      },
    });`,
  );
  const yaml = 'protocol: ./mine.js\nduration: 30s\ncluster: { nodes: 4 }\nexpect: [viewsAgree]';
  return loadScenario(a.here.at(a.here.write('mine.yaml', yaml)));
}

afterEach(() => jest.restoreAllMocks());

test('the library stops a handler that hangs, names it, and does not shrink it', () => {
  const scenario = scenarioWith(LOOP);
  const run = withRunLimits(300, Infinity, () => runSeedSync({ scenario, seed: '1' }, 'none'));
  const failure = run.result.failure!;
  expect(failure.reason).toMatch(/timed out after 0.3 s, in event \d+: n1 ran its timer protocol/);
  expect(shrinkSync(scenario, '1', failure)).toBeUndefined();
  expect(() => Date.now()).not.toThrow();
});

test('the limit applies to each handler, and not to their sum', () => {
  const slow = `require('node:crypto').pbkdf2Sync('a', 'b', 50_000, 32, 'sha256');`;
  const scenario = scenarioWith(`${slow} if (peers++ < 100) ${NO_DELAY}`);
  expect(() => withRunLimits(300, Infinity, () => runScenario(scenario))).not.toThrow();
});

test('a search stops an assertion that hangs, even during a replay', () => {
  const assertion = () =>
    withLeakGuard(() => {
      for (;;);
    });
  const search = () => {
    searchScenario(clusterInTicks({ nodes: 1 }), { seeds: 1, faults: false }, assertion);
  };
  expect(() => {
    withRunLimits(100, Infinity, search);
  }).toThrow(/timed out after 0.2 s, in the assertion/);
  expect(() => Date.now()).not.toThrow();
});

test('a run may have more events in one tick than a shrink candidate may have', () => {
  const run = runScenario(scenarioWith(`if (peers++ < 200_000) ${NO_DELAY}`));
  expect(run.record().counts.events).toBeGreaterThan(200_000);
});

test('a timer without a delay causes one warning and then an error, which name it', () => {
  const warn = jest.spyOn(console, 'warn').mockImplementation();
  const application = createApplication(scenarioWith(NO_DELAY), '1', [], { hasFingerprint: false });
  application.advance(1000);
  expect(warn).not.toHaveBeenCalled();
  // Running this many events would take ten seconds.
  Object.assign(application.kernel, { eventsAtTickStart: -49_990_000 });
  expect(() => application.advance()).toThrow(/50000000 events in one tick.*its timer protocol/);
  expect(warn.mock.calls).toEqual([[expect.stringContaining('n1 ran its timer protocol')]]);
});

test('the limit on pending events names the timer', () => {
  const application = createApplication(scenarioWith(NO_DELAY.repeat(2)), '1');
  application.advanceTo(1000);
  // Filling the queue would take gigabytes.
  const full = { allocated: 2 ** 26, capacity: 2 ** 26 };
  Object.assign(Reflect.get(application.kernel, 'scheduler') as object, full);
  expect(() => application.advance()).toThrow(/events pending, in .*its timer protocol/);
});

test.each([LOOP, NO_DELAY, 'host.setTimer(1, onTimer); host.setTimer(1, onTimer);'])(
  'the shrinker rejects a candidate that runs %s',
  (hang) => {
    if (hang === LOOP) jest.replaceProperty(HANDLER_MS, 'plugins', 300);
    const scenario = scenarioWith(`if (peers === 1) { ${hang} }`);
    const { failure } = runSeedSync({ scenario, seed: '1' }, 'none').result;
    const shrunk = shrinkSync(scenario, '1', failure!)!;
    expect([shrunk.scenario.cluster.nodes, shrunk.timeouts! > 0]).toEqual([3, hang === LOOP]);
  },
);

test('a signal stops a shrink whose candidate hangs, and the failure is printed', async () => {
  scenarioWith(`if (peers === 1) { require('node:fs').writeSync(1, 'stuck'); ${LOOP} }`);
  const args = [APPLICATION, 'search', 'mine.yaml', '--no-faults', '--seeds', '1'];
  const child = spawn(process.execPath, args, { cwd: a.here.path, env: ENVIRONMENT });
  let output = '';
  child.stdout.on('data', (text: Buffer) => {
    output += text.toString();
    if (output.includes('stuck') && !child.killed) child.kill('SIGINT');
  });
  expect(await once(child, 'close')).toEqual([130, null]);
  expect(output).toContain('A time limit cut shrinking short: 1 smaller scenario did not finish.');
  expect(output.match(/stuck/g)).toHaveLength(1);
  expect(output).toMatch(/^viewsAgree, in 1 of 1 runs.*^1 of 1 runs failed/ms);
});

test('stepping starts the time limit only in the ticks that have events', () => {
  const sim = simulation(scenarioWith('')).runUntil(900);
  const enforce = jest.spyOn(timeLimit as { enforce: typeof withTimeLimit }, 'enforce');
  while (sim.now < 1100) sim.runUntil(sim.now + 1);
  expect(enforce).toHaveBeenCalledTimes(1);
});

function searchWithJson(...nodeFlags: string[]) {
  const args = [
    ...nodeFlags,
    APPLICATION,
    'search',
    'mine.yaml',
    '--no-faults',
    '--seeds',
    '1',
    '--json',
  ];
  return spawnSync(process.execPath, args, {
    cwd: a.here.path,
    env: ENVIRONMENT,
    encoding: 'utf8',
  });
}

test('timers that fill the heap end a search with an error that names them', () => {
  scenarioWith(`(host.held ??= []).push(Array(100).fill(0)); ${NO_DELAY.repeat(2)}`);
  const { stdout, stderr } = searchWithJson('--max-old-space-size=128');
  expect(stdout + stderr).toMatch(/heap is almost full.*its timer protocol/);
});

test('console output does not corrupt JSON', () => {
  scenarioWith(`console.log('hello');`);
  expect(() => JSON.parse(searchWithJson().stdout) as unknown).not.toThrow();
  const { stdout, stderr } = a.here.run('run', 'mine.yaml', '--json', '--no-logs');
  expect(() => JSON.parse(stdout) as unknown).not.toThrow();
  expect(stderr).toContain('[n1, tick 1000] hello');
});
