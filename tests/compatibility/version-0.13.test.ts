import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { timedScenario } from '../../src/scenario/fluent/timed-scenario';
import { runCli } from '../support/run-cli';
import { tempDirectoryPerTest } from '../support/cli-program';

const a = tempDirectoryPerTest();
/** Its scenario sets no clock, stamp, ring setting or message size, and does not set `realistic`. */
const SAVED_RUN = join(__dirname, 'version-0.13', 'saved-run');

test('a saved run of release 0.13 replays with the defaults of that release', async () => {
  const { code, stdout } = await runCli(a.here, 'replay', SAVED_RUN);
  expect([code, stdout]).toEqual([0, expect.stringContaining('6ef1b4ab87a51caa')]);
});

test('a reproducer of release 0.13 passes once its bug is fixed, without `eventually`', async () => {
  cpSync(join(__dirname, 'version-0.13', 'shrunk.yaml'), a.here.at('shrunk/shrunk.yaml'));
  a.here.write(
    'counter.js',
    `export default {
      name: 'counter',
      ownsNode: true,
      messages: {},
      create: (host) => ({ onMessage() {}, inspect: () => ({ boot: host.boot }) }),
      eventually: { started: (nodes) => nodes.values().every(({ boot }) => boot > 0) },
      noticeTicks: () => 100,
      settleTicks: () => 10_000,
    };`,
  );
  expect(await runCli(a.here, 'run', 'shrunk/shrunk.yaml', '--quiet')).toMatchObject({ code: 0 });
});

test('only a file can have the key of those reproducers', () => {
  const build = () => timedScenario({ nodes: 2, addEventually: false }, undefined);
  expect(build).toThrow('addEventually: unknown key');
});
