import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import { join } from 'node:path';
import { runCli, runCliCommand, captureOutput } from '../../../support/run-cli';
import {
  APPLICATION,
  ENVIRONMENT,
  type TempDirectory,
  tempDirectoryPerTest,
  ROOT,
} from '../../../support/cli-program';
import { gradeProgramCommand } from '../../../../src/cli/commands/grade/grade-program';
import { runRoundRobin, ScenarioRuns } from '../../../../src/course/submissions/program-runs';
import { readCourseScenarios } from '../../../../src/cli/files/scenario-file';
import { fileOf, REFERENCE_LOGS, type ReferenceName } from '../../../course/grade/reference-logs';

/** A clock that advances only when it is waited for. */
const mockClock = { now: 0, waits: [] as number[] };
jest.mock('node:timers/promises', () => ({
  setTimeout: (ms: number) => {
    mockClock.waits.push(ms);
    mockClock.now += ms;
    return Promise.resolve();
  },
}));

const a = tempDirectoryPerTest();

beforeEach(() => {
  Object.assign(mockClock, { now: 1_700_000_000_400, waits: [] });
  jest.spyOn(Date, 'now').mockImplementation(() => mockClock.now);
  mkdirSync(a.here.at('tmp'));
  jest.spyOn(os, 'tmpdir').mockReturnValue(a.here.at('tmp'));
});

afterEach(() => {
  jest.restoreAllMocks();
});

const MAKEFILE = `Application: program.sh
	cp program.sh Application
	chmod +x Application
clean:
	rm -f Application
`;
/** Prologue of each fake program. `$log` is a full-marks log, and `$run` is the run number. */
const START = `#!/bin/sh
name=\${1##*/}
log=logs/\${name%.conf}.log
echo >> runs
run=$(wc -l < runs)
`;

/** Creates a student directory with a fake program and a full-marks log for each scenario. */
function put(here: TempDirectory, names: readonly ReferenceName[], script: string): void {
  for (const folder of ['', 'testcases', 'logs'])
    mkdirSync(here.at('mp', folder), { recursive: true });
  for (const name of names) {
    cpSync(join(ROOT, 'testcases', `${name}.conf`), here.at('mp', 'testcases', `${name}.conf`));
    const log = fileOf(REFERENCE_LOGS[name].lines.map(({ text }) => text));
    writeFileSync(here.at('mp', 'logs', `${name}.log`), log);
  }
  writeFileSync(here.at('mp', 'Makefile'), MAKEFILE);
  writeFileSync(here.at('mp', 'program.sh'), START + script);
}

function contentOf(folder: string): string[] {
  const files = readdirSync(folder, { recursive: true, withFileTypes: true });
  return files.filter((file) => file.isFile()).map(({ name }) => name);
}

const cells = (line: string) => line.split(/ {2,}/);

test('reports the distribution of points and explains the worst run', async () => {
  const { here } = a;
  const script = `case $run in
    2) grep -v ' 1.0.0.0:0 .*removed' $log > dbg.log;;
    3) cp $log dbg.log; echo 'no such node' >&2; kill -SEGV $$;;
    *) cp $log dbg.log;;
  esac`;
  put(here, ['singlefailure'], script);
  const before = contentOf(here.at('mp'));
  const { code, stdout, stderr, lines } = await runCli(
    here,
    'grade',
    '--program',
    'mp',
    '--runs',
    '4',
  );
  expect({ code, stderr }).toEqual({ code: 1, stderr: '' });
  expect(lines.slice(0, 6).map(cells)).toEqual([
    ['Building a copy of mp, then running singlefailure (4 runs, about 1 s each)'],
    ['scenario', 'test', 'min', 'median', 'max', 'of', 'pass rate'],
    ['singlefailure', 'join', '0', '10', '10', '10', '75.0%'],
    ['singlefailure', 'completeness', '0', '5', '10', '10', '50.0%'],
    ['singlefailure', 'accuracy', '0', '10', '10', '10', '75.0%'],
    ['membership', 'total', '0', '25', '30', '30', '50.0%'],
  ]);
  expect(stdout).toContain(`
singlefailure: 1 of 4 runs crashed (SIGSEGV)
singlefailure: the worst run (run 3) earned 0 of 30 points because it crashed (SIGSEGV)
Last line of stderr: no such node
`);
  expect(lines.at(-1)).toBe(
    '2 of 4 runs did not earn all 30 points. Rerun: ./Application grade --program mp --runs 4',
  );
  expect(contentOf(here.at('mp'))).toEqual(before);
});

