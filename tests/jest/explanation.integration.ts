import '../../src/jest';
import { runScenario, type Scenario, simulation } from '../../src/index';
import { tempDirectoryPerTest } from '../support/cli-program';
import { messageOf } from './support/observations';
import { clusterInTicks } from '../support/cluster-in-ticks';

const VARIABLE = 'RINGSIM_EXPLAIN';
const a = tempDirectoryPerTest();

afterEach(() => {
  jest.restoreAllMocks();
  // eslint-disable-next-line @typescript-eslint/no-dynamic-delete -- of an environment variable
  delete process.env[VARIABLE];
});

/** Returns what follows the cause in a failure message, with wrapped lines joined. */
function explanationOf(assert: () => void, asked = 'yes'): string {
  process.env[VARIABLE] = asked;
  const [, explanation = ''] = messageOf(assert).split(/\nRun: .*?\n\n/s);
  return explanation.replace(/^Cause[^]*?\n\n/, '').replace(/\n +(?=\S)/g, ' ');
}

/** Returns the last lines of a failure message. */
function lastLines(assert: () => void, count: number): string[] {
  try {
    assert();
  } catch (error) {
    return (error as Error).message.split('\n').slice(-count);
  }
  throw new Error('the assertion passed');
}

const STORE = clusterInTicks({ nodes: 5, store: true, durationTicks: 200 });
const APART: Scenario = {
  ...STORE,
  faults: [{ id: 'p', at: 50, partition: [{ nodes: [1, 2] }, { nodes: [3, 4, 5] }], for: 40 }],
};

test('a failure ends with commands to explain and view the run', () => {
  const lines = lastLines(() => {
    expect(runScenario(APART)).noFalseRemovals();
  }, 3);
  const test = '^a failure ends with commands to explain and view the run$';
  expect(lines).toEqual([
    'Explain: RINGSIM_EXPLAIN=yes npx jest tests/jest/explanation.integration.ts \\',
    `  -t '${test}'`,
    'View: run the same command with RINGSIM_EXPLAIN=run.html',
  ]);
});

test('the message of a failed check gives its cause, unless a variable skips the reruns', () => {
  const nap = { id: 'nap', at: 20, pause: { nodes: [2] }, for: 2 };
  const run = runScenario({ ...APART, faults: [nap, ...APART.faults] });
  const message = () =>
    messageOf(() => {
      expect(run).noFalseRemovals();
    });
  expect(message()).toMatch(
    /\n\nCause, confirmed .*\n {2}step "p" [^]*\n {2}Not needed: step "nap"/,
  );
  jest.replaceProperty(process, 'env', { ...process.env, RINGSIM_RERUNS: 'no' });
  expect(message()).not.toContain('Cause');
});

test('an .html value writes the viewer for the run so far', () => {
  const { here } = a;
  const sim = simulation(STORE).runUntil(50);
  const file = here.at('run.html');
  const said = explanationOf(() => {
    expect(sim).toHaveFalseRemovals();
  }, file);
  expect(said).toBe(`Wrote ${file}. Open it in a browser to view the run.`);
  expect(here.read('run.html')).toContain('"durationTicks":50,');
  expect(here.read('run.html')).toContain(`"before":{"fingerprint":"${sim.record().fingerprint}"`);
});

test('the page has the check of the failed matcher, so that it can give the cause', () => {
  const file = a.here.at('run.html');
  explanationOf(() => {
    expect(runScenario(APART)).noFalseRemovals();
  }, file);
  expect(a.here.read('run.html')).toContain('"expect":[{"check":"noFalseRemovals"');
});

test('a failure with nothing to explain still offers the viewer', () => {
  const run = runScenario(STORE);
  const failures = [
    () => {
      expect(run).toHaveFalseRemovals();
    },
    () => {
      expect(run).not.viewsAgree();
    },
    () => {
      expect(run).readsWereWritten();
    },
    () => {
      expect(run).toHaveEventsInOrder([{ kind: 'crashed' }]);
    },
  ];
  for (const fail of failures) {
    const [before, last] = lastLines(fail, 3);
    expect(before).toBe('');
    expect(last).toMatch(/^View: RINGSIM_EXPLAIN=run.html npx jest /);
  }
});

test('each matcher explains the relevant event or check', () => {
  const run = runScenario(APART);
  const crashed = runScenario({ ...STORE, faults: [{ id: 'c', at: 50, crash: { nodes: [4] } }] });
  expect(
    explanationOf(() => {
      expect(run).not.toHaveFalseRemovals();
    }),
  ).toMatch(
    /^At tick 70 \(event \d+\), n2 removed n4\. n2 had seen no new heartbeat .*link cut by step "p"/s,
  );
  expect(
    explanationOf(() => {
      expect(crashed).not.toHaveRemoved('n4');
    }),
  ).toMatch(/^At tick \d+ \(event \d+\), n\d removed n4\./);
  expect(
    explanationOf(() => {
      expect(crashed).toHaveRemoved('n4', { within: 3 });
    }),
  ).toMatch(/^At tick \d+ \(event \d+\), n\d removed n4\./);
});

test('explains a node that never joined, in any name format', () => {
  const network = { loss: { probability: 1, firstTick: 0, lastTick: 9 } };
  const run = runScenario(clusterInTicks({ nodes: 3, durationTicks: 9, network }));
  for (const name of ['n2', '2:0']) {
    const explanation = explanationOf(() => {
      expect(run).toHaveJoined(name);
    });
    expect(explanation).toMatch(
      /^At tick 0 .* n1 started\. .* n2 was missing from n1's view\. n1 received no messages from n2\./,
    );
  }
});

test('explains an unfinished simulation up to the current tick', () => {
  const sim = simulation(STORE).runUntil(50);
  const created = sim.node('n1').create('k', 'v');
  sim.runUntil(60).crash('n4');
  sim.runUntil(70);
  expect(
    explanationOf(() => {
      expect(sim).toHaveRemoved('n4');
    }),
  ).toMatch(/^At tick 60 \(event \d+, step "step 2"\), n4 crashed\./);
  const fails = () => {
    expect(sim).toHaveOutcome(created, 'fail');
  };
  expect(explanationOf(fails)).toMatch(
    /^At tick 52 .* n1's create of "k" \(request 1\) succeeded\./,
  );
  const { id } = sim.events.where({ kind: 'crashed' })[0]!;
  expect(explanationOf(fails, String(id))).toMatch(/^At tick 60 .* n4 crashed\./);
  expect(explanationOf(fails, '99999999')).toMatch(
    /^There is no event 99999999; the run has \d+ events\.$/,
  );
});

test('lists steps that had no effect, excluding future steps while the run is unfinished', () => {
  const nobody = { id: 'late', at: 90, crash: { nodes: [] } };
  const sim = simulation({ ...STORE, faults: [{ ...nobody, id: 'early', at: 20 }, nobody] });
  const message = () =>
    messageOf(() => {
      expect(sim).toHaveFalseRemovals();
    });
  sim.runUntil(50);
  expect(message()).toMatch(/^steps that had no effect: early \(no node to act on\)$/m);
  const run = sim.finish();
  expect(run.idleSteps).toEqual([
    { id: 'early', why: 'no node to act on' },
    { id: 'late', why: 'no node to act on' },
  ]);
  expect(message()).toMatch(
    /^steps that had no effect: early \(.*\); late \(no node to act on\)$/m,
  );
});
