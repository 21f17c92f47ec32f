import { tempDirectoryPerTest } from '../support/cli-program';
import { patchedProtocol } from '../support/custom-protocol';
import { codeBlocksOf, readDocument } from '../support/documents';
import { runCliCommand } from '../support/run-cli';
import { sweep } from '../support/trials';

const a = tempDirectoryPerTest();
const BLOCKS = codeBlocksOf('docs/guides/write-a-protocol.md');
const TREE = readDocument('examples/spanning-tree.ts');
const SEARCH = 'search x.yaml --faults --jobs 1 --seeds';

function run(command: string, source = TREE) {
  a.here.write('tree.ts', source);
  a.here.write('x.yaml', 'duration: 15s\ncluster: { nodes: 6 }\nnetwork: { latency: 5ms }\n');
  return runCliCommand(a.here, `./Application ${command} --protocol tree.ts`);
}

test('the draft elects two leaders, but only with restarts', async () => {
  const [draft, command] = BLOCKS.map(({ content }) => content);
  const search = (source: string) => {
    a.here.write('election.js', source);
    return runCliCommand(a.here, `${command!.trim()} --jobs 1 --seeds 20`);
  };
  const { code, stdout } = await search(draft!);
  expect([code, stdout]).toEqual([1, expect.stringContaining('violated oneLeader')]);
  const correct = draft!.replace(", 'restart'", '');
  const passed = await search(correct);
  expect([passed.code, passed.stdout]).toEqual([0, expect.not.stringContaining('Warning')]);
  const idle = await search(correct.replace('votes++', 'votes'));
  expect([idle.code, idle.stdout]).toEqual([
    1,
    expect.stringContaining('sometimes(elected) never'),
  ]);
});

test('the guide quotes the example', () => {
  expect(TREE).toContain(BLOCKS.find(({ info }) => info === 'typescript')!.content);
});

test('the tree passes a search, which counts the runs with skipped faults', async () => {
  const { code, stdout } = await run(`${SEARCH} 12`);
  expect([code, stdout]).toEqual([0, expect.stringMatching(/rootSurvives \(\d+ runs?\)/)]);
});

test.each(
  sweep<[string, string, string]>(
    [['violated noCycle', 'node < host.self', 'node !== host.self']],
    [['connected did not hold', '++unanswered > 3', 'false']],
  ),
)('a search reports "%s" for a planted bug', async (failure, part, instead) => {
  const { code, stdout } = await run(`${SEARCH} 20`, patchedProtocol(part, instead, TREE));
  expect([code, stdout]).toEqual([1, expect.stringContaining(failure)]);
  expect(stdout).toMatch(/parent:\snone\s→/);
});

test.each([
  [/must return true, .*, in an eventual property/, 'return orphan ===', 'orphan ==='],
  [
    /TypeError: .*\(tree.ts:\d+:\d+\), in an eventual/,
    'const orphan =',
    'const orphan = _nodes.n1.parent ??',
  ],
  [/TypeError: .*, in an assumption/, 'fault.kind', 'fault.step.kind'],
  [
    /late.*, in event \d+/,
    'if (++un',
    "if (host.monotonicNow() > 5000) throw new Error('late'); if (++un",
  ],
])('a mistake in the plug-in is reported as %s', async (message, part, instead) => {
  const { code, stderr } = await run('run x.yaml --faults', patchedProtocol(part, instead, TREE));
  expect([code, stderr]).toEqual([2, expect.stringMatching(message)]);
});

test('measurements appear in the summary, in JSON and in a comparison', async () => {
  expect((await run('run x.yaml')).stdout).toMatch(/^depth +5 samples, mean/m);
  expect((await run('run x.yaml --json')).stdout).toMatch(/"depth": \{\s+"count": 5/);
  const { stdout } = await run('compare x.yaml --vary cluster.nodes=2,3 --seeds 1 --jobs 1 --csv');
  expect(stdout).toMatch(/^depth,mean,2,1,1,/m);
});
