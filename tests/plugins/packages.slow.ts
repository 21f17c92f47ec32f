/** Unmodified npm packages on simulated sockets. `make test-integration` installs them. */

import { join } from 'node:path';
import { tempDirectoryPerTest } from '../support/cli-program';
import { runCli } from '../support/run-cli';
import { scaledTrials, sweep } from '../support/trials';

const a = tempDirectoryPerTest();
const SEARCH = 'search x.yaml --faults --jobs 1 --fail-fast --no-shrink --seeds';

async function run(adapter: string, yaml: string, command: string) {
  const path = join(__dirname, '../runtime/packages/adapters', `${adapter}.js`);
  a.here.write('x.yaml', yaml);
  const { code, stdout, stderr } = await runCli(a.here, ...command.split(' '), '--protocol', path);
  return `exit ${code}: ${stdout}${stderr}`.replace(/\s+/g, ' ');
}

const swim = (timeout: string) => () => {
  const yaml = `duration: 20s\ncluster: { nodes: 3, membership: { protocol: npm-swim, suspect: ${timeout} } }`;
  return run('swim', yaml, `${SEARCH} 8`);
};

const liferaft = (kinds: string, seeds: number) => () =>
  run(
    'liferaft',
    'duration: 3s\ncluster: { nodes: 3 }',
    `${SEARCH} ${seeds} --fault-kinds ${kinds}`,
  );

const democracy = (fixedId: boolean) => () => {
  const yaml = `duration: 65min
cluster: { nodes: 2, membership: { protocol: democracy, fixedId: ${fixedId} } }
faults: [{ at: 10s, crash: { nodes: n2, restartAfter: 5s } }]`;
  return run('democracy', yaml, 'run x.yaml --seed 2 --no-logs');
};

const sharedb = (fixed: boolean) => () => {
  const yaml = `duration: 5s\ncluster: { nodes: 3, membership: { fixed: ${fixed} } }`;
  return run('sharedb', yaml, `${SEARCH} 4 --fault-kinds loss,delay,partition`);
};

const yWebsocket = (fixed: boolean) => () => {
  const yaml = `duration: 90s\ncluster: { nodes: 3, membership: { fixed: ${fixed} } }`;
  return run('y-websocket', yaml, `${SEARCH} 4 --fault-kinds delay,restart`);
};

test.each(
  sweep<[string, () => Promise<string>, RegExp]>(
    [
      ['swim 0.6.0 with a suspectTimeout of 3s', swim('3s'), /^exit 1.*still lists the dead/],
      ['swim 0.6.0 with a suspectTimeout of 400ms', swim('400ms'), /^exit 0/],
      [
        '@markwylde/liferaft 1.4.0 with restarts',
        liferaft('loss,delay,partition,pause,restart', 12),
        /^exit 1.*violated oneLeaderPerTerm/,
      ],
      [
        '@markwylde/liferaft 1.4.0 without restarts',
        liferaft('loss,delay,partition,pause', scaledTrials(12)),
        /^exit 0/,
      ],
      [
        'democracy 3.1.3 with random IDs',
        democracy(false),
        /^exit 1.*did not hold at 36\d\d.*leaders: n1 and n2/,
      ],
      ['democracy 3.1.3 with a fixed ID', democracy(true), /^exit 0/],
      ['sharedb 1.0.0-beta.27 over ws', sharedb(false), /^exit 1.*violated sameVersionSameData/],
    ],
    [
      ['sharedb 1.0.0 over ws', sharedb(true), /^exit 0/],
      ['y-websocket 1.3.7 over ws', yWebsocket(false), /^exit 1.*clientsSeeEachOther did not hold/],
      ['y-websocket 1.3.9 over ws', yWebsocket(true), /^exit 0/],
    ],
  ),
)('%s', async (_, output, expected) => {
  expect(await output()).toMatch(expected);
});
