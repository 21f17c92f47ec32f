import { spawnSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { runCli } from '../../../support/run-cli';
import { type TempDirectory, tempDirectoryPerTest } from '../../../support/cli-program';
import { COMMANDS, flagsOf, runShell, writeScript } from '../../support/shell-completion';

const a = tempDirectoryPerTest();

/** Returns bash's completions for the last of `words`. */
async function inBash(here: TempDirectory, ...words: string[]): Promise<string[]> {
  const script = `source ./${await writeScript(here, 'bash')} && shift
    COMP_WORDS=("$@") COMP_CWORD=$(($# - 1))
    "$(complete -p "\${1##*/}" | sed 's/.*-F \\([^ ]*\\) .*/\\1/')"
    printf '%s\\n' "\${COMPREPLY[@]}"`;
  return runShell(here, 'bash', ['--norc', '-c', script, 'bash', 'shift', ...words]).sort();
}

const hasBash = spawnSync('bash', ['--version']).status === 0;

(hasBash ? describe : describe.skip)('bash completes', () => {
  beforeEach(() => {
    const { here } = a;
    for (const folder of ['logs', 'my logs']) mkdirSync(here.at(folder));
    for (const file of ['my x.conf', 'dbg.log', 'stats.log', 'notes.txt', 'mine.js'])
      here.write(file, '');
    here.write('logs/dbg.log', '');
  });

  test.each(['./Application', 'Application', 'ringsim', '/usr/bin/ringsim'])(
    'the commands and scenarios of %s',
    async (program) => {
      const found = await inBash(a.here, program, '');
      const others = ['logs', 'my logs', 'my x.conf', 'testcases'];
      expect(found).toEqual([...COMMANDS, ...others].sort());
    },
  );

  test.each(COMMANDS)('every flag of %s', async (command) => {
    expect(await inBash(a.here, './Application', command, '--')).toEqual(
      await flagsOf(a.here, command),
    );
  });

  test('the flags of run if no command is given', async () => {
    const flags = await flagsOf(a.here, 'run');
    expect(await inBash(a.here, './Application', '-')).toEqual(flags);
    expect(await inBash(a.here, './Application', 'x.conf', '--')).toEqual(flags);
  });

  const LOGS_AND_FOLDERS = ['dbg.log', 'logs', 'my logs', 'testcases'];
  const FOLDERS = ['logs', 'my logs', 'testcases'];
  test.each([
    [['gr'], ['grade']],
    [
      ['grade', ''],
      ['logs', 'my logs', 'my x.conf', 'testcases'],
    ],
    [['run', 'testcases/rea'], ['testcases/read.conf']],
    [
      ['run', 'x.conf', "'my"],
      ['my logs', 'my x.conf'],
    ],
    [
      ['grade', '--part', ''],
      ['membership', 'store'],
    ],
    [['x.conf', '--part', 's'], ['store']],
    [
      ['x.conf', '--part', '='],
      ['membership', 'store'],
    ],
    [['x.conf', '--part', '=', 'm'], ['membership']],
    [['x.conf', '--out', ''], FOLDERS],
    [['x.conf', '--save', ''], FOLDERS],
    [
      ['x.conf', '--protocol', ''],
      ['logs', 'mine.js', 'my logs', 'testcases'],
    ],
    [
      ['explain', ''],
      ['logs', 'my logs', 'my x.conf', 'testcases'],
    ],
    [['x.conf', '--seed', ''], []],
    [['locate', 'lo'], []],
    [['cluster', '--data-dir', ''], FOLDERS],
    [
      ['locate', 'x', '--scenario', 'my'],
      ['my logs', 'my x.conf'],
    ],
    [['log', ''], LOGS_AND_FOLDERS],
    [['log', 'logs/'], ['logs/dbg.log']],
    [['log', '--node', ''], []],
    [
      ['completion', ''],
      ['bash', 'zsh'],
    ],
  ])('%j', async (words, expected) => {
    expect(await inBash(a.here, './Application', ...words)).toEqual(expected);
  });
});

test.each(['bash', 'zsh'])('the %s script lists every command and flag', async (shell) => {
  const { stdout } = await runCli(a.here, 'completion', shell);
  for (const command of COMMANDS) {
    expect(stdout).toContain(`    ${command}`);
    for (const flag of await flagsOf(a.here, command)) expect(stdout).toContain(flag);
  }
});

test.each([
  [[], /^\.\/Application: no shell given; see --help, or try \.\/Application completion bash\n$/],
  [['fish'], /^shell: invalid value "fish": expected one of bash, zsh\n$/],
  [
    ['bash', 'zsh'],
    /^\.\/Application: the completion command requires a shell name, bash or zsh; for example: [^\n]+\n$/,
  ],
])('rejects %j', async (args, expected) => {
  const { code, stdout, stderr } = await runCli(a.here, 'completion', ...args);
  expect(stderr).toMatch(expected);
  expect({ code, stdout }).toEqual({ code: 2, stdout: '' });
});
