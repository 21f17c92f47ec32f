import '../../src/jest';
import { cluster, runScenario, type Scenario, simulation } from '../../src/index';
import { folderPerTest } from '../support/cli-program';
import { messageOf } from '../support/observations';

const VARIABLE = 'RINGSIM_EXPLAIN';
const a = folderPerTest();

afterEach(() => {
  // eslint-disable-next-line @typescript-eslint/no-dynamic-delete -- of an environment variable
  delete process.env[VARIABLE];
});

/** What a failure ends with where explanations are asked for, its lines as one. */
function explanationOf(assert: () => void, asked = 'yes'): string {
  process.env[VARIABLE] = asked;
  const [, explanation = ''] = messageOf(assert).split(/\nRun: .*?\n\n/s);
  return explanation.replace(/\n +(?=\S)/g, ' ');
}

/** The last lines of a failure. */
function lastLines(assert: () => void, count: number): string[] {
  try {
    assert();
  } catch (error) {
    return (error as Error).message.split('\n').slice(-count);
  }
  throw new Error('the assertion passed');
}

const STORE = cluster({ nodes: 5, store: true, durationTicks: 200 });
const APART: Scenario = {
  ...STORE,
  faults: [{ id: 'p', at: 50, partition: [{ nodes: [1, 2] }, { nodes: [3, 4, 5] }], for: 40 }],
};

test('the last lines are the commands that explain it and show it', () => {
  const lines = lastLines(() => {
    expect(runScenario(APART)).noFalseRemovals();
  }, 2);
  const test = '^the last lines are the commands that explain it and show it$';
  expect(lines).toEqual([
    `To see why: RINGSIM_EXPLAIN=yes npx jest tests/jest/explanation.test.ts -t '${test}'`,
    'To see it in a browser: the same with RINGSIM_EXPLAIN=run.html',
  ]);
});

test('a file that is to be a page gets the run as far as it came', () => {
  const { here } = a;
  const sim = simulation(STORE).runUntil(50);
  const file = here.at('run.html');
  const said = explanationOf(() => {
    expect(sim).toHaveFalseRemovals();
  }, file);
  expect(said).toBe(`${file} shows the run: open it in a browser.`);
  expect(here.read('run.html')).toContain('"durationTicks":50,');
});

test('where nothing can be explained the run can still be shown', () => {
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
    const [before, last] = lastLines(fail, 2);
    expect(before).toBe('');
    expect(last).toMatch(/^To see it in a browser: RINGSIM_EXPLAIN=run.html npx jest /);
  }
});

test('each matcher is explained by the event or the check that it is about', () => {
  const run = runScenario(APART);
  const crashed = runScenario({ ...STORE, faults: [{ id: 'c', at: 50, crash: { nodes: [4] } }] });
  expect(
    explanationOf(() => {
      expect(run).not.toHaveFalseRemovals();
    }),
  ).toMatch(/^n2 removed n4 at tick 70 \(event \d+\), because .* cut off \(step "p"\)/s);
  expect(
    explanationOf(() => {
      expect(crashed).not.toHaveRemoved('n4');
    }),
  ).toMatch(/^n\d removed n4 at tick/);
  expect(
    explanationOf(() => {
      expect(crashed).toHaveRemoved('n4', { within: 3 });
    }),
  ).toMatch(/^n\d removed n4 at tick/);
});

test('a node that never joined, by any of its names', () => {
  const network = { loss: { probability: 1, firstTick: 0, lastTick: 9 } };
  const run = runScenario(cluster({ nodes: 3, durationTicks: 9, network }));
  for (const name of ['n2', '2:0']) {
    const explanation = explanationOf(() => {
      expect(run).toHaveJoined(name);
    });
    expect(explanation).toMatch(
      /^n1 started .* does not have n2 in its view .* nothing .* arrived/,
    );
  }
});

test('a run that is steered and under way is explained as far as it came', () => {
  const sim = simulation(STORE).runUntil(50);
  const created = sim.node('n1').create('k', 'v');
  sim.runUntil(60).crash('n4');
  sim.runUntil(70);
  expect(
    explanationOf(() => {
      expect(sim).toHaveRemoved('n4');
    }),
  ).toMatch(/^n4 crashed at tick 60 .*step "step 2"/s);
  const fails = () => {
    expect(sim).toHaveOutcome(created, 'fail');
  };
  expect(explanationOf(fails)).toMatch(/^n1 ended create "k" \(request 1\): ok at tick 52/);
  const { id } = sim.events.where({ kind: 'crashed' })[0]!;
  expect(explanationOf(fails, String(id))).toMatch(/^n4 crashed at tick 60/);
  expect(explanationOf(fails, '99999999')).toMatch(/^There is no event 99999999: it has \d+\.$/);
});

test('steps that did nothing are named, those yet to come only once the run is over', () => {
  const nobody = { id: 'late', at: 90, crash: { nodes: [] } };
  const sim = simulation({ ...STORE, faults: [{ ...nobody, id: 'early', at: 20 }, nobody] });
  const message = () =>
    messageOf(() => {
      expect(sim).toHaveFalseRemovals();
    });
  sim.runUntil(50);
  expect(message()).toMatch(/^steps that did nothing: early \(no node to act on\)$/m);
  const run = sim.finish();
  expect(run.idleSteps).toEqual([
    { id: 'early', why: 'no node to act on' },
    { id: 'late', why: 'no node to act on' },
  ]);
  expect(message()).toMatch(/^steps that did nothing: early \(.*\); late \(no node to act on\)$/m);
});
