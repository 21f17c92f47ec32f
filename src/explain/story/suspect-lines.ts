/** Lists the source lines that set a failing run apart from the runs that passed. */

import { formatSite } from '../../runtime/process-types';
import { isInPackage } from '../render/format-source';
import type { Code, Marks, PassingRuns } from './passing-runs';
import type { ProgramSources } from './program-sources';
import type { Suspects } from '../model/story';

/** The most lines of the user's files, and of all files. */
const LINES_MAX = { own: 6, all: 10 };
const TITLES = {
  unique: 'This code ran in no similar run that passed',
  unusual: 'This code ran only because of the faults',
};
/** The bundler places its own code at the start of a file. */
const COMMENT = /^(\/[/*]|#!)/;

type Line = Suspects['lines'][number];

/** @param marks those of each step, starting with the step that matters most */
export function suspectLines(
  marks: readonly Marks[],
  passing: PassingRuns,
  sources: ProgramSources,
): Suspects | undefined {
  const all = [...new Map(marks.flatMap((each) => [...each]))];
  for (const rarity of ['unique', 'unusual'] as const) {
    const found = all.flatMap(([key, code]) =>
      passing.rarityOf(key) === rarity ? (code ?? []) : [],
    );
    const ranked = rank(found, sources);
    if (ranked.length === 0) continue;
    const own = ranked.filter((line) => !isInPackage(line)).slice(0, LINES_MAX.own);
    const kept = [...own, ...ranked.filter(isInPackage)].slice(0, LINES_MAX.all);
    const orderOf = ({ file }: Line) => kept.findIndex((each) => each.file === file);
    const lines = kept.toSorted(
      (a, b) =>
        +isInPackage(a) - +isInPackage(b) ||
        +a.passesError - +b.passesError ||
        orderOf(a) - orderOf(b) ||
        a.line - b.line,
    );
    const share =
      ranked.length > lines.length ? ` (${lines.length} of ${ranked.length} lines)` : '';
    return { title: TITLES[rarity] + share, lines };
  }
  return undefined;
}

/** Returns one entry for each line, starting with those that say most. */
function rank(found: readonly Code[], sources: ProgramSources): Line[] {
  // The runs part at a branch. Other lines mostly follow from one.
  const branches = found.filter(({ kind }) => kind !== undefined && kind !== 'function');
  // Any failed call runs such a block, so its first line stands for all of it.
  const blocks = branches.flatMap((branch) => {
    const end = sources.endOfErrorBlock(branch);
    return end === undefined ? [] : { ...branch, end };
  });
  const byLine = new Map<string, Line>();
  for (const code of [...branches, ...found]) {
    const { file, line, kind } = code;
    const around = blocks.filter(
      (each) => each.file === file && line >= each.line && line <= each.end,
    );
    const text = sources.textOf(code);
    const follows = kind === undefined && around.length > 0;
    if (follows || byLine.has(formatSite(code)) || COMMENT.test(text ?? '')) continue;
    const passesError = around.some((each) => each.line === line);
    byLine.set(formatSite(code), { file, line, text, outcome: outcomeOf(code), passesError });
  }
  // Packages take turns, so that one framework's handling of an error crowds out nothing.
  const counts = new Map<string, number>();
  const turns = new Map(
    Array.from(byLine.values(), (line) => {
      const owner = isInPackage(line) ? line.file : '';
      return [line, counts.set(owner, (counts.get(owner) ?? 0) + 1).get(owner)!];
    }),
  );
  return [...turns.keys()].sort(
    (a, b) => +a.passesError - +b.passesError || turns.get(a)! - turns.get(b)!,
  );
}

function outcomeOf({ kind = '', isTaken }: Code): string | undefined {
  if (kind === 'if' || kind === '?:') return String(isTaken);
  if (!['&&', '||', '??'].includes(kind)) return undefined;
  return `right of ${kind} ${isTaken === true ? 'ran' : 'skipped'}`;
}
