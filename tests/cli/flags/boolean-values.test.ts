import { QUICK, tempDirectoryPerTest } from '../../support/cli-program';
import { runCli } from '../../support/run-cli';

const a = tempDirectoryPerTest();

test.each([
  ['1', true],
  ['Yes', true],
  ['0', false],
  ['false', false],
])('the value %s of a switch means %s', async (value, isOn) => {
  const { code, stdout } = await runCli(a.here, a.here.write('a.conf', QUICK), `--json=${value}`);
  expect([code, stdout.startsWith('{')]).toEqual([0, isOn]);
});
