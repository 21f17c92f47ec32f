/** Lists the source lines that set a failing run apart from the runs that passed. */

import { formatSite } from '../../../runtime/process-types';
import { isInPackage } from './format-source';
import type { Code, Marks, PassingRuns } from './passing-runs';
import type { Suspects } from './types';

/** The lines of packages have no text, and so take less room. */
const LINES_MAX = { own: 6, packages: 18, file: 8 };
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
    const found = all.flatMap(([key, code]) =>
      passing.rarityOf(key) === rarity ? (code ?? []) : [],
    );
    const byLine = new Map<string, Code>();
    // The runs part at a branch. Other lines mostly follow from one.
    for (const code of [...found.filter(({ kind }) => kind), ...found])
      if (!byLine.has(formatSite(code))) byLine.set(formatSite(code), code);
    if (byLine.size === 0) continue;
    const [own, others] = [false, true].map((isOther) =>
      [...byLine.values()].filter((code) => isInPackage(code) === isOther),
    );
    // One framework's handling of an error must not crowd out the other packages.
    const isAmongFirst = (code: Code, i: number) =>
      others!.slice(0, i).filter(({ file }) => file === code.file).length < LINES_MAX.file;
    const lines = own!
      .slice(0, LINES_MAX.own)
      .sort((a, b) => +(a.file > b.file) - +(a.file < b.file) || a.line - b.line)
      .concat(others!.filter(isAmongFirst).slice(0, LINES_MAX.packages))
      .map((code) => {
        const { file, line, kind, isTaken } = code;
        const condition = kind === 'if' || kind === '?:' ? isTaken : undefined;
        return { file, line, text: textOf(code)?.trim(), condition };
      });
    const share = byLine.size > lines.length ? ` (${lines.length} of ${byLine.size} lines)` : '';
    return { title: TITLES[rarity] + share, lines };
  }
  return undefined;
}
