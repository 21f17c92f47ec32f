import { readFileSync, writeFileSync } from 'node:fs';
import { loadRecording } from '../../src/api/load-recording';
import { ClockGuard } from '../../src/hash-table/clock/clock-guard';
import type { Host } from '../../src/host/host';
import { Node } from '../../src/node/node';
import { MAGIC } from '../../src/recording/format/blocks';
import { tempDirectoryPerTest } from '../support/cli-program';
import { patchMethod } from '../support/patch-method';
import { RecordedCluster } from '../support/recorded-cluster';
import { runCli } from '../support/run-cli';
import { Dispatcher } from '../../src/hash-table/requests/dispatcher';
import { putCommand } from '../../src/hash-table/requests/command';

const a = tempDirectoryPerTest();
const FILE = 'rec/node1.1.rec';

afterEach(() => jest.restoreAllMocks());

/** Records two writes at a single node, in separate blocks. */
function record(): void {
  const cluster = new RecordedCluster({ ids: ['node1'] });
  cluster.put(0, 'first', 'apple');
  cluster.flush(0);
  cluster.put(0, 'second', 'pear');
  cluster.save(a.here.at('rec'));
}

async function replay(...args: string[]) {
  const { code, stdout, stderr } = await runCli(a.here, 'replay', ...args);
  return { code, text: (stdout + stderr).replace(/\s+/g, ' ') };
}

function changeSecondWrite(): void {
  patchMethod(Dispatcher, 'submit', (original) => {
    return function (request: { key: string }, done) {
      const changed = request.key === 'second' ? putCommand('second', 'plum') : request;
      original.call(this, changed, done);
    };
  });
}

test('unchanged code matches its recording', async () => {
  record();
  const { code, text } = await replay('rec');
  expect(text).toMatch(/node1.1.rec: \d+ inputs and \d+ outputs match.*matches the recording/);
  expect(code).toBe(0);
});

test('a planted Date.now() in node code is caught', async () => {
  patchMethod(ClockGuard, 'localBase', (original) => {
    // The reading does not even affect an output.
    return function () {
      return (original.call(this) as number) + 0 * Date.now();
    };
  });
  record();
  const { code, text } = await replay('rec');
  expect(text).toMatch(/replayed: error: Date.now was used inside the simulation by .*replay.test/);
  expect(code).toBe(4);
});

test('changed code shows the first difference, and --until shows the state there', async () => {
  record();
  changeSecondWrite();
  const { code, text } = await replay('rec');
  expect(text).toMatch(/input: .*key: "second".* recorded: record.* replayed: record/);
  expect(text).toContain('changed: value from "pear" to "plum"');
  expect(code).toBe(4);
  const event = Number(/replay rec\/node1.1.rec --until (\d+)/.exec(text)![1]);
  const state = await replay(FILE, '--until', String(event));
  expect(state.text).toMatch(/^The state of node1 just before n1 began coordinating .*"apple"/);
  expect(state.text).not.toContain('"pear"');
  expect(state.code).toBe(0);
  expect(await replay(FILE, '--until', String(event + 3))).toMatchObject({ code: 4 });
  expect((await replay(FILE, '--until', '99999')).text).toContain('there is no event 99999');
});

test('--until shows the status if the rest of the state is on the disk', async () => {
  record();
  patchMethod(Node, 'inspect', () => {
    return function (this: { host: Host }) {
      return this.host.disk.submit({ kind: 'scan' });
    };
  });
  const { code, text } = await replay('rec', '--until', '30');
  expect(text).toMatch(/"status".*"omitted": "the rest of the state needs data/);
  expect(code).toBe(0);
});

test('loadRecording rejects changed code, or ends the run at the difference', () => {
  record();
  changeSecondWrite();
  expect(() => loadRecording(a.here.at('rec'))).toThrow('value from "pear" to "plum"');
  const run = loadRecording(a.here.at('rec'), { allowDifferences: true });
  expect(run.operations.map(({ key }) => key)).toEqual(['first']);
  expect(run.differences).toHaveLength(1);
});

test('an error in the node is recorded and happens again', async () => {
  patchMethod(Dispatcher, 'submit', () => () => {
    throw new Error('broken invariant');
  });
  const cluster = new RecordedCluster({ ids: ['node1'] });
  expect(() => cluster.put(0, 'k', 'v')).toThrow('broken invariant');
  cluster.save(a.here.at('rec'));
  expect((await replay('rec')).text).toContain('The node stopped, as recorded: broken invariant');
  jest.restoreAllMocks();
  expect((await replay('rec')).text).toContain('recorded: error: broken invariant');
});

test.each<[string, (bytes: Buffer) => Uint8Array]>([
  ['truncated', (bytes) => bytes.subarray(0, -100)],
  ['damaged', (bytes) => bytes.with(-100, bytes.at(-100)! ^ 1)],
])('a %s recording replays up to the damage', async (word, change) => {
  record();
  writeFileSync(a.here.at(FILE), change(readFileSync(a.here.at(FILE))));
  const { code, text } = await replay('rec');
  expect(text).toMatch(new RegExp(`outputs match .* The recording is ${word} at byte \\d+`));
  expect(code).toBe(0);
  expect(loadRecording(a.here.at('rec')).operations.map(({ key }) => key)).toEqual(['first']);
});

test.each([
  ['some text that is long enough', 'not a recording'],
  [`${MAGIC}\x09`, 'format version 9'],
  ['', 'is truncated at byte 0, before its first input'],
])('the file %j is rejected', async (content, message) => {
  a.here.write('x.rec', content);
  const { code, text } = await replay('x.rec');
  expect(text).toContain(message);
  expect(code).toBe(2);
});
