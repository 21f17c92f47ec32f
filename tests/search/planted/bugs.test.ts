import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../../support/cli-program';
import { PLANTED_BUGS } from './bugs';

test.each(PLANTED_BUGS)('the planted bug "$name" matches the source exactly once', (bug) => {
  const text = readFileSync(join(ROOT, 'src/node', bug.file), 'utf8');
  expect(text.split(bug.right)).toHaveLength(2);
  expect(bug.wrong).not.toBe(bug.right);
});
