/** Lists the source lines that set a failing run apart from the runs that passed. */

import { formatSite } from '../../../runtime/process-types';
import type { Code, Marks, PassingRuns } from './passing-runs';
import type { Suspects } from './types';

const LINES_MAX = 6;
const TITLES = {
  unique: 'This code ran in no similar run that passed',
  unusual: 'This code ran only because of the faults',
};

/**
 * @param marks those of each step, starting with the step that matters most
 * @param textOf returns a line of the user's files
 */
export function suspectLines(
  marks: readonly Marks[],
  passing: PassingRuns,
  textOf: (code: Code) => string | undefined,
): Suspects | undefined {
  const all = [...new Map(marks.flatMap((each) => [...each]))];
  for (const rarity of ['unique', 'unusual'] as const) {
    const found = all.flatMap(([key, code]) => (passing.rarityOf(key) === rarity && code) || []);
    const byLine = new Map<string, Code>();
    // The runs part at a branch. Other lines mostly follow from one.
    for (const code of [...found.filter(({ kind }) => kind), ...found])
      if (!byLine.has(formatSite(code))) byLine.set(formatSite(code), code);
    if (byLine.size === 0) continue;
    const lines = [...byLine.values()]
      .slice(0, LINES_MAX)
      .sort((a, b) => Number(a.file > b.file) - Number(a.file < b.file) || a.line - b.line)
      .map((code) => {
        const { file, line, kind, isTaken } = code;
        const condition = kind === 'if' || kind === '?:' ? isTaken : undefined;
        return { file, line, text: textOf(code)?.trim() ?? '', condition };
      });
    const share = byLine.size > LINES_MAX ? ` (${LINES_MAX} of ${byLine.size} lines)` : '';
    return { title: TITLES[rarity] + share, lines };
  }
  return undefined;
}
