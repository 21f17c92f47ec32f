/** How each command and the library's search end when a plug-in's handler never returns. */

import { withRunLimits } from '../../src/application/run-limits';
import { loadScenario, searchScenario } from '../../src/index';
import { LIMITS_MS } from '../../src/watchdog/handler-time-limit';
import { HANDLER_MS } from '../../src/search/shrink/trials';
import { tempDirectoryPerTest } from '../support/cli-program';
import { runCli } from '../support/run-cli';
import { ENDLESS_LOOP, writeProtocol } from './lonely-protocol';

const a = tempDirectoryPerTest();

/** The real limits would cost 2 to 5 s of CPU time for each hang. */
const LIMIT_MS = 200;
const HANG = /timed out after 0\.2 s, in event \d+: n1 ran its timer protocol/;

const run = (command: string) => runCli(a.here, ...command.split(' '));

beforeAll(() => {
  jest.replaceProperty(LIMITS_MS, 'command', LIMIT_MS);
  jest.replaceProperty(HANDLER_MS, 'plugins', LIMIT_MS);
});
beforeEach(() => {
  writeProtocol(a.here, ENDLESS_LOOP);
});

test.each([
  'run x.yaml',
  'run x.yaml --seeds 3',
  'explain x.yaml --check viewsAgree',
  'shrink x.yaml',
  'compare x.yaml --vary cluster.nodes=4,5 --seeds 2',
])('%s reports the handler as an error', async (command) => {
  const { code, stderr } = await run(command);
  expect([code, stderr]).toEqual([2, expect.stringMatching(HANG)]);
});

test('explain without a question explains the event that hangs', async () => {
  const { code, stdout, lastLine } = await run('explain x.yaml');
  expect(stdout).toMatch(/^The run crashed: p\.js: timed out after 0\.2 s/m);
  expect([code, lastLine]).toEqual([0, expect.stringMatching(/^Explained event \d+\. Rerun: /)]);
});

test('conformance fails the case, and still runs its other seeds', async () => {
  const { code, lines } = await run('conformance --protocol p.js --case join --seeds 2');
  expect(lines[1]).toMatch(/^failed +join: .*\(2 of 2 runs\)\. contract: p\.js: timed out/);
  expect(code).toBe(1);
});

test('view ends the run just before the hang', async () => {
  const { code, stdout } = await run('view x.yaml --out x.html');
  expect(stdout).toContain('The run hangs at tick 1000, so the viewer ends just before it.');
  expect([code, a.here.list()]).toEqual([0, ['p.js', 'x.html', 'x.yaml']]);
});

test('search stops after the first seed, and does not shrink it', async () => {
  const { code, stdout } = await run('search x.yaml --no-faults --seeds 3');
  expect(stdout).toMatch(HANG);
  expect(stdout).toContain('Stopped after an infinite loop, with 2 seeds left.');
  expect(stdout).not.toMatch(/shr[iu]nk/i);
  expect([code, a.here.list()]).toEqual([1, ['p.js', 'x.yaml']]);
});

test('so does searchScenario', () => {
  const scenario = loadScenario(a.here.at('x.yaml'));
  const search = () => {
    withRunLimits(LIMIT_MS, Infinity, () => {
      searchScenario(scenario, { seeds: 3, faults: false });
    });
  };
  expect(search).toThrow(/^x, seed 1: crash: failed: .*timed out after 0\.2 s(?![^]*shrunk)/);
});

test('shrink rejects a candidate that hangs, and says so', async () => {
  writeProtocol(a.here, `if (peers === 1) ${ENDLESS_LOOP}`);
  const { code, stdout } = await run('shrink x.yaml');
  expect(stdout).toMatch(/A time limit cut shrinking short[^]*\nDone: reduced [^]* 3\s+nodes\./);
  expect(code).toBe(0);
});
