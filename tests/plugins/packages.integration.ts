/** Unmodified npm packages on simulated sockets. `make test-integration` installs them. */

import { join } from 'node:path';
import { tempDirectoryPerTest } from '../support/cli-program';
import { runCli } from '../support/run-cli';

const a = tempDirectoryPerTest();
const SEARCH = 'search x.yaml --faults --jobs 1 --fail-fast --no-shrink --seeds';

async function run(adapter: string, yaml: string, command: string) {
  const path = join(__dirname, '../runtime/packages/adapters', `${adapter}.js`);
  a.here.write('x.yaml', yaml);
  const { code, stdout, stderr } = await runCli(a.here, ...command.split(' '), '--protocol', path);
  return `exit ${code}: ${stdout}${stderr}`.replace(/\s+/g, ' ');
}

test.each([
  ['3s', /^exit 1.*still lists the dead/],
  ['400ms', /^exit 0/],
])('swim 0.6.0 with a suspectTimeout of %s', async (timeout, expected) => {
  const yaml = `duration: 20s\ncluster: { nodes: 3, membership: { protocol: npm-swim, suspect: ${timeout} } }`;
  expect(await run('swim', yaml, `${SEARCH} 8`)).toMatch(expected);
});

test.each([
  ['loss,delay,partition,pause,restart', /^exit 1.*violated oneLeaderPerTerm/],
  ['loss,delay,partition,pause', /^exit 0/],
])('@markwylde/liferaft 1.4.0 with %s', async (kinds, expected) => {
  const yaml = 'duration: 3s\ncluster: { nodes: 3 }';
  expect(await run('liferaft', yaml, `${SEARCH} 12 --fault-kinds ${kinds}`)).toMatch(expected);
});

test.each([
  [false, /^exit 1.*did not hold at 36\d\d.*leaders: n1 and n2/],
  [true, /^exit 0/],
])('democracy 3.1.3 with a fixed ID: %s', async (fixedId, expected) => {
  const yaml = `duration: 65min
cluster: { nodes: 2, membership: { protocol: democracy, fixedId: ${fixedId} } }
faults: [{ at: 10s, crash: { nodes: n2, restartAfter: 5s } }]`;
  expect(await run('democracy', yaml, 'run x.yaml --seed 2 --no-logs')).toMatch(expected);
});

test.each([
  ['1.0.0-beta.27', false, /^exit 1.*violated sameVersionSameData/],
  ['1.0.0', true, /^exit 0/],
])('sharedb %s over ws', async (_, fixed, expected) => {
  const yaml = `duration: 5s\ncluster: { nodes: 3, membership: { fixed: ${fixed} } }`;
  const kinds = 'loss,delay,partition';
  expect(await run('sharedb', yaml, `${SEARCH} 4 --fault-kinds ${kinds}`)).toMatch(expected);
});

test.each([
  ['1.3.7', false, /^exit 1.*clientsSeeEachOther did not hold/],
  ['1.3.9', true, /^exit 0/],
])('y-websocket %s over ws', async (_, fixed, expected) => {
  const yaml = `duration: 90s\ncluster: { nodes: 3, membership: { fixed: ${fixed} } }`;
  const kinds = 'delay,restart';
  expect(await run('y-websocket', yaml, `${SEARCH} 4 --fault-kinds ${kinds}`)).toMatch(expected);
});
