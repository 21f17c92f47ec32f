import { test } from 'ringsim/jest';
import { cluster, runScenario } from 'ringsim';

const env = { REDIS_URL: '$REDIS_URL' };

test.seeds(3)('the counter expires if a process crashes during a request', ({ seed }) => {
  const scenario = cluster({
    nodes: 3,
    preset: 'production',
    duration: '5s',
    apps: [
      { run: `${__dirname}/main.ts`, env },
      { run: `${__dirname}/audit.ts`, env, at: '4s', mustFinish: true },
    ],
    faults: [{ at: '0s', interrupt: { with: 'crash', before: 'reply' } }],
  });
  const { expected } = runScenario(scenario, { seed });
  expect(expected.filter(({ result }) => result !== 'pass')).toEqual([]);
});
