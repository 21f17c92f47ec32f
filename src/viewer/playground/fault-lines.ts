/** Finds the fault steps in a scenario's text, including steps that are commented out. */

/** The lines of one fault step, numbered from 0. */
export interface FaultLines {
  readonly first: number;
  readonly last: number;
  /**
   * Column of the YAML list dash that starts the step, or of the `#` if the step is commented out.
   */
  readonly column: number;
  readonly isDisabled: boolean;
}

const COMMENT_PREFIX = '# ';

/**
 * Returns the line range of each step in the scenario's `faults` list. A one-line list such as
 * `faults: [a, b]` is treated as a single step.
 */
export function findFaultLines(lines: readonly string[]): readonly FaultLines[] {
  const faults: FaultLines[] = [];
  const top = lines.findIndex((line) => /^faults: *(#.*)?$/.test(line));
  if (top === -1) return findInlineLists(lines);
  for (let i = top + 1; i < lines.length; i++) {
    const line = lines[i]!;
    // Stop at the next top-level key.
    if (/^[^\s#-]/.test(line)) break;
    const [start, indent, sign] = /^( *)(# )?- /.exec(line) ?? [];
    const latest = faults.at(-1);
    if (start !== undefined && (latest === undefined || indent!.length === latest.column)) {
      const isDisabled = sign !== undefined;
      faults.push({ first: i, last: i, column: indent!.length, isDisabled });
    } else if (latest !== undefined && isInside(line, latest) && latest.last === i - 1) {
      faults[faults.length - 1] = { ...latest, last: i };
    }
  }
  return faults;
}

function findInlineLists(lines: readonly string[]): readonly FaultLines[] {
  return lines.flatMap((line, i) => {
    const [list, sign] = /^(# )?faults: *\[.*\] *(#.*)?$/.exec(line) ?? [];
    return list === undefined
      ? []
      : { first: i, last: i, column: 0, isDisabled: sign !== undefined };
  });
}

/** Whether `line` is a continuation line of the given step. */
function isInside(line: string, { column, isDisabled }: FaultLines): boolean {
  return line.startsWith(`${' '.repeat(column)}${isDisabled ? COMMENT_PREFIX : ''}  `);
}

/** A text edit that replaces columns `from` to `to` of a line with `insert`. */
export interface LineChange {
  readonly line: number;
  readonly from: number;
  readonly to: number;
  readonly insert: string;
}

/** Returns the edits that comment a step out, or uncomment it. */
export function toggleEdits({
  first,
  last,
  column,
  isDisabled,
}: FaultLines): readonly LineChange[] {
  return Array.from({ length: last - first + 1 }, (_, i) => ({
    line: first + i,
    from: column,
    to: isDisabled ? column + COMMENT_PREFIX.length : column,
    insert: isDisabled ? '' : COMMENT_PREFIX,
  }));
}
