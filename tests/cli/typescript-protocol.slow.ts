import { runCli, runCliCommand } from '../support/run-cli';
import { tempDirectoryPerTest } from '../support/cli-program';
import { patchedProtocol } from '../support/custom-protocol';
import { GOSSIP } from '../support/examples';

const a = tempDirectoryPerTest();

const SCENARIO = `
duration: 5s
cluster: { nodes: 3 }
expect: [viewsAgree]
`;
const CONF = 'testcases/singlefailure.conf';
const MINE = ['--protocol', 'mine.ts'];
const THROWS = patchedProtocol('this.gossip();', "throw new Error('unfinished');", GOSSIP);

beforeEach(() => {
  a.here.write('x.yaml', SCENARIO);
  a.here.write('mine.ts', GOSSIP);
});

test.each([
  ['run', CONF],
  ['run', CONF, '--seeds', '2'],
  ['run', 'x.yaml'],
  ['grade', CONF],
  ['explain', CONF, '--check', 'viewsAgree'],
  ['compare', 'x.yaml', '--vary', 'cluster.nodes=2,3', '--seeds', '1'],
])('%s runs the protocol although %s does not name it', async (...args) => {
  a.here.write('mine.ts', THROWS);
  const { code, stderr } = await runCli(a.here, ...args, ...MINE);
  expect([code, stderr]).toEqual([2, expect.stringMatching(/^mine\.ts: Error: unfinished/)]);
});

test('grade prints a command that reproduces lost points', async () => {
  a.here.write('mine.ts', patchedProtocol('this.remove(member)', 'continue', GOSSIP));
  const { code, replay } = await runCli(a.here, 'grade', CONF, '--seeds', '1', ...MINE);
  expect(code).toBe(1);
  expect((await runCliCommand(a.here, replay)).lastLine).toContain('earned 10 of 30 points');
});

describe('the flag is rejected if the protocol would not run', () => {
  const NOT_RUN = 'is swim, so the custom protocol gossip would not run';

  test.each([
    [['run', 'swim.yaml'], `swim.yaml:3:34: cluster.membership.protocol: ${NOT_RUN}`],
    [['search', 'swim.yaml'], NOT_RUN],
    [['compare', 'x.yaml', '--vary', 'cluster.membership=swim,phi'], NOT_RUN],
    [['conformance', 'swim'], 'swim: this name differs from the protocol loaded by --protocol'],
    [['grade', '--log', 'dbg.log'], '--protocol: this flag cannot be used with --log'],
    [['grade', '--program', '.'], '--protocol: this flag cannot be used with --program'],
    [['view'], '--protocol: this flag cannot be used with the scenario editor'],
  ])('%j', async (args, problem) => {
    a.here.write('swim.yaml', SCENARIO.replace('nodes: 3', 'nodes: 3, membership: swim'));
    const { code, stderr } = await runCli(a.here, ...args, ...MINE);
    expect([code, stderr]).toEqual([2, expect.stringContaining(problem)]);
  });

  test('for a saved run of a built-in protocol', async () => {
    await runCli(a.here, 'run', 'x.yaml', '--save', 'kept');
    const { code, stderr } = await runCli(a.here, 'replay', 'kept', ...MINE);
    expect([code, stderr]).toEqual([2, expect.stringContaining('is heartbeat, so the custom')]);
  });
});

test.each([
  ['const x: = 1;', 'mine.ts: cannot be compiled\nmine.ts:1:10: Unexpected "="\n'],
  ["import './gone';", 'mine.ts: cannot be compiled\nmine.ts:1:8: Could not resolve "./gone"\n'],
  ['export const x = 1;', 'mine.ts: must export a protocol as its default export\n'],
  ['export default () => undefined;', 'mine.ts: a protocol must be an object\n'],
])('reports an invalid module: %s', async (source, problem) => {
  a.here.write('mine.ts', source);
  const { code, stderr } = await runCli(a.here, 'run', 'x.yaml', ...MINE);
  expect([code, stderr]).toEqual([2, problem]);
});

test('each run gets a fresh instance of the module and of its imports', async () => {
  a.here.write('starts.ts', 'export const starts: number[] = [];');
  const check = "if (starts.push(1) > 3) throw new Error('left from another run');";
  const counting = patchedProtocol('this.gossip();', `${check} this.gossip();`, GOSSIP);
  a.here.write('mine.ts', `import { starts } from './starts';\n${counting}`);
  const { code, stderr } = await runCli(a.here, 'run', 'x.yaml', '--seeds', '3', ...MINE);
  expect([code, stderr]).toEqual([0, '']);
});

test('a stack trace points into the TypeScript source', () => {
  const start = '  private merge(received: Entry): void {';
  const source = patchedProtocol(start, `${start}\nthrow new Error('no');`, GOSSIP);
  a.here.write('mine.ts', source);
  const lineOf = (text: string) => source.split('\n').findIndex((line) => line.includes(text)) + 1;
  const [first, ...frames] = a.here
    .run('run', 'x.yaml', ...MINE)
    .stderr.trimEnd()
    .split('\n');
  expect(first).toContain(`mine.ts: Error: no (mine.ts:${lineOf('throw new')}:7), in event`);
  expect(frames.map((frame) => /at (.+) \(.*mine\.ts:(\d+):/.exec(frame)?.slice(1))).toEqual([
    ['Gossip.merge', String(lineOf('throw new'))],
    ['Gossip.gossip', String(lineOf('++this.beat'))],
    ['new Gossip', String(lineOf('this.gossip();'))],
    ['Object.create', String(lineOf('new Gossip'))],
  ]);
});

test('view says why a module that imports Node.js modules cannot be shown', async () => {
  a.here.write('mine.ts', `import 'node:fs';\n${GOSSIP}`);
  const { code, stderr } = await runCli(a.here, 'view', 'x.yaml', '--no-open', ...MINE);
  expect([code, stderr]).toEqual([2, expect.stringMatching(/runs in a browser\nmine\.ts:1:8: /)]);
});
