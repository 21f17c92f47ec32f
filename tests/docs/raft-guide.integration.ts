import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT, tempDirectoryPerTest } from '../support/cli-program';
import { codeBlocksOf } from '../support/documents';
import { runCli, runCliCommand } from '../support/run-cli';

const a = tempDirectoryPerTest();
const BLOCKS = codeBlocksOf('docs/guides/custom-stores.md');

test("the guide's mistake in Raft is explained as shown, and the example does not have it", async () => {
  const at = BLOCKS.findIndex(({ file }) => file === 'stale.yaml');
  const [line, scenario, command, output] = BLOCKS.slice(at - 1).map(({ content }) => content);
  const raft = readFileSync(join(ROOT, 'examples/raft-store.ts'), 'utf8');
  a.here.write('stale.yaml', scenario!);
  a.here.write('raft.ts', raft);
  a.here.write('stale.ts', raft.replace(/ onOperation\(.*\n/, `$&${line!}`));
  expect((await runCliCommand(a.here, command!.trim())).stdout).toContain(output);
  const correct = await runCli(a.here, 'run', 'stale.yaml', '--seed', '2', '--store', 'raft.ts');
  // The isolated leader cannot complete the read.
  expect(correct.stdout).toContain('no reads to check');
});
