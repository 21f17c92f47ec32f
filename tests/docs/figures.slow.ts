import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT, tempDirectoryPerTest } from '../support/cli-program';
import { codeBlocksOf, readDocument } from '../support/documents';

const a = tempDirectoryPerTest();

test.each([
  ['overload.md', 'retry-storm.svg'],
  ['which-protocol.md', 'which-protocol.svg'],
  ['which-protocol.md', 'trade-off.svg'],
  ['quorums.md', 'quorums.svg'],
  ['zones.md', 'zone-outage.svg'],
])('the command in %s draws %s', (guide, figure) => {
  const { content } = codeBlocksOf(`docs/guides/${guide}`).find(
    (block) => block.info === 'sh' && block.content.includes(figure),
  )!;
  symlinkSync(join(ROOT, 'examples'), a.here.at('examples'));
  expect(a.here.shell(content).code).toBe(0);
  expect(a.here.read(figure)).toBe(readDocument(`docs/${figure}`));
});
