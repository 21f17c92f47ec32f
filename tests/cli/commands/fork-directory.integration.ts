import { readIdentity } from '../../../src/server/host/identity-file';
import { runCliCommand } from '../../support/run-cli';
import { tempDirectoryPerTest } from '../../support/cli-program';
import { call } from '../../support/node-client';
import { RealNodes } from '../../support/real-nodes';

const FORK = './Application fork --data-dir data --cluster-name drill';

const a = tempDirectoryPerTest();
let nodes: RealNodes;

const start = () => nodes.start(1, { directory: a.here.at('data') });
const fork = (suffix: string) => runCliCommand(a.here, FORK + suffix);

beforeEach(async () => {
  nodes = new RealNodes();
  await start();
});

afterEach(() => nodes.end());

test('fork needs confirmation and a new valid name, and keeps the data and the original identity', async () => {
  await call(nodes.ports[0]!, 'SET', 'key', 'value');
  await nodes.stop();
  const files = a.here.list('data');
  const original = a.here.read('data/node.json');
  const { cluster } = readIdentity(a.here.at('data'))!;
  const { code, stdout } = await fork('');
  expect([code, stdout]).toEqual([2, expect.stringContaining('will not contain writes')]);
  expect((await fork('/x --yes')).stderr).toMatch(/^--cluster-name/);
  expect(a.here.list('data')).toEqual(files);

  expect(await fork(' --yes')).toMatchObject({ code: 0, stderr: '' });
  expect(readIdentity(a.here.at('data'))!.cluster).not.toBe(cluster);
  expect((await fork(' --yes')).stderr).toContain('already belongs');
  expect(await fork('2 --yes')).toMatchObject({ code: 0, stderr: '' });
  expect(a.here.read('data/node.json.before-fork-1')).toBe(original);
  await start();
  expect(await call(nodes.ports[1]!, 'GET', 'key')).toBe('value');
});

test('the directory of a running node is rejected', async () => {
  const { code, stderr } = await fork(' --yes');
  expect([code, stderr]).toEqual([2, expect.stringContaining('another process')]);
});
