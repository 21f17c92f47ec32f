/** `grade --log`: grades logs written by any implementation of the course's assignments. */

import { statSync } from 'node:fs';
import type { LineCount } from '../../../course/dbg-log-reader';
import type { NamedScenario, Part } from '../../../scenario/formats/conf/read';
import { InputError, escapeControlCharacters } from '../../../common/input-error';
import { gradeClass } from './grade-class';
import { formatCsv } from '../../terminal/csv';
import { type GradedLog, gradeLog } from '../../../course/submissions/log-grader';
import { formatJson } from '../../terminal/json';
import { PLACEHOLDER_LEGEND, formatLostPoints } from './lost-points';
import { describeSystemError } from '../../../common/system-error';
import { yieldToEventLoop } from '../../../os/event-loop';
import { CLI_NAME } from '../../terminal/cli-name';
import { formatFlag, readCourseScenarios } from '../../files/scenario-file';
import { type Column, formatTable } from '../../terminal/table';
import { loadColors, printLine, Progress } from '../../terminal/terminal';

export interface GradeLogFlags {
  /** A log file or a directory of logs. */
  readonly log: string;
  readonly scenario: string | undefined;
  readonly part: Part | undefined;
  readonly format: 'text' | 'json' | 'csv';
}

const MEGABYTE = 1 << 20;

/** Runs `grade --log`. Returns exit code 0 if every log earned full points, otherwise 1. */
export async function gradeLogCommand(flags: GradeLogFlags): Promise<number> {
  const { log, scenario, part } = flags;
  const given = scenario === undefined ? undefined : readCourseScenarios([scenario], part)[0];
  const stats = statsOf(log);
  if (stats.isDirectory())
    return gradeClass(log, given, flags.format, (path) => regradeCommand(flags, path));
  return gradeOne(given, flags, stats.size);
}

function statsOf(path: string): { isDirectory(): boolean; readonly size: number } {
  try {
    return statSync(path);
  } catch (error) {
    throw new InputError(
      '--log',
      `cannot read ${JSON.stringify(path)}: ${describeSystemError(error)}`,
    );
  }
}

/** Formats the command that regrades `path` with the same flags. */
function regradeCommand({ scenario, part }: GradeLogFlags, path: string): string {
  const by = scenario === undefined ? '' : ` ${formatFlag('scenario', scenario)}`;
  const which = part === undefined ? '' : ` --part ${part}`;
  return `${CLI_NAME} grade ${formatFlag('log', path)}${by}${which}`;
}

async function gradeOne(
  given: NamedScenario | undefined,
  flags: GradeLogFlags,
  size: number,
): Promise<number> {
  const passes = given === undefined ? 2 : 1;
  const progress = new Progress(Math.ceil((size * passes) / MEGABYTE), 'MB', true);
  let done = 0;
  const graded = await gradeLog(flags.log, given, async (bytes) => {
    done += bytes;
    await progress.update(Math.floor(done / MEGABYTE));
    await yieldToEventLoop();
  }).finally(() => {
    progress.stop();
  });
  const replay = regradeCommand(flags, flags.log);
  if (flags.format === 'json') printLine(formatJson({ ...graded, again: replay }));
  else if (flags.format === 'csv') process.stdout.write(testsAsCsv(graded));
  else await printGraded(graded, replay);
  return graded.grade.points === graded.grade.of ? 0 : 1;
}

function testsAsCsv({ scenario, grade: { rows } }: GradedLog): string {
  const head = ['scenario', 'test', 'points', 'of', 'expected', 'found'];
  return formatCsv([
    head,
    ...rows.map(({ test, points, of, expected, found }) => [
      scenario,
      test,
      points,
      of,
      ...(points === of ? ['', ''] : [expected, found]),
    ]),
  ]);
}

const COLUMNS: readonly Column[] = [
  { head: 'test', align: 'left' },
  { head: 'points', align: 'right' },
  { head: 'of', align: 'right' },
];

async function printGraded(graded: GradedLog, replay: string): Promise<void> {
  const { log, scenario, why, nodes, grade } = graded;
  printLine(escapeControlCharacters(`Grading ${log} as ${scenario}, ${nodes} nodes: ${why}`));
  const rows = grade.rows.map(({ test, points, of }) => [test, points, of]);
  printLine(formatTable(COLUMNS, rows));
  for (const row of grade.rows) {
    if (row.points === row.of) continue;
    printLine(`\n${row.test}: ${row.of - row.points} points lost`);
    for (const line of formatLostPoints(row)) printLine(line);
  }
  printLine('');
  for (const note of formatNotes(graded)) printLine(note);
  const color = await loadColors();
  const verdict =
    grade.points === grade.of
      ? color.green(`Earned all ${grade.of} points.`)
      : color.red(`Earned ${grade.points} of ${grade.of} points.`);
  printLine(`${verdict} Rerun: ${replay}`);
}

/**
 * Returns the notes printed with a grade: a legend for the placeholders in expected log lines, and
 * warnings about malformed or overlong lines.
 */
function formatNotes({ grade, outOfForm, tooLong }: GradedLog): string[] {
  const notes: string[] = [];
  if (grade.rows.some(({ missing }) => missing.count > 0)) {
    notes.push(PLACEHOLDER_LEGEND);
  }
  const sorts: [string, LineCount][] = [
    ['Malformed lines (expected " ADDRESS [tick] TEXT")', outOfForm],
    ['Overlong lines skipped', tooLong],
  ];
  for (const [what, { count, first }] of sorts) {
    if (first === undefined) continue;
    notes.push(`${what}: ${count}, starting at line ${first}`);
  }
  return notes;
}
