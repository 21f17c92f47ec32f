/** `grade --log DIR`: grades the logs of many students, with one subdirectory per student. */

import { relative } from 'node:path';
import { InputError, escapeControlCharacters } from '../../../common/input-error';
import { ASSIGNMENT_POINTS } from '../../../course/grade/detect-scenario';
import { formatCsv } from '../../terminal/csv';
import { gradeLog } from '../../../course/submissions/log-grader';
import { formatJson } from '../../terminal/json';
import type { NamedScenario } from '../../../scenario/formats/conf/read';
import {
  findSubmissions,
  type FoundLog,
  type Student,
} from '../../../course/submissions/student-directory';
import {
  type LogReport,
  buildStudentReport,
  type StudentReport,
} from '../../../course/submissions/student-report';
import { type Cell, type Column, formatTable } from '../../terminal/table';
import { loadColors, printLine, Progress } from '../../terminal/terminal';
import { pluralize } from '../../../common/pluralize';
import { yieldToEventLoop } from '../../../os/event-loop';

/**
 * Grades the logs of all students. Returns exit code 0 if every log earned full points, otherwise 1.
 * Missing logs do not affect the exit code, because an instructor may collect only some scenarios.
 * @param given the scenario of all logs; undefined to detect it from each log
 * @param again returns the command that regrades a path
 */
export async function gradeClass(
  directory: string,
  given: NamedScenario | undefined,
  format: 'text' | 'json' | 'csv',
  again: (path: string) => string,
): Promise<number> {
  const { students: found, skipped } = findSubmissions(directory);
  const count = found.reduce((sum, { logs }) => sum + logs.length, 0);
  const what = `${pluralize(count, 'log')} from ${pluralize(found.length, 'student')}`;
  if (format === 'text') printLine(escapeControlCharacters(`Grading ${directory}: ${what}`));
  const students = await gradeStudents(found, count, given);
  const bad = students.flatMap(({ logs }) => logs).filter((log) => !hasFullPoints(log));
  const rows = [
    ...buildRows(students, directory),
    ...skipped.map(({ path, why }) => [
      '',
      '',
      '',
      '',
      relative(directory, path),
      `skipped: ${why}`,
    ]),
  ];
  if (format === 'json') {
    const verdict = { logs: count, passed: count - bad.length, again: again(directory) };
    printLine(
      formatJson({
        folder: directory,
        students,
        ...(skipped.length > 0 && { skipped }),
        ...verdict,
      }),
    );
  } else if (format === 'csv') {
    process.stdout.write(formatCsv([COLUMNS.map(({ head }) => head), ...rows]));
  } else {
    // The last two columns are merged, because each can hold a scenario's long name.
    const merged = rows.map((cells) =>
      [...cells.slice(0, -2), cells.slice(-2).join('  ').trim()].map(printable),
    );
    printLine(formatTable([...COLUMNS.slice(0, -2), { head: 'details', align: 'left' }], merged));
    const color = await loadColors();
    const missing = students.flatMap((each) => each.assignments).flatMap((each) => each.noLogOf);
    const problems = [];
    if (bad.length > 0) problems.push(`${bad.length} of ${what} did not earn full points.`);
    if (missing.length > 0) problems.push(`${pluralize(missing.length, 'missing log')} scored 0.`);
    const verdict =
      problems.length === 0
        ? color.green(`All ${what} earned full points.`)
        : color.red(problems.join(' '));
    printLine('');
    const lacking = bad.find((log) => 'grade' in log);
    if (lacking !== undefined)
      printLine(`To see why the first failing log lost points, run: ${again(lacking.log)}`);
    printLine(`${verdict} Rerun: ${again(directory)}`);
  }
  return bad.length === 0 ? 0 : 1;
}

async function gradeStudents(
  students: readonly Student[],
  count: number,
  given: NamedScenario | undefined,
): Promise<StudentReport[]> {
  const progress = new Progress(count, 'logs', true);
  let done = 0;
  try {
    const reports: StudentReport[] = [];
    for (const { name, logs } of students) {
      const graded: LogReport[] = [];
      for (const log of logs) {
        graded.push(await gradeFoundLog(log, given));
        await progress.update(++done);
      }
      // With --scenario, all logs are graded against one scenario, so omit the per-assignment
      // totals.
      reports.push(buildStudentReport(name, graded, given === undefined));
    }
    return reports;
  } finally {
    progress.stop();
  }
}

/**
 * Grades one log. If the log is unreadable, returns the error instead of throwing, so that the
 * remaining logs are still graded.
 */
async function gradeFoundLog(
  { path: log, problem }: FoundLog,
  given: NamedScenario | undefined,
): Promise<LogReport> {
  if (problem !== undefined) return { log, problem };
  try {
    return await gradeLog(log, given, yieldToEventLoop);
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    return { log, problem: error.message.slice(escapeControlCharacters(`${log}: `).length) };
  }
}

const COLUMNS: readonly Column[] = [
  { head: 'student', align: 'left' },
  { head: 'scenario', align: 'left' },
  { head: 'points', align: 'right' },
  { head: 'of', align: 'right' },
  { head: 'log', align: 'left' },
  { head: 'note', align: 'left' },
];

/**
 * Builds the table rows. Each student gets one row per log, one per assignment and one for the
 * total, which covers every assignment for which some student has a log.
 */
function buildRows(students: readonly StudentReport[], directory: string): Cell[][] {
  const assigned = new Set(
    students.flatMap((each) => each.assignments.map(({ assignment }) => assignment)),
  );
  return students.flatMap(({ student, points, of, severalLogsOf, assignments, logs }) => {
    const several = severalLogsOf.join(', ');
    const note =
      several === '' ? '' : `multiple logs were found for ${several}; the lowest score is used`;
    const possible = Math.max(of, assigned.size * ASSIGNMENT_POINTS);
    return [
      ...logs.map((report) => [student, ...buildCells(report, relative(directory, report.log))]),
      ...assignments.map(({ assignment, noLogOf, ...sum }) => {
        const missing = noLogOf.length === 0 ? '' : `no graded log for ${noLogOf.join(', ')}`;
        return [student, assignment, sum.points, sum.of, '', missing];
      }),
      [student, 'total', points, possible, '', note],
    ];
  });
}

function buildCells(report: LogReport, log: string): Cell[] {
  if ('problem' in report) return ['', '', '', log, report.problem];
  const { scenario, grade } = report;
  const lost = grade.rows.filter(({ points, of }) => points < of).map(({ test }) => test);
  const note = lost.length === 0 ? '' : `lost: ${lost.join(', ')}`;
  return [scenario, grade.points, grade.of, log, note];
}

function hasFullPoints(report: LogReport): boolean {
  return 'grade' in report && report.grade.points === report.grade.of;
}

function printable(cell: Cell): Cell {
  return typeof cell === 'number' ? cell : escapeControlCharacters(cell);
}
