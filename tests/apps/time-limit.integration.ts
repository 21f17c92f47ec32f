import { limitAppTime } from '../../src/io/app-time-limit';
import { app, runApps } from '../support/app-runs';

test('the library stops a runaway regular expression, and restores the built-in objects', () => {
  limitAppTime(8000);
  const program = app(`JSON.a = 1;\n/^(a+)+$/.test('a'.repeat(60) + 'b');`, { at: '0s' });
  expect(() => runApps([program])).toThrow(/app.mjs:2: the program timed out/);
  expect(JSON).not.toHaveProperty('a');
  expect(() => Date.now()).not.toThrow();
});
