import { mkdirSync, readdirSync, readFileSync, statSync } from 'node:fs';
import fs from 'node:fs/promises';
import { loadRecording } from '../../../src/api/load-recording';
import { RespClient } from '../../../src/server/client/resp-client';
import { CA, NODE_TLS } from '../../support/certificates';
import { tempDirectoryPerTest } from '../../support/cli-program';
import { LOOPBACK, RealNodes } from '../../support/real-nodes';

const MIB = 1024 * 1024;
const PASSWORD = 'the-client-password';
const SECRET = 'the-shared-cluster-secret';
const a = tempDirectoryPerTest();
let nodes: RealNodes;
let problems: string[];

beforeEach(() => {
  nodes = new RealNodes();
  problems = [];
});
afterEach(async () => {
  jest.restoreAllMocks();
  await nodes.end();
});

/** Starts a recorded node, and returns a function that sends it a command. */
async function start(number = 1, maxBytes = 1024 * MIB, directory = a.here.at('rec')) {
  const onStop = (problem: string) => problems.push(problem);
  const record = { directory, maxBytes, onStart: () => undefined, onStop };
  await nodes.start(number, {
    record,
    password: PASSWORD,
    secret: SECRET,
    certificates: NODE_TLS,
  });
  const address = { host: LOOPBACK, port: nodes.ports.at(-1)! };
  return async (...words: string[]) => {
    const client = await RespClient.connect(address, { password: PASSWORD, ca: CA });
    const reply = await client.send(...words);
    client.close();
    return String(reply.bytes);
  };
}

function sizes(): Record<string, number> {
  const names = readdirSync(a.here.at('rec'));
  return Object.fromEntries(names.map((name) => [name, statSync(a.here.at('rec', name)).size]));
}

/** Replaces the writes to recordings. */
function interceptWrites(writev: () => Promise<never>): void {
  const { open } = fs;
  jest.spyOn(fs, 'open').mockImplementation(async (path, ...rest) => {
    const file = await open(path, ...rest);
    return String(path).endsWith('.rec') ? Object.assign(file, { writev }) : file;
  });
}

test('recordings replay, contain no credentials, and are private', async () => {
  const send = await start();
  await start(2);
  await send('SET', 'key', 'some user data');
  expect(await send('INFO')).toContain('recording:1');
  await nodes.stop();
  const run = loadRecording(a.here.at('rec'));
  expect(run.operations).toMatchObject([{ key: 'key', value: 'some user data' }]);
  expect([...run.gaps, ...problems]).toEqual([]);
  const file = a.here.at('rec', 'node1.000001.rec');
  const content = Buffer.concat(
    Object.keys(sizes()).map((name) => readFileSync(a.here.at('rec', name))),
  );
  const keyLine = String(NODE_TLS.key).split('\n')[2]!;
  const credentials = [PASSWORD, SECRET, keyLine, Buffer.from(keyLine, 'base64')];
  expect(content.includes('some user data')).toBe(true);
  expect(credentials.filter((each) => content.includes(each))).toEqual([]);
  expect([file, a.here.at('rec')].map((path) => statSync(path).mode & 0o777)).toEqual([
    0o600, 0o700,
  ]);
});

test('the size limit deletes the oldest boots first, and then stops the recording', async () => {
  mkdirSync(a.here.at('rec'));
  const old = new Uint8Array(400_000);
  for (const name of ['node1.000008.rec', 'node1.000009.rec', 'node1.notes.rec'])
    a.here.write(`rec/${name}`, old);
  const send = await start(1, MIB);
  await send('SET', 'a', 'a'.repeat(300_000));
  await nodes.stop();
  expect(Object.keys(sizes())).toEqual(['node1.000009.rec', 'node1.000010.rec', 'node1.notes.rec']);
  expect(problems).toEqual([]);

  const again = await start(1, MIB);
  expect(await again('SET', 'b', 'b'.repeat(900_000))).toContain('OK');
  expect(await again('INFO')).toContain('recording:0');
  await nodes.stop();
  expect(problems).toEqual(['it reached the size limit (--record-limit)']);
  const { 'node1.notes.rec': _, ...own } = sizes();
  expect(Object.values(own).reduce((sum, size) => sum + size)).toBeLessThan(MIB);
  expect(loadRecording(a.here.at('rec', 'node1.000011.rec')).gaps).toEqual([
    expect.stringContaining('stopped early: it reached the size limit'),
  ]);
});

test.each<[string, () => unknown]>([
  [
    'the disk is full',
    () => {
      interceptWrites(() => Promise.reject(Object.assign(new Error(), { code: 'ENOSPC' })));
    },
  ],
  [
    'the disk has less than 256 MiB free',
    () => jest.spyOn(fs, 'statfs').mockResolvedValue({ bavail: 10, bsize: 4096 } as never),
  ],
  ['EEXIST', () => a.here.write('rec', 'a file')],
])('the node keeps serving if %s', async (problem, prepare) => {
  prepare();
  const send = await start();
  expect(await send('SET', 'k', 'v')).toContain('OK');
  await nodes.stop();
  expect(problems).toEqual([expect.stringContaining(problem)]);
});

test('the node keeps serving, and can stop, if the disk hangs', async () => {
  interceptWrites(() => new Promise(() => undefined));
  const send = await start();
  for (let i = 0; i < 70; i++) expect(await send('SET', 'k', `${i}`.padEnd(1e6))).toContain('OK');
  expect(problems).toEqual(['the disk is too slow']);
});
