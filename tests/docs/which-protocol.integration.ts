import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT, tempDirectoryPerTest } from '../support/cli-program';
import { codeBlocksOf, readDocument } from '../support/documents';

const a = tempDirectoryPerTest();

test("the guide's command draws the guide's figure", () => {
  const { content } = codeBlocksOf('docs/guides/which-protocol.md').find(
    ({ info }) => info === 'sh',
  )!;
  symlinkSync(join(ROOT, 'examples'), a.here.at('examples'));
  expect(a.here.shell(content).code).toBe(0);
  expect(a.here.read('which-protocol.svg')).toBe(readDocument('docs/which-protocol.svg'));
});
