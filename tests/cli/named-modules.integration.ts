/** What commands do with the modules that a scenario file names. */

import { runCli } from '../support/run-cli';
import { tempDirectoryPerTest } from '../support/cli-program';
import { BEATS } from '../support/custom-protocol';
import { QUORUM } from '../support/examples';

const a = tempDirectoryPerTest();

describe.each([
  { kind: 'protocol', source: BEATS, policy: 'operator' },
  { kind: 'store', source: QUORUM, policy: 'auto' },
])('a named $kind', ({ kind, source, policy }) => {
  const scenario = (cluster: string) =>
    `duration: 3s\nseed: 5\ncluster: { nodes: 5..30, later: [n4], replication: { n: 2 }, ${cluster} }`;

  test.each(['ring', 'locate k --scenario'])('is not executed by %s', async (command) => {
    const run = () => runCli(a.here, ...command.split(' '), 'x.yaml');
    a.here.write('x.yaml', scenario(`ring: { hash: murmur3, policy: ${policy} }`));
    const { stdout } = await run();
    a.here.write('mine.js', 'throw new Error("executed");');
    a.here.write(
      'x.yaml',
      `${kind}: mine.js\n${scenario('ring: { hash: murmur3 }, membership: own')}`,
    );
    expect(await run()).toMatchObject({ code: 0, stdout, stderr: '' });
  });

  test('is asked for by every command that reads a saved run', async () => {
    a.here.write('mine.ts', source);
    a.here.write('x.yaml', `${kind}: mine.ts\n${scenario('')}`);
    await runCli(a.here, 'run', 'x.yaml', '--save', 's');
    for (const command of ['replay', 'explain --event 1', 'shrink', 'view --no-open', 'diff s']) {
      const { code, stderr } = await runCli(a.here, ...command.split(' '), 's');
      expect([code, stderr]).toEqual([2, expect.stringContaining(`its module to --${kind}`)]);
    }
    expect((await runCli(a.here, 'replay', 's', `--${kind}`, 'mine.ts')).code).toBe(0);
  });
});
