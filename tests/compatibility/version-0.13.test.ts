import { join } from 'node:path';
import { runCli } from '../support/run-cli';
import { tempDirectoryPerTest } from '../support/cli-program';

const a = tempDirectoryPerTest();
/** Its scenario sets no clock, stamp, ring setting or message size, and does not set `realistic`. */
const SAVED_RUN = join(__dirname, 'version-0.13', 'saved-run');

test('a saved run of release 0.13 replays with the defaults of that release', async () => {
  const { code, stdout } = await runCli(a.here, 'replay', SAVED_RUN);
  expect([code, stdout]).toEqual([0, expect.stringContaining('6ef1b4ab87a51caa')]);
});