test('keeps the log of the worst run and lists its missing lines', async () => {
  const { here } = a;
  put(
    here,
    ['read'],
    `if [ $run = 2 ]; then grep -v 'server.* time 176' $log; else cat $log; fi > dbg.log`,
  );
  const { code, stdout } = await runCli(here, 'grade', '--program', 'mp', '--runs', '2');
  expect(code).toBe(1);
  const [, again = ''] =
    /^The log of this run was saved\. To grade it again, run: (.*)$/m.exec(stdout) ?? [];
  const graded = await runCliCommand(here, again);
  expect(graded.lastLine).toContain('Earned 31 of 40 points.');
  const lost = /^T2: 9 points lost\n( .*\n)+/m.exec(graded.stdout)![0];
  expect(lost).toContain('missing  A [176] server: read success at time 176');
  expect(stdout).toContain(`read: the worst run (run 2) earned 31 of 40 points\n${lost}`);
  // All other temporary files are removed.
  expect(here.list('tmp')).toEqual([expect.stringMatching(/^ringsim-worst-/)]);
});

test('each run starts in a different second, across scenarios', async () => {
  const { here } = a;
  put(here, ['create', 'delete'], 'cp $log dbg.log');
  const { code, lastLine } = await runCli(here, 'grade', '--program', 'mp', '--runs', '2');
  expect(lastLine).toBe(
    'All 2 runs earned all 10 points. Rerun: ./Application grade --program mp --runs 2',
  );
  expect(code).toBe(0);
  expect(mockClock.waits).toEqual([600, 1000, 1000]);
  expect(here.list('tmp')).toEqual([]);
});

describe("a program's background processes", () => {
  /** Reads a named pipe, which reaches EOF once every writer has exited. */
  async function reader(
    here: TempDirectory,
  ): Promise<{ read: Promise<unknown>; ended: Promise<unknown> }> {
    const { stdout } = spawn('sh', ['-c', 'mkfifo pipe && echo && cat pipe'], { cwd: here.path });
    await once(stdout, 'data');
    return { read: once(stdout, 'data'), ended: once(stdout, 'close') };
  }

  test('are killed when the run ends', async () => {
    const { here } = a;
    put(here, ['create'], 'exec 3> ../../../pipe; echo >&3; sleep 100 & cp $log dbg.log');
    const { ended } = await reader(here);
    expect((await runCli(here, 'grade', '--program', 'mp', '--runs', '1')).code).toBe(0);
    await ended;
  });

  test('are killed on SIGINT, which also removes the working copy', async () => {
    const { here } = a;
    put(here, ['create'], 'exec 3> ../../../pipe; echo >&3; sleep 100');
    const { read, ended } = await reader(here);
    const child = spawn(process.execPath, [APPLICATION, 'grade', '--program', 'mp'], {
      cwd: here.path,
      env: { ...ENVIRONMENT, TMPDIR: here.at('tmp') },
    });
    await read;
    child.kill('SIGINT');
    expect(await once(child, 'close')).toEqual([130, null]);
    await ended;
    expect(here.list('tmp')).toEqual([]);
  });
});

describe('a failed run scores zero regardless of its log', () => {
  test.each([
    ['cp $log dbg.log; exit 139', 'crashed (exit code 139)'],
    ['cp $log dbg.log; exec sleep 100', 'timed out after 0.2 s'],
    ['cp $log dbg.log; exec cat /dev/zero > more', 'exceeded the 1 MB file size limit'],
    ['exit 0', 'did not write dbg.log'],
    ['mkdir dbg.log', 'wrote an unreadable dbg.log'],
  ])('%s', async (script, failure) => {
    const { here } = a;
    put(here, ['create'], script);
    const flags = { program: 'mp', runs: '1', part: undefined, json: true };
    // Only the program that must time out gets a limit that a busy machine could reach.
    const limits = { seconds: failure.startsWith('timed out') ? 0.2 : 3600, megabytes: 1 };
    const result = await captureOutput(here, () => gradeProgramCommand(flags, limits));
    expect(result.code).toBe(1);
    expect(result.json()).toMatchObject({
      program: 'mp',
      part: 'store',
      scenarios: [
        {
          scenario: 'create',
          of: 3,
          max: 0,
          tests: [{ test: 'create', max: 0, passed: 0, runs: 1 }],
          failures: [{ failure, runs: 1 }],
          worst: { run: 1, points: 0, failure },
        },
      ],
      total: { of: 3, max: 0, passed: 0, runs: 1 },
      again: './Application grade --program mp --runs 1',
    });
  });

  test('grading stops after three consecutive timeouts', async () => {
    const { here } = a;
    put(here, ['create'], 'exec sleep 100');
    const flags = { program: 'mp', runs: '9', part: undefined, json: false };
    const { code, lines } = await captureOutput(here, () =>
      gradeProgramCommand(flags, { seconds: 0.05, megabytes: 1 }),
    );
    expect(code).toBe(1);
    expect(lines[1]).toBe('Stopped after 3 of 9 runs because of repeated timeouts.');
  });

  test('grading continues after occasional timeouts', async () => {
    const { here } = a;
    const [conf] = readCourseScenarios([join(ROOT, 'testcases', 'create.conf')], undefined);
    const scenario = new ScenarioRuns('create', conf!, here.at('logs'));
    const tooLate = [true, true, false, true, true, false, true];
    const run = () =>
      Promise.resolve({
        log: undefined,
        failure: 'failed',
        isTimedOut: tooLate[scenario.runs.length]!,
        lastError: '',
      });
    await runRoundRobin({ run }, [scenario], tooLate.length, { seconds: 0.2, megabytes: 1 }, () =>
      Promise.resolve(),
    );
    expect(scenario.runs).toHaveLength(tooLate.length);
  });

  test("an ordinary nonzero exit code costs no points, as in the course's grader", async () => {
    const { here } = a;
    put(here, ['create'], 'cp $log dbg.log; exit 1');
    expect((await runCli(here, 'grade', '--program', 'mp', '--runs', '1')).code).toBe(0);
  });
});

