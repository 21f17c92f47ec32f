/** Finds the fault steps in a scenario's text, including steps that are commented out. */

/** The lines of one fault step, numbered from 0. */
export interface FaultLines {
  readonly first: number;
  readonly last: number;
  /** Column of the step's dash, or of the `#` if the step is commented out. */
  readonly column: number;
  readonly isTakenOut: boolean;
}

const SIGN = '# ';

/**
 * Returns the steps of the `faults` list. A flow-style list on one line counts as a single step.
 */
export function faultsIn(lines: readonly string[]): readonly FaultLines[] {
  const faults: FaultLines[] = [];
  const top = lines.findIndex((line) => /^faults: *(#.*)?$/.test(line));
  if (top === -1) return listsInALine(lines);
  for (let i = top + 1; i < lines.length; i++) {
    const line = lines[i]!;
    // Stop at the next top-level key.
    if (/^[^\s#-]/.test(line)) break;
    const [start, indent, sign] = /^( *)(# )?- /.exec(line) ?? [];
    const latest = faults.at(-1);
    if (start !== undefined && (latest === undefined || indent!.length === latest.column)) {
      const isTakenOut = sign !== undefined;
      faults.push({ first: i, last: i, column: indent!.length, isTakenOut });
    } else if (latest !== undefined && isInside(line, latest) && latest.last === i - 1) {
      faults[faults.length - 1] = { ...latest, last: i };
    }
  }
  return faults;
}

function listsInALine(lines: readonly string[]): readonly FaultLines[] {
  return lines.flatMap((line, i) => {
    const [list, sign] = /^(# )?faults: *\[.*\] *(#.*)?$/.exec(line) ?? [];
    return list === undefined
      ? []
      : { first: i, last: i, column: 0, isTakenOut: sign !== undefined };
  });
}

/** Whether `line` is a continuation line of the given step. */
function isInside(line: string, { column, isTakenOut }: FaultLines): boolean {
  return line.startsWith(`${' '.repeat(column)}${isTakenOut ? SIGN : ''}  `);
}

/** Replaces columns `from` to `to` of a line with `insert`. */
export interface LineChange {
  readonly line: number;
  readonly from: number;
  readonly to: number;
  readonly insert: string;
}

/** Returns the edits that comment a step out, or uncomment it. */
export function toggled({ first, last, column, isTakenOut }: FaultLines): readonly LineChange[] {
  return Array.from({ length: last - first + 1 }, (_, i) => ({
    line: first + i,
    from: column,
    to: isTakenOut ? column + SIGN.length : column,
    insert: isTakenOut ? '' : SIGN,
  }));
}
