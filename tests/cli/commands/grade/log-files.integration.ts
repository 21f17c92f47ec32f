import { execFileSync } from 'node:child_process';
import { chmodSync, mkdirSync, symlinkSync, truncateSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import {
  MINIMAL_LOGS,
  fileOf,
  REFERENCE_LOGS,
  REFERENCE_NAMES,
  type ReferenceName,
} from '../../../course/grade/reference-logs';
import { runCli, runCliCommand } from '../../../support/run-cli';
import {
  type TempDirectory,
  tempDirectoryPerTest,
  type Result,
  SCENARIOS,
} from '../../../support/cli-program';

const a = tempDirectoryPerTest();

function fullMarks(name: ReferenceName): string {
  return fileOf(REFERENCE_LOGS[name].lines.map(({ text }) => text));
}

/** Writes a file, creating its parent directories. */
function put(here: TempDirectory, path: string, content: string | Uint8Array): void {
  mkdirSync(dirname(here.at(path)), { recursive: true });
  writeFileSync(here.at(path), content);
}

function cells(line = ''): string[] {
  return line.split(/ {2,}/);
}

describe('one log', () => {
  test.each(REFERENCE_NAMES)('a reference log of %s earns full marks', async (name) => {
    const { here } = a;
    here.write('dbg.log', fullMarks(name));
    const scenario = `testcases/${name}.conf`;
    const { code, stderr, firstLine, lastLine } = await runCli(
      here,
      'grade',
      '--log',
      'dbg.log',
      '--scenario',
      scenario,
    );
    expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
    expect(firstLine).toBe(`Grading dbg.log as ${name}, 10 nodes: ${scenario}`);
    const { of } = REFERENCE_LOGS[name];
    const again = `./Application grade --log dbg.log --scenario ${scenario}`;
    expect(lastLine).toBe(`Earned all ${of} points. Rerun: ${again}`);
    expect(here.list()).toEqual(['dbg.log']);
  });

  test('lists the expected and actual lines for each lost point', async () => {
    const { here } = a;
    const log = fullMarks('read').replace(/(success at time 176.*value=)value0/, '$1stale');
    here.write('dbg.log', log);
    const number = log.split('\n').findIndex((line) => line.includes('stale')) + 1;
    const { code, stdout, firstLine, lastLine } = await runCli(here, 'grade', '--log', 'dbg.log');
    expect(code).toBe(1);
    expect(firstLine).toBe('Grading dbg.log as read, 10 nodes: it has READ operations');
    expect(stdout).toContain(`
T2: 9 points lost
  verifies that an operation succeeds with a quorum after one replica fails
  expected 3 success lines with its key and value from time 175
  found    2
  missing  A [176] server: read success at time 176, transID=n, key=ZqAAx, value=value0
  instead  line ${number}: 1.0.0.0:0 [176] server: read success at time 176, transID=102, key=ZqAAx, value=stale
`);
    expect(stdout).toMatch(/^T1 +3 +3$/m);
    expect(stdout).toMatch(/^T2 +0 +9$/m);
    expect(lastLine).toBe('Earned 31 of 40 points. Rerun: ./Application grade --log dbg.log');
    expect((await runCliCommand(here, './Application grade --log dbg.log')).stdout).toBe(stdout);
  });

  test('--json prints one document with the missing and unexpected lines', async () => {
    const { here } = a;
    here.write(
      'dbg.log',
      fullMarks('singlefailure').replace(/Node 4(\S*) removed/, 'Node 5$1 removed'),
    );
    const result = await runCli(here, 'grade', '--log', 'dbg.log', '--json');
    expect(result.code).toBe(1);
    expect(result.json()).toMatchObject({
      log: 'dbg.log',
      scenario: 'singlefailure',
      nodes: 10,
      grade: {
        points: 10,
        of: 30,
        rows: [
          { test: 'join', points: 10, missing: { count: 0, first: [] } },
          {
            test: 'completeness',
            points: 0,
            of: 10,
            missing: {
              count: 1,
              first: [{ text: ' 1.0.0.0:0 [t] Node 4.0.0.0:0 removed at time t' }],
            },
            instead: {
              count: 1,
              first: [{ text: ' 1.0.0.0:0 [123] Node 5.0.0.0:0 removed at time 123' }],
            },
          },
          { test: 'accuracy', points: 0, found: '5.0.0.0:0 removed', instead: { count: 1 } },
        ],
      },
      outOfForm: { count: 0 },
      again: './Application grade --log dbg.log',
    });
  });

  test('--csv prints a line for each test', async () => {
    const { here } = a;
    here.write('dbg.log', fullMarks('delete').replace(/\n.*server: delete fail.*/, ''));
    const { code, stdout } = await runCli(here, 'grade', '--log', 'dbg.log', '--csv');
    expect(code).toBe(1);
    expect(stdout).toBe(
      'scenario,test,points,of,expected,found\r\n' +
        'delete,delete,3,3,,\r\n' +
        'delete,delete invalid,0,4,4 fail lines for invalidKey,3 fail lines\r\n',
    );
  });

  test('--scenario overrides detection, and --part overrides the scenario', async () => {
    const { here } = a;
    here.write('dbg.log', fullMarks('read'));
    here.write('both.conf', 'MAX_NNB: 10\nCRUD_TEST: READ\nSINGLE_FAILURE: 1\n');
    const graded = async (...args: string[]) =>
      await runCli(here, 'grade', '--log', 'dbg.log', ...args);
    expect((await graded('--scenario', 'testcases/update.conf')).lastLine).toContain(
      'Earned 0 of 40',
    );
    expect((await graded('--scenario', 'both.conf')).stdout).toContain('join');
    const store = await graded('--scenario', 'both.conf', '--part', 'store');
    expect(store.lastLine).toBe(
      'Earned all 40 points. Rerun: ./Application grade --log dbg.log --scenario both.conf --part store',
    );
  });

  test('assumes ten nodes unless --scenario is given', async () => {
    const { here } = a;
    here.write('three.conf', 'MAX_NNB: 3\nSINGLE_FAILURE: 1\n');
    await runCli(here, 'three.conf');
    expect((await runCli(here, 'grade', '--log', 'dbg.log')).lastLine).toContain(
      'Earned 10 of 30 points',
    );
    expect((await runCli(here, 'grade', '--log', 'dbg.log', '--scenario', 'three.conf')).code).toBe(
      0,
    );
  });

  test('the file or directory name selects the scenario if the content is ambiguous', async () => {
    const { here } = a;
    const falseRemoval = ' 1.0.0.0:0 [130] Node 9.0.0.0:0 removed at time 130';
    const log = `${fullMarks('singlefailure')}\n${falseRemoval}`;
    put(here, 'dbg.log', log);
    put(here, 'msgdropsinglefailure/dbg.log', log);
    put(here, 'dbg.msgdropsinglefailure.log', log);
    expect((await runCli(here, 'grade', '--log', 'dbg.log')).lastLine).toContain('Earned 20 of 30');
    for (const path of ['msgdropsinglefailure/dbg.log', 'dbg.msgdropsinglefailure.log']) {
      const { firstLine, lastLine } = await runCli(here, 'grade', '--log', path);
      expect(firstLine).toBe(
        `Grading ${path} as msgdropsinglefailure, 10 nodes: the file name says so`,
      );
      expect(lastLine).toContain('Earned all 30');
    }
  });

  test('reports malformed and overlong lines', async () => {
    const { here } = a;
    const log = `${fullMarks('create')}\nterminate called\n${'x'.repeat(5000)}\n\u001b[2J`;
    here.write('dbg.log', log);
    const { code, stdout } = await runCli(here, 'grade', '--log', 'dbg.log');
    const lines = log.split('\n').length;
    expect(code).toBe(0);
    expect(stdout).toContain(
      `Malformed lines (expected " ADDRESS [tick] TEXT"): 2, starting at line ${lines - 2}\n` +
        `Overlong lines skipped: 1, starting at line ${lines - 1}\n`,
    );
  });

  test('escapes control characters from the log', async () => {
    const { here } = a;
    const evil = '\u001b[2J\u009b31m\u202e\u0000';
    const log = fullMarks('singlefailure').replaceAll(
      'Node 4.0.0.0:0 removed',
      `Node ${evil}4 removed`,
    );
    const name = '\u001b[1m\u009b.log';
    here.write(name, log);
    for (const format of [[], ['--json'], ['--csv']]) {
      const { code, stdout } = await runCli(here, 'grade', '--log', name, ...format);
      expect(code).toBe(1);
      expect(stdout.replaceAll('\r\n', '\n')).toMatch(/^[\n -~]+$/);
      if (!format.includes('--csv')) expect(stdout).toContain('u001b');
    }
  });
});

test.each(SCENARIOS)("%s: the simulator's log gets the same grade as its run", async (name) => {
  const { here } = a;
  const file = `testcases/${name}.conf`;
  const run = (await runCli(here, file, '--json')).json() as { grade: unknown };
  const log = await runCli(here, 'grade', '--log', 'dbg.log', '--scenario', file, '--json');
  expect((log.json() as { grade: unknown }).grade).toEqual(run.grade);
});

test('a log loses the same points as its run, for the same reasons', async () => {
  const { here } = a;
  here.write('short.conf', 'MAX_NNB: 4\nCRUD_TEST: READ\n');
  const run = (await runCli(here, 'short.conf', '--json')).json() as { grade: { rows: object[] } };
  const log = await runCli(here, 'grade', '--log', 'dbg.log', '--scenario', 'short.conf', '--json');
  expect(log.code).toBe(1);
  const { grade } = log.json() as { grade: { rows: { points: number; of: number }[] } };
  expect(grade.rows.filter(({ points, of }) => points < of)).not.toEqual([]);
  // The grade of a run has no line numbers.
  const unnumbered = JSON.stringify(grade).replaceAll(/,"line":[0-9]+/g, '');
  expect(JSON.parse(unnumbered)).toEqual(run.grade);
});

describe('invalid input is rejected with a one-line error', () => {
  async function refused(...args: string[]): Promise<string> {
    const { code, stdout, stderr } = await runCli(a.here, 'grade', ...args);
    expect({ code, stdout }).toEqual({ code: 2, stdout: '' });
    expect(stderr).toMatch(/^[^\n]+\n$/);
    expect(stderr).not.toContain('internal error');
    return stderr;
  }

  test.each<[string, string | Uint8Array, string]>([
    ['an empty log', '', 'not a valid dbg.log: expected lines such as'],
    ['a header only', '131\n', 'not a valid dbg.log: expected lines such as'],
    [
      'a binary file',
      Buffer.alloc(10_000, '\u007fELF\u0000\u0001'),
      'not a valid dbg.log: expected lines such as',
    ],
    [
      'a log without a test',
      '131\n\n 1.0.0.0:0 [0] APP',
      'cannot determine which scenario produced this log from its file name or contents',
    ],
    [
      'a log of two tests',
      ' 1.0.0.0:0 [1] READ OPERATION KEY: k\n 1.0.0.0:0 [1] UPDATE OPERATION KEY: k',
      'cannot determine which scenario produced this log from its file name or contents',
    ],
  ])('%s, unless its scenario is given', async (_, content, problem) => {
    a.here.write('dbg.log', content);
    expect(await refused('--log', 'dbg.log')).toContain(`dbg.log: ${problem}`);
    const graded = await runCli(
      a.here,
      'grade',
      '--log',
      'dbg.log',
      '--scenario',
      'testcases/read.conf',
    );
    expect(graded.code).toBe(1);
    expect(graded.lastLine).toContain('Earned 0 of 40 points.');
  });

  test('a missing log', async () => {
    expect(await refused('--log', 'missing.log')).toBe(
      '--log: cannot read "missing.log": no such file or directory\n',
    );
    expect(await refused('--log', '')).toBe('--log: needs a value\n');
    expect(await refused('--log', 'two\nlines')).toContain('no such file');
  });

  test('a device or a pipe', async () => {
    expect(await refused('--log', '/dev/zero')).toBe('/dev/zero: not a regular file\n');
    execFileSync('mkfifo', [a.here.at('pipe.log')]);
    expect(await refused('--log', 'pipe.log')).toBe('pipe.log: not a regular file\n');
  });

  test('a 1 TiB file', async () => {
    a.here.write('dbg.log', '');
    truncateSync(a.here.at('dbg.log'), 2 ** 40);
    expect(await refused('--log', 'dbg.log')).toContain(
      'dbg.log: the file exceeds the size limit of 4294967296 bytes',
    );
  });

  test('a directory without logs', async () => {
    put(a.here, 'class/ann/notes.txt', 'none');
    put(a.here, 'class/bob/stats.log', '');
    put(a.here, 'class/bob/msgcount.log', '');
    expect(await refused('--log', 'class')).toMatch(
      /^class: no logs found; pass a directory that contains/,
    );
  });

  test.each<[string[], string]>([
    [['--log', 'x.log', '--seeds', '3'], '--seeds: this flag cannot be used with --log'],
    [
      ['testcases/read.conf', '--log', 'x.log'],
      'testcases/read.conf: this argument cannot be combined with --log',
    ],
    [
      ['--log', 'x.log', '--part', 'store'],
      '--part: to use this flag with --log, also pass --scenario',
    ],
    [['--log', 'x.log', '--json', '--csv'], '--csv: this flag cannot be combined with --json'],
    [
      ['--csv', 'testcases/read.conf'],
      '--csv: this flag cannot be used with scenario files; use it with --log',
    ],
    [
      ['--scenario', 'x.conf', 'testcases/read.conf'],
      '--scenario: this flag cannot be used with scenario files',
    ],
    [['dbg.log'], 'dbg.log: not a scenario; to grade a log, pass it to --log'],
    [['testcases'], '--log for logs, or --program for a submission'],
    [['--log'], 'log'],
    [['--log', 'a', '--log', 'b'], '--log: given more than once'],
    [['--log', 'testcases/read.conf', '--scenario', 'missing.conf'], 'missing.conf:1:1: cannot be'],
  ])('%j', async (args, problem) => {
    expect(await refused(...args)).toContain(problem);
  });
});

describe('a directory', () => {
  test('has one subdirectory per student, and each student gets a total', async () => {
    const { here } = a;
    put(here, 'class/bob/dbg.read.log', fullMarks('read').replace(/\n.*success at time 177.*/, ''));
    put(here, 'class/bob/dbg.create.log', fullMarks('create'));
    put(here, 'class/Ann/mp1/msgdropsinglefailure/dbg.log', fullMarks('msgdropsinglefailure'));
    put(here, 'class/Ann/mp1/multi/dbg.log', fullMarks('multifailure'));
    put(here, 'class/Ann/a/b/c/d/dbg.log', 'too deep');
    put(here, 'class/Ann/stats.log', 'nothing');
    put(here, 'class/Ann/msgcount.log', 'nothing');
    put(here, 'class/Ann/.git/read/dbg.log', fullMarks('read'));
    put(here, 'class/list.txt', 'Ann, bob');
    const result = await runCli(here, 'grade', '--log', 'class');
    expect(result.stderr).toBe('');
    expect(result.code).toBe(1);
    expect(result.firstLine).toBe('Grading class: 4 logs from 2 students');
    expect(result.lines.slice(1, -3).map(cells)).toEqual([
      ['student', 'scenario', 'points', 'of', 'details'],
      ['Ann', 'msgdropsinglefailure', '30', '30', 'mp1/msgdropsinglefailure/dbg.log'].map((cell) =>
        cell.startsWith('mp1') ? `Ann/${cell}` : cell,
      ),
      ['Ann', 'multifailure', '30', '30', 'Ann/mp1/multi/dbg.log'],
      ['Ann', 'membership', '60', '90', 'no graded log for singlefailure'],
      ['Ann', 'total', '60', '180'],
      ['bob', 'create', '3', '3', 'bob/dbg.create.log'],
      ['bob', 'read', '31', '40', 'bob/dbg.read.log', 'lost: T2'],
      ['bob', 'store', '34', '90', 'no graded log for delete, update'],
      ['bob', 'total', '34', '180'],
      ['', 'Ann/a/b/c/d', 'skipped: more than 3 levels deep'],
      ['', 'list.txt', 'skipped: not a directory'],
    ]);
    const why = './Application grade --log class/bob/dbg.read.log';
    expect(result.lines.at(-2)).toBe(`To see why the first failing log lost points, run: ${why}`);
    expect(result.lastLine).toBe(
      '1 of 4 logs from 2 students did not earn full points. 3 missing logs scored 0. Rerun: ./Application grade --log class',
    );
    expect((await runCliCommand(here, why)).stdout).toContain('T2: 9 points lost');
  });

  test('belongs to one student if it contains logs or subdirectories named after scenarios', async () => {
    const { here } = a;
    put(here, 'ann/create.log', fullMarks('create'));
    put(here, 'ann/more/dbg.log', fullMarks('delete'));
    put(here, 'bob/create/dbg.log', fullMarks('create'));
    put(here, 'bob/delete/dbg.log', fullMarks('delete'));
    for (const name of ['ann', 'bob']) {
      const { code, firstLine, lines } = await runCli(here, 'grade', '--log', name);
      expect(code).toBe(0);
      expect(firstLine).toBe(`Grading ${name}: 2 logs from 1 student`);
      expect(cells(lines.at(-3))).toEqual([name, 'total', '10', '90']);
    }
    expect((await runCli(here, 'grade', '--log', 'bob')).lastLine).toBe(
      '2 missing logs scored 0. Rerun: ./Application grade --log bob',
    );
  });

  test("may use the course's numbered logs, worth 90 points per assignment", async () => {
    const { here } = a;
    const handedIn = {
      ann: ['singlefailure', 'multifailure', 'msgdropsinglefailure'],
      bob: ['create', 'delete', 'read', 'update'],
    } as const;
    for (const [student, names] of Object.entries(handedIn)) {
      for (const [i, name] of names.entries()) {
        put(here, `class/${student}/dbg.${i}.log`, fullMarks(name));
      }
    }
    const { code, lines } = await runCli(here, 'grade', '--log', 'class');
    expect(code).toBe(0);
    const rows = lines.map(cells);
    expect(rows.filter(([student]) => student === 'ann').map(([, scenario]) => scenario)).toEqual([
      ...handedIn.ann,
      'membership',
      'total',
    ]);
    expect(rows).toContainEqual(['ann', 'membership', '90', '90']);
    expect(rows).toContainEqual(['bob', 'store', '90', '90']);
    const csv = (await runCli(here, 'grade', '--log', 'class', '--csv')).stdout;
    expect(csv).toContain('\r\nann,membership,90,90,,\r\nann,total,90,180,,\r\n');
  });

  test('is graded even if some logs are invalid or unreadable', async () => {
    const { here } = a;
    put(here, 'class/ann/dbg.log', fullMarks('read'));
    put(here, 'class/bob/dbg.log', Buffer.from([0, 255, 10, 27]));
    put(here, 'class/bob/secret.log', 'x');
    chmodSync(here.at('class/bob/secret.log'), 0);
    execFileSync('mkfifo', [here.at('class/bob/pipe.log')]);
    mkdirSync(here.at('class/cyd'));
    symlinkSync('..', here.at('class/ann/loop'));
    symlinkSync('../../testcases', here.at('class/bob/away'));
    symlinkSync('/etc/passwd', here.at('class/bob/link.log'));
    symlinkSync('ann', here.at('class/dan'));
    const { code, lines } = await runCli(here, 'grade', '--log', 'class');
    expect(code).toBe(1);
    const rows = lines.map(cells);
    expect(rows).toContainEqual(['ann', 'read', '40', '40', 'ann/dbg.log']);
    const noteOf = (log: string) => rows.find((row) => row.includes(log))?.at(-1);
    expect(noteOf('bob/dbg.log')).toMatch(/^not a valid dbg.log: expected lines such as/);
    expect(noteOf('bob/pipe.log')).toBe('not a regular file');
    expect(noteOf('bob/link.log')).toBe('symbolic links are not followed');
    expect(noteOf('dan')).toBe('symbolic links are not followed');
    expect(noteOf('cyd')).toBe('contains no .log file');
    for (const link of ['ann/loop', 'bob/away'])
      expect(noteOf(link)).toBe('skipped: symbolic links are not followed');
    // The superuser can read the file despite its mode.
    expect(noteOf('bob/secret.log')).toMatch(
      /^(cannot be read: permission denied|not a valid dbg.log: .*)$/,
    );
  });

  test('has a row for every entry, and only a student without a log fails', async () => {
    const { here } = a;
    put(here, 'class/ann/dbg.log', fullMarks('read'));
    const others = ['.dan/dbg.log', '__MACOSX/dbg.log', 'ann/mp1.zip', 'ann.tar.gz', 'cyd.pdf'];
    for (const path of others) put(here, `class/${path}`, 'x');
    const grade = (...flags: string[]) => runCli(here, 'grade', '--log', 'class', ...flags);
    const json = await grade('--json');
    expect(json.code).toBe(0);
    expect(JSON.parse(json.stdout)).toMatchObject({
      skipped: others.map((path) => ({ path: `class/${path.replace('/dbg.log', '')}` })),
    });
    put(here, 'class/bob.zip', 'PK');
    const csv = await grade('--csv');
    expect(csv.code).toBe(1);
    expect(csv.stdout).toContain('bob,,,,bob.zip,"an archive; extract it first"\r\nbob,total,0,90');
    expect(csv.stdout).toContain(',,,,cyd.pdf,skipped: not a directory');
    put(here, 'packed/bob.zip', 'PK');
    expect((await runCli(here, 'grade', '--log', 'packed')).stderr).toContain(
      'extract the archives',
    );
    expect((await runCli(here, 'grade', '--log', 'packed/bob.zip')).stderr).toContain(
      'extract it first',
    );
  });

  test('counts the worst of several logs of one scenario', async () => {
    const { here } = a;
    put(here, 'ann/1.log', fullMarks('read'));
    put(here, 'ann/2.log', fileOf(MINIMAL_LOGS.read.lines.slice(0, -1).map(({ text }) => text)));
    put(here, 'ann/3.log', fullMarks('read'));
    const { lines } = await runCli(here, 'grade', '--log', 'ann');
    const note = 'multiple logs were found for read; the lowest score is used';
    expect(cells(lines.at(-4))).toEqual(['ann', 'total', '37', '90', note]);
  });

  test('applies --scenario to every log', async () => {
    const { here } = a;
    put(here, 'class/ann/dbg.log', fullMarks('msgdropsinglefailure'));
    put(here, 'class/bob/dbg.log', '');
    const scenario = 'testcases/msgdropsinglefailure.conf';
    const { lines, lastLine } = await runCli(
      here,
      'grade',
      '--log',
      'class',
      '--scenario',
      scenario,
    );
    expect(cells(lines[2])).toEqual(['ann', 'msgdropsinglefailure', '30', '30', 'ann/dbg.log']);
    expect(cells(lines[4]).slice(0, 4)).toEqual(['bob', 'msgdropsinglefailure', '0', '30']);
    expect(lastLine).toContain(`Rerun: ./Application grade --log class --scenario ${scenario}`);
  });

  test('--json prints one document', async () => {
    const { here } = a;
    put(here, 'class/ann/read/dbg.log', fullMarks('read'));
    put(here, 'class/bob/dbg.log', '');
    const result = await runCli(here, 'grade', '--log', 'class', '--json');
    expect(result.code).toBe(1);
    expect(result.json()).toMatchObject({
      folder: 'class',
      logs: 2,
      passed: 1,
      again: './Application grade --log class',
      students: [
        {
          student: 'ann',
          points: 40,
          of: 40,
          severalLogsOf: [],
          assignments: [
            { assignment: 'store', points: 40, of: 90, noLogOf: ['create', 'delete', 'update'] },
          ],
          logs: [{ log: 'class/ann/read/dbg.log', scenario: 'read', grade: { points: 40 } }],
        },
        { student: 'bob', points: 0, of: 0, logs: [{ log: 'class/bob/dbg.log' }] },
      ],
    });
  });

  test('--csv is safe for spreadsheets', async () => {
    const { here } = a;
    put(here, 'class/=1+2, "x"/dbg.log', fullMarks('create'));
    put(here, 'class/ann\n/dbg.log', fullMarks('create'));
    const { code, stdout } = await runCli(here, 'grade', '--log', 'class', '--csv');
    expect(code).toBe(0);
    expect(stdout.split('\r\n')).toEqual([
      'student,scenario,points,of,log,note',
      `"'=1+2, ""x""",create,3,3,"'=1+2, ""x""/dbg.log",`,
      `"'=1+2, ""x""",store,3,90,,"no graded log for delete, read, update"`,
      `"'=1+2, ""x""",total,3,90,,`,
      String.raw`ann\u000a,create,3,3,ann\u000a/dbg.log,`,
      String.raw`ann\u000a,store,3,90,,"no graded log for delete, read, update"`,
      String.raw`ann\u000a,total,3,90,,`,
      '',
    ]);
  });

  test('with too many files fails only the affected student', async () => {
    const { here } = a;
    put(here, 'class/ann/dbg.log', fullMarks('create'));
    mkdirSync(here.at('class/bob'));
    for (let i = 0; i <= 10_000; i++) writeFileSync(here.at('class', 'bob', `${i}.txt`), '');
    const { code, lines } = await runCli(here, 'grade', '--log', 'class');
    expect(code).toBe(1);
    expect(lines.map(cells)).toContainEqual(['ann', 'create', '3', '3', 'ann/dbg.log']);
    expect(lines.map(cells)).toContainEqual([
      'bob',
      'bob',
      'the directory exceeds the limit of 10000 files; pass a directory that contains only logs',
    ]);
    const own: Result = await runCli(here, 'grade', '--log', 'class/bob');
    expect(own.code).toBe(2);
    expect(own.stderr).toBe(
      'class/bob: cannot be read: the directory exceeds the limit of 10000 files; pass a directory that contains only logs\n',
    );
  });
});

test("a student's name may contain a scenario name", async () => {
  const { here } = a;
  for (const student of ['ann', 'bob', 'team-update', '-delete-me']) {
    put(here, `class/${student}/dbg.log`, fullMarks('read'));
  }
  const { code, stdout } = await runCli(here, 'grade', '--log', 'class');
  expect(code).toBe(0);
  expect(stdout).toContain('4 logs from 4 students');
  const { stdout: csv } = await runCli(here, 'grade', '--log', 'class', '--csv');
  // The quote keeps spreadsheets from reading the name as a formula.
  expect(csv).toContain("\r\n'-delete-me,read,40,40,");
});

test('the printed command works for a log whose name begins with a dash', async () => {
  const { here } = a;
  here.write('-x.log', fullMarks('read'));
  const { lastLine } = await runCli(here, 'grade', '--log=-x.log');
  const again = / Rerun: (.*)$/.exec(lastLine)![1]!;
  expect((await runCliCommand(here, again)).lastLine).toBe(lastLine);
});