describe('invalid input is rejected', () => {
  async function refused(...args: string[]): Promise<string> {
    const { code, stderr } = await runCli(a.here, 'grade', ...args);
    expect(code).toBe(2);
    expect(a.here.list('tmp')).toEqual([]);
    return stderr;
  }

  test('a program that does not build, with the first errors', async () => {
    put(a.here, ['create'], '');
    const line = 'MP1Node.cpp:7:1: error: expected a semicolon';
    a.here.write('mp/Makefile', `all:\n\t@echo '$(CURDIR)/${line}' >&2\n\t@false\nclean:\n`);
    expect(await refused('--program', 'mp')).toBe(
      `mp: build failed: make exited with code 2\n${line}\n`,
    );
    a.here.write('mp/Makefile', 'all:\n\ttrue\n');
    expect(await refused('--program', 'mp')).toBe(
      'mp: make did not produce a program named Application\n',
    );
    a.here.write('mp/Makefile', 'all:\n\techo > Application\n');
    expect(await refused('--program', 'mp')).toContain('mp: cannot execute Application: ');
  });

  test('a missing directory, or one without course scenarios', async () => {
    expect(await refused('--program', 'none')).toBe(
      'none: not a directory: pass the directory that contains the Makefile\n',
    );
    mkdirSync(a.here.at('mp'));
    expect(await refused('--program', 'mp')).toContain(
      "contains none of the course's scenario files (single",
    );
    put(a.here, ['create'], '');
    expect(await refused('--program', 'mp', '--part', 'membership')).toContain(
      "contains none of the course's scenario files (singlefailure.conf, ",
    );
  });

  test.each<[string[], string]>([
    [['--runs', '0'], '--runs: must be an integer from 1 to 1000, got "0"'],
    [['--runs', '1', '--runs', '2'], '--runs: given more than once'],
    [['--log', 'x'], '--log: this flag cannot be used with --program'],
    [['--seeds', '3'], '--seeds: this flag cannot be used with --program'],
    [['--csv'], '--csv: this flag cannot be used with --program'],
    [
      ['testcases/create.conf'],
      'testcases/create.conf: this argument cannot be combined with --program',
    ],
  ])('%j', async (args, problem) => {
    expect(await refused('--program', 'mp', ...args)).toContain(problem);
  });

  test('--runs without a program', async () => {
    expect(await refused('testcases/create.conf', '--runs', '3')).toContain(
      '--runs: this flag cannot be used with scenario files; use it with --program',
    );
  });
});

test('if both assignments have scenarios, the source files determine the assignment', async () => {
  const { here } = a;
  put(here, ['create', 'singlefailure'], 'cp $log dbg.log');
  const graded = async (...args: string[]) =>
    (await runCli(here, 'grade', '--program', 'mp', '--runs', '1', ...args)).firstLine;
  expect(await graded()).toContain('running singlefailure (1 run,');
  expect(await graded('--part', 'store')).toContain('running create (1 run,');
  here.write('mp/MP2Node.cpp', '');
  expect(await graded()).toContain('running create (1 run,');
});

describe("a student's code", () => {
  beforeEach(() => {
    jest.replaceProperty(process, 'env', { ...process.env, GRADER: 'hunter2', CXXFLAGS: '-O1' });
  });

  test('is built and run with only the variables that a build needs', async () => {
    const { here } = a;
    put(here, ['create'], `env > '${here.at('run.env')}'`);
    writeFileSync(here.at('mp', 'Makefile'), `${MAKEFILE}\tenv > '${here.at('make.env')}'\n`);
    await runCli(here, 'grade', '--program', 'mp', '--runs', '1');
    for (const name of ['make.env', 'run.env']) {
      expect(here.read(name)).toContain('CXXFLAGS=-O1');
      expect(here.read(name)).not.toContain('hunter2');
    }
  });

  test('does not see the others as a plug-in', () => {
    const { here } = a;
    writeFileSync(here.at('mine.js'), 'throw new Error(`sees ${process.env.GRADER}`);');
    const words = ['grade', 'testcases/singlefailure.conf', '--protocol', 'mine.js'];
    expect(here.runWith({ GRADER: 'hunter2' }, ...words).stderr).toContain('sees undefined');
  });
});
