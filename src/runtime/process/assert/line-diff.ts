/** The lines that differ between two printed values, by the algorithm of Myers. */

/** Lines with one mark: `+` if only the actual value has them, `-` if only the expected one. */
interface Run {
  readonly mark: '+' | '-' | ' ';
  readonly lines: readonly string[];
  readonly before: Run | undefined;
}

/** A script of edits, and how many actual lines it covers. */
interface Script {
  readonly covered: number;
  readonly last?: Run;
}

/** The time is quadratic in the number of edits, so values that differ more are listed whole. */
const EDITS_MAX = 1000;
/** Of the unchanged lines between two changes, this many always follow the first. */
const CONTEXT = 5;

/** A line gains a comma if another item follows it, which is no difference. */
const isSame = (a: string, b: string) => a === b || `${a},` === b || a === `${b},`;

function shortestScript(actual: readonly string[], expected: readonly string[]): Run {
  /** The script that gets furthest, by its number of `+` lines minus its number of `-` lines. */
  const best = new Map<number, Script>();
  for (let edits = 0; edits <= EDITS_MAX; edits++) {
    for (let surplus = -edits; surplus <= edits; surplus += 2) {
      const fewer = surplus > -edits ? best.get(surplus - 1) : undefined;
      const more = surplus < edits ? best.get(surplus + 1) : undefined;
      let covered = 0;
      let before: Run | undefined;
      if (more && more.covered > (fewer?.covered ?? -1)) {
        covered = more.covered;
        before = { mark: '-', lines: [expected[covered - surplus - 1]!], before: more.last };
      } else if (fewer) {
        covered = fewer.covered + 1;
        before = { mark: '+', lines: [actual[fewer.covered]!], before: fewer.last };
      }
      const lines = [];
      for (; covered < actual.length && covered - surplus < expected.length; covered++) {
        const a = actual[covered]!;
        const b = expected[covered - surplus]!;
        if (!isSame(a, b)) break;
        lines.push(a.endsWith(',') ? a : b);
      }
      const last = { mark: ' ', lines, before } as const;
      if (covered >= actual.length && covered - surplus >= expected.length) return last;
      best.set(surplus, { covered, last });
    }
  }
  return { mark: '-', lines: expected, before: { mark: '+', lines: actual, before: undefined } };
}

export function lineDiff(actual: string, expected: string): string {
  const parts: string[] = [];
  let heading = '';
  let run: Run | undefined = shortestScript(actual.split('\n'), expected.split('\n'));
  for (let isLast = true; run; run = run.before, isLast = false) {
    const { mark } = run;
    let lines = run.lines.map((line) => `${mark} ${line}\n`);
    if (mark === ' ' && isLast) lines = lines.slice(0, CONTEXT);
    else if (mark === ' ' && lines.length > CONTEXT + 2) {
      lines = [...lines.slice(0, CONTEXT), '...\n', lines.at(-1)!];
      heading = '... Skipped lines\n';
    }
    parts.push(lines.join(''));
  }
  return `${heading}\n${parts.reverse().join('')}`;
}
