/** One run has one verdict: in a search, in each command that the search prints, and in a test. */

import 'ringsim/jest';
import { join } from 'node:path';
import { createContext, runInContext } from 'node:vm';
import { loadScenario, searchScenario, simulation } from 'ringsim';
import type { ExpectationResult } from '../../../../src/history/verdict';
import { readViewerAsset } from '../../../../src/outputs/viewer-html';
import type { ViewerOutcome, ViewerRun } from '../../../../src/viewer/worker/protocol';
import { Choices } from '../../../definitions/choices';
import { requireSeen, seedsUpTo } from '../../../definitions/compare';
import { textOf } from '../../../definitions/logs';
import { changingRing } from '../../../definitions/replicas/changing-ring';
import { ROOT, tempDirectoryPerTest } from '../../../support/cli-program';
import { type Bug, STABILIZATION_BUGS } from '../../../support/ring-store';
import { runCli, runCliCommand } from '../../../support/run-cli';
import { scaledTrials } from '../../../support/trials';

type Failure = Record<'check' | 'reason' | 'replay' | 'explain' | 'view' | 'shrink', string>;

const a = tempDirectoryPerTest();

/** A large store also shows tombstones that no client wrote, so that every kind of run samples it. */
const moduleOf = (bug: Bug | undefined, isLarge: boolean, placesKeys: boolean) => `
import { keyValueStore } from 'ringsim';
import { DECLARATIONS, RingNode } from ${JSON.stringify(join(ROOT, 'tests/support/ring-store.ts'))};
const padding = Array.from({ length: ${isLarge ? 260 : 0} }, (_, i) => ['other' + i, undefined]);
class Node extends RingNode {
  stored() {
    return [...padding, ...super.stored()];
  }
}
export default keyValueStore({
  ...DECLARATIONS,
  transparent: true,
  create: (host, options) => new Node(host, options, ${JSON.stringify({ bug, placesKeys })}),
});`;

/** Runs the page's worker on the page's run. */
function outcomeOfPage(html: string): ViewerOutcome {
  const [run] = JSON.parse(/<script id="run"[^>]*>(.*?)<\/script>/.exec(html)![1]!) as ViewerRun[];
  const posted: { outcome?: ViewerOutcome; problem?: string }[] = [];
  const postMessage = (message: object) => posted.push(message);
  const globals = { postMessage, TextEncoder, TextDecoder, structuredClone, performance };
  const worker = createContext(globals);
  runInContext(readViewerAsset('simulator.js'), worker);
  runInContext(`onmessage({ data: { run: ${JSON.stringify(run)} } })`, worker);
  expect(posted.flatMap(({ problem }) => problem ?? [])).toEqual([]);
  return posted.find(({ outcome }) => outcome)!.outcome!;
}

function failuresIn(results: readonly ExpectationResult[]): string[] {
  return results.flatMap(({ result, verdict }) => (result === 'fail' ? verdict.reason : []));
}

/** Runs a file as a test that stops at random ticks, and looks into the nodes there. */
function steppedResults(file: string, seed: string, random: Choices) {
  const sim = simulation(loadScenario(a.here.at(file)), { seed, strict: false });
  const end = sim.scenario.durationTicks;
  for (let tick = 1; tick < end; tick += random.between(1, Math.ceil(end / 10))) {
    const node = sim.runUntil(tick).node('n1');
    if (node.isUp) node.stored();
  }
  return sim.finish().expected;
}

const squeezed = (text: string) => text.replaceAll(/\s+/g, ' ');

const seen = new Set<string>();
beforeEach(() => jest.spyOn(console, 'info').mockImplementation());
afterEach(() => jest.restoreAllMocks());

test.each(seedsUpTo(scaledTrials(24, 4)))('all agree on seed %s', async (seed) => {
  const { here } = a;
  const random = new Choices(seed, 'one verdict');
  const isBroken = (Number(seed) - 1) % 4 < 2;
  const isLarge = Number(seed) % 2 === 0;
  const bug = Number(seed) <= 4 ? 'ignores every change' : random.pick(STABILIZATION_BUGS);
  const hasFaults = Number(seed) > 4 && random.chance(50);
  const ring = changingRing(random, { n: 3, r: 2, w: 2 });
  const file = { ...ring, ...(hasFaults && { faults: [] }), expect: ['stabilizes'] };
  here.write('store.ts', moduleOf(isBroken ? bug : undefined, isLarge, random.chance(30)));
  here.write('s.yaml', textOf({ ...file, store: './store.ts' }));

  const flags = ['--seeds', `${seed}..${seed}`, '--jobs', '1', '--no-shrink', '--json'];
  const search = await runCli(here, 'search', 's.yaml', ...flags);
  const [failure] = (search.json() as { failures: Failure[] }).failures;
  const command = `./Application run s.yaml --seed ${seed}${hasFaults ? ' --faults' : ''}`;
  const replay = await runCliCommand(here, `${failure?.replay ?? command} --json`);
  const { run, expected } = replay.json() as {
    run: { fingerprint: string };
    expected: ExpectationResult[];
  };
  const asTest = () => {
    searchScenario(loadScenario(here.at('s.yaml')), { seeds: [seed], shrink: false });
  };
  if (!hasFaults) expect(steppedResults('s.yaml', seed, random)).toEqual(expected);
  if (!isBroken) expect(failure).toBeUndefined();
  seen.add(`${isLarge ? 'large' : 'small'}: ${failure ? 'fail' : 'pass'}`);
  if (failure === undefined) {
    expect(failuresIn(expected)).toEqual([]);
    if (search.code === 0) asTest();
    else expect(asTest).toThrow(/undecided/);
    return;
  }

  const { check, reason } = failure;
  expect([search.code, replay.code]).toEqual([1, 1]);
  expect(failuresIn(expected)).toContain(reason);
  expect(asTest).toThrow(check);
  const explained = await runCliCommand(here, failure.explain);
  expect(squeezed(explained.stdout)).toContain(`${check}: failed: ${reason}`);

  const viewed = await runCliCommand(here, `${failure.view} --no-open --out page.html`);
  expect(viewed).toMatchObject({ code: 0 });
  const page = outcomeOfPage(here.read('page.html'));
  expect(page).toMatchObject({ fingerprint: run.fingerprint, result: 'fail' });
  expect(page.checks.find(({ name }) => name === check)).toMatchObject({ text: reason });

  expect((await runCliCommand(here, `${failure.shrink} --jobs 1`)).code).toBe(0);
  const reproduced = await runCli(here, 'run', 'shrunk/shrunk.yaml', '--json');
  const shrunk = (reproduced.json() as { expected: ExpectationResult[] }).expected;
  expect(shrunk.find(({ verdict }) => verdict.check === check)).toMatchObject({ result: 'fail' });
});

requireSeen(seen, ['small: pass', 'small: fail', 'large: pass', 'large: fail']);
