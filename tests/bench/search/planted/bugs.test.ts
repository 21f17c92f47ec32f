import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../../../support/cli-program';
import { BLIND_BUGS } from '../../../../bench/search/planted/blind-bugs';
import { PLANTED_BUGS } from '../../../../bench/search/planted/bugs';
import { SECOND_BLIND_BUGS } from '../../../../bench/search/planted/second-blind-bugs';

const BUGS = [...PLANTED_BUGS, ...BLIND_BUGS, ...SECOND_BLIND_BUGS];

test.each(BUGS)('the planted bug "$name" matches the source exactly once', (bug) => {
  for (const { file, right, wrong } of [bug, bug.also ?? []].flat()) {
    const text = readFileSync(join(ROOT, 'src', file), 'utf8');
    expect(text.split(right)).toHaveLength(2);
    expect(wrong).not.toBe(right);
  }
});
