import { runCli } from '../support/run-cli';
import { tempDirectoryPerTest } from '../support/cli-program';
import { BEATS } from '../support/custom-protocol';

const a = tempDirectoryPerTest();
const SCENARIO = `
duration: 40s
cluster: { nodes: 4 }
network: { latency: 5ms, loss: 5% }
faults: [{ at: 5s, crash: { nodes: n2, restartAfter: 15s } }, { at: 30s, leave: n3 }]
`;

test('a protocol of release 0.5 has the fingerprint that it had in that release', async () => {
  a.here.write('beats.js', BEATS);
  a.here.write('m.yaml', SCENARIO);
  const { stdout, stderr } = await runCli(a.here, 'run', 'm.yaml', '--protocol', './beats.js');
  expect([stdout, stderr]).toEqual([expect.stringContaining('9ee5cb34814491ba'), '']);
});
