import { chownSync, mkdirSync, readFileSync, statSync } from 'node:fs';
import { defaultSettings } from '../../../src/server/config/settings';
import { runCliCommand } from '../../support/run-cli';
import { tempDirectoryPerTest } from '../../support/cli-program';
import { call, until } from '../../support/node-client';
import { LOOPBACK, RealNodes } from '../../support/real-nodes';

const REPORT = './Application salvage --data-dir data/1';
const SALVAGE = `${REPORT} --yes`;
const NOBODY = 65_534;

const a = tempDirectoryPerTest();
let nodes: RealNodes;
beforeEach(() => {
  nodes = new RealNodes();
});
afterEach(() => nodes.end());

const start = () => nodes.start(1, { directory: a.here.at('data/1') });
const port = () => nodes.ports.at(-1)!;
const files = () =>
  Object.fromEntries(
    a.here.list('data/1').map((name) => [name, readFileSync(a.here.at('data/1', name))]),
  );

/** Stores a, b and c, then damages the write of b. Returns the damaged WAL. */
async function damageNode(): Promise<Buffer> {
  await start();
  for (const key of ['a', 'b', 'c']) await call(port(), 'SET', key, `value ${key}`);
  await nodes.stop();
  const log = files()['log']!;
  log[log.indexOf('value b')]! ^= 1;
  a.here.write('data/1/log', log);
  return log;
}

test.each([0, 2])(
  'a damaged node serves again, after %i starts with the damage',
  async (starts) => {
    const log = await damageNode();
    for (let i = 0; i < starts; i++) {
      expect((await start()).healthProblem()).toContain('salvage');
      await nodes.stop();
    }
    const before = files();
    const report = await runCliCommand(a.here, REPORT);
    expect(report.code).toBe(2);
    expect(report.stdout).toMatch(/bytes damaged\nKeys that can be recovered: 2\n.* will be lost/);
    expect(files()).toEqual(before);

    expect(await runCliCommand(a.here, SALVAGE)).toMatchObject({ code: 0, stderr: '' });
    expect(Object.values(files())).toContainEqual(log);
    expect((await start()).healthProblem()).toBeUndefined();
    expect(await call(port(), 'MGET', 'a', 'b', 'c')).toEqual(['value a', null, 'value c']);
    expect(await call(port(), 'SET', 'b', 'new')).toBe('OK');
    await nodes.stop();

    const after = files();
    expect((await runCliCommand(a.here, SALVAGE)).stdout).toContain('Nothing was changed');
    expect(files()).toEqual(after);
  },
);

test('a missing directory, a running node and a node with peers are rejected', async () => {
  const expectRejected = async (reason: string) => {
    const { code, stderr } = await runCliCommand(a.here, SALVAGE);
    expect([code, stderr]).toEqual([2, expect.stringContaining(reason)]);
  };
  await expectRejected('node.json');
  expect(a.here.list()).toEqual([]);
  const first = await start();
  await expectRejected('another process');
  await nodes.start(2);
  await until(() => first.status().members.length === 2);
  await nodes.stop();
  await expectRejected('rebuild');
});

test('a disk error is reported with its file and code', async () => {
  await damageNode();
  mkdirSync(a.here.at('data/1/snapshot.new'));
  const { code, stderr } = await runCliCommand(a.here, SALVAGE);
  expect([code, stderr]).toEqual([2, expect.stringMatching(/snapshot\.new: .* EISDIR/)]);
});

test('a cluster whose replicas are all damaged merges what each of them salvages', async () => {
  const defaults = defaultSettings();
  const settings = { ...defaults, store: { ...defaults.store!, operationTimeoutTicks: 1_000 } };
  const startAll = async () => {
    const join = nodes.ports.length;
    const all = [await nodes.start(1, { directory: a.here.at('data/1'), settings })];
    for (const n of [2, 3]) {
      const first = { host: LOOPBACK, port: nodes.ports[join]! };
      all.push(
        await nodes.start(n, { directory: a.here.at(`data/${n}`), settings, join: [first] }),
      );
    }
    return all;
  };
  const startHealthy = async () => {
    const all = await startAll();
    await until(() =>
      all.every((node) => node.status().ring?.owners.length === 3 && !node.healthProblem()),
    );
    return all;
  };
  const original = await startHealthy();
  for (const n of [1, 2, 3, 4]) await call(port(), 'SET', `k${n}`, `value ${n}`);
  await until(() => original.every((node) => node.status().store!.keys === 4));
  await nodes.stop();
  for (const n of [1, 2, 3]) {
    const log = readFileSync(a.here.at(`data/${n}/log`));
    // A retry or a repair can log a value more than once.
    for (let at; (at = log.indexOf(`value ${n}`)) >= 0;) log[at]! ^= 1;
    a.here.write(`data/${n}/log`, log);
  }
  const damaged = await startAll();
  await until(() => damaged.every((node) => node.healthProblem()?.includes('salvage') === true));
  await nodes.stop();
  for (const n of [1, 2, 3]) {
    const { code, stdout } = await runCliCommand(a.here, SALVAGE.replace('/1', `/${n}`));
    expect([code, stdout]).toEqual([0, expect.stringContaining('can be recovered: 3')]);
  }
  await startHealthy();
  const values = await call(port(), 'MGET', 'k1', 'k2', 'k3', 'k4');
  expect(values).toEqual(['value 1', 'value 2', 'value 3', 'value 4']);
});

test.each([SALVAGE, './Application fork --data-dir data/1 --cluster-name drill --yes'])(
  'the files keep their owner after %s',
  async (command) => {
    await damageNode();
    const paths = () => a.here.list('data/1').map((name) => a.here.at('data/1', name));
    // Only root can work on another user's files.
    const owner = process.getuid!() || NOBODY;
    for (const path of paths()) chownSync(path, owner, -1);
    expect((await runCliCommand(a.here, command)).code).toBe(0);
    expect(new Set(paths().map((path) => statSync(path).uid))).toEqual(new Set([owner]));
  },
);
