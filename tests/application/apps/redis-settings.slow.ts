import type { ScenarioSpec } from '../../../src';
import { app, IOREDIS, outputOf, runApps } from '../../support/app-runs';

const SCRIPT = app(`${IOREDIS}console.log(await redis.eval('return 7', 1, 'a').catch(String));`);
const TWO_KEYS = app(
  `${IOREDIS}console.log((await redis.multi().incr('a').incr('b').exec()).length);`,
);

function outputWith(program: typeof SCRIPT, settings: Partial<ScenarioSpec> = {}): string[] {
  return outputOf(runApps([program], { duration: '2s', ...settings }));
}

test('scripts run unless the scenario turns them off', () => {
  expect(outputWith(SCRIPT)).toEqual(['7']);
  expect(() => outputWith(SCRIPT, { redis: { scripting: false } })).toThrow(
    'ERR scripting is disabled',
  );
});

test('a transaction on two keys runs only if the scenario allows it', () => {
  expect(() => outputWith(TWO_KEYS)).toThrow(/EXECABORT .* only one key/);
  expect(outputWith(TWO_KEYS, { redis: { multiKeyTransactions: true } })).toEqual(['2']);
});

test('with vector clocks, a script is rejected', () => {
  expect(() => outputWith(SCRIPT, { replication: { clock: 'vector' } })).toThrow(/not atomic/);
});
