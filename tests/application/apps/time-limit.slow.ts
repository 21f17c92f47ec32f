import { limitHandlerTime } from '../../../src/watchdog/handler-time-limit';
import { app, install, runApps } from '../../support/app-runs';

test('the library stops a runaway regular expression, and restores the built-in objects', () => {
  limitHandlerTime(1000);
  const program = app(`JSON.a = 1;\nrequire('slow')('a'.repeat(60) + 'b');`, { at: '0s' });
  install(program, 'slow', 'module.exports = (text) => /^(a+)+$/.test(text);');
  expect(() => runApps([program])).toThrow(
    /app.mjs:2: the program timed out.* was slow\.(?!.*`replace`)/,
  );
  expect(JSON).not.toHaveProperty('a');
  expect(() => Date.now()).not.toThrow();
});

test('the timers of one tick do not add up', () => {
  limitHandlerTime(1000);
  const source = `import { pbkdf2Sync } from 'node:crypto';
    for (let i = 0; i < 70; i++) setTimeout(() => pbkdf2Sync('a', 'b', 5000, 32, 'sha256'), 10);`;
  const program = app(source, { at: '0s' });
  expect(() => runApps([program])).not.toThrow();
});
