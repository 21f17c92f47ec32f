import { mkdirSync, symlinkSync } from 'node:fs';
// This sets the program's name, so it must precede the modules of the CLI.
import { runCli } from '../support/run-cli';
import { RUN_FILE } from '../../src/history/saved-run';
import {
  type TempDirectory,
  tempDirectoryPerTest,
  LOGS,
  QUICK,
  type Result,
} from '../support/cli-program';

const a = tempDirectoryPerTest();

/** Expects a one-line error and exit code 2, with existing logs intact and no new files. */
async function expectRejected(here: TempDirectory, ...args: string[]): Promise<Result> {
  for (const log of LOGS) here.write(log, `${log} of an earlier run`);
  const before = here.list();
  const result = await runCli(here, ...args);
  expect(here.list()).toEqual(before);
  for (const log of LOGS) expect(here.read(log)).toBe(`${log} of an earlier run`);
  expect(result.stderr).toMatch(/^[^\n]+\n$/);
  expect(result.stderr).not.toMatch(/ at .*[/\\].*:\d+:\d+\)?$|Error:/m);
  expect(result.stdout).toBe('');
  expect(result.code).toBe(2);
  return result;
}

const MEMBERSHIP = 'MAX_NNB: 10\nSINGLE_FAILURE: 1\nDROP_MSG: 1\nMSG_DROP_PROB: 0.1\n';

const WRONG_VALUES: [string, string, string][] = [
  [
    'no nodes',
    'MAX_NNB: 0\nCRUD_TEST: CREATE\n',
    'x.conf:1:10: MAX_NNB cannot be "0": expected an integer',
  ],
  ['-5 nodes', 'MAX_NNB: -5\nCRUD_TEST: CREATE\n', 'x.conf:1:10: MAX_NNB cannot be "-5"'],
  ['1e3 nodes', 'MAX_NNB: 1e3\nCRUD_TEST: CREATE\n', 'x.conf:1:10: MAX_NNB cannot be "1e3"'],
  ['1001 nodes', 'MAX_NNB: 1001\nCRUD_TEST: CREATE\n', 'x.conf:1:10: MAX_NNB cannot be "1001"'],
  ['too many nodes', 'MAX_NNB: 99999999999\nCRUD_TEST: READ\n', 'an integer from 1 to 1000'],
  ['no value', 'MAX_NNB:\nCRUD_TEST: CREATE\n', 'x.conf:1:9: MAX_NNB cannot be ""'],
  ['a probability of 1.5', MEMBERSHIP.replace('0.1', '1.5'), 'x.conf:4:16: MSG_DROP_PROB'],
  ['a probability of -0.1', MEMBERSHIP.replace('0.1', '-0.1'), 'a number from 0 to 1'],
  ['a flag of 2', MEMBERSHIP.replace('DROP_MSG: 1', 'DROP_MSG: 2'), 'x.conf:3:11: DROP_MSG'],
  ['a flag of yes', MEMBERSHIP.replace('FAILURE: 1', 'FAILURE: yes'), 'x.conf:2:17: SINGLE_FAIL'],
  ['an unknown test', 'MAX_NNB: 10\nCRUD_TEST: UPSERT\n', 'CREATE, READ, UPDATE, DELETE'],
  [
    'a missing key',
    'CRUD_TEST: CREATE\n',
    'MAX_NNB is missing: expected an integer from 1 to 1000',
  ],
  [
    'a file with nothing to run',
    'MAX_NNB: 10\n',
    'CRUD_TEST is missing: expected one of CREATE, READ, UPDATE',
  ],
];

test.each(WRONG_VALUES)('rejects %s', async (_, text, expected) => {
  const { here } = a;
  here.write('x.conf', text);
  expect((await expectRejected(here, 'x.conf')).stderr).toContain(expected);
});

const WRONG_KEYS: [string, string, string][] = [
  [
    'a misspelled key',
    'MAX_NBB: 10\nCRUD_TEST: CREATE\n',
    'x.conf:1:1: unknown key "MAX_NBB", did',
  ],
  ['a misspelled key', '  max_nb: 10\n', 'x.conf:1:3: unknown key "max_nb", did you mean'],
  [
    'an unknown key',
    'MAX_NNB: 10\nCOLOUR: red\n',
    'x.conf:2:1: unknown key "COLOUR", expected one of',
  ],
  [
    'a duplicate key',
    `${QUICK}\nMAX_NNB: 9\n`,
    'x.conf:4:1: duplicate key MAX_NNB, first set on line 1',
  ],
  ['both names of a key', `${QUICK}NODES: 9\n`, 'x.conf:3:1: duplicate key MAX_NNB'],
  ['a line without a colon', 'MAX_NNB 10\n', 'x.conf:1:1: expected "KEY: value"'],
  ['a colon without a key', ': 10\n', 'x.conf:1:1: expected "KEY: value"'],
];

test.each(WRONG_KEYS)('rejects %s and reports its position', async (_, text, expected) => {
  const { here } = a;
  here.write('x.conf', text);
  expect((await expectRejected(here, 'x.conf')).stderr).toContain(expected);
});

const WRONG_FILES: [string, string | Uint8Array, string][] = [
  ['an empty file', '', 'x.conf:1:1: empty'],
  ['a file with only blank lines', ' \n\r\n\n', 'x.conf:1:1: empty'],
  ['a file with only comments', '# nothing\n', 'x.conf:1:1: empty'],
  ['a file with only a byte-order mark', '\ufeff', 'x.conf:1:1: empty'],
  ['a byte-order mark before a bad file', '\ufeffMAX_NBB: 10\n', 'x.conf:1:1: unknown key'],
  [
    'a binary file',
    Uint8Array.from([0x7f, 0x45, 0x4c, 0x46, 0, 0, 1]),
    'x.conf:1:1: unexpected control character',
  ],
  ['invalid UTF-8', Uint8Array.from([0x4d, 0xff]), 'x.conf:1:2: not UTF-8'],
  [
    'a huge file',
    QUICK + '#'.repeat(70_000),
    'x.conf:1:1: too large: a .conf file is limited to 65536 bytes',
  ],
  ['one long line', 'A'.repeat(60_000), 'x.conf:1:1: expected'],
];

test.each(WRONG_FILES)('rejects %s', async (_, content, expected) => {
  const { here } = a;
  here.write('x.conf', content);
  const { stderr } = await expectRejected(here, 'x.conf');
  expect(stderr).toContain(expected);
  expect(stderr.length).toBeLessThan(300);
});

test('rejects a missing file and names it', async () => {
  const { stderr } = await expectRejected(a.here, 'missing.conf');
  expect(stderr).toBe('missing.conf:1:1: cannot be read: no such file or directory\n');
});

test('reports a missing file in one line even if its name contains a newline', async () => {
  await expectRejected(a.here, 'two\nlines.conf');
});

test('rejects a directory', async () => {
  expect((await expectRejected(a.here, 'testcases')).stderr).toContain(
    'testcases:1:1: is a directory',
  );
});

test('rejects an empty name', async () => {
  await expectRejected(a.here, '');
});

test('runs nothing if the last of several files is invalid', async () => {
  const { here } = a;
  here.write('good.conf', QUICK);
  expect((await expectRejected(here, 'good.conf', 'missing.conf')).stderr).toContain(
    'missing.conf:1:1',
  );
});

test.each(['run', 'grade', 'validate'])('%s requires a scenario', async (command) => {
  const example = `or try ./Application ${command} testcases/create.conf`;
  expect((await expectRejected(a.here, command)).stderr).toContain(
    `no scenario given; see --help, ${example}`,
  );
});

test('suggests the correct order if the command follows the file', async () => {
  const { stderr } = await expectRejected(a.here, 'testcases/read.conf', 'grade', '--seeds', '3');
  expect(stderr).toBe(
    'grade: the command name must be the first argument: ./Application grade testcases/read.conf\n',
  );
});

test.each([
  ['schema', 'x'],
  ['init', 'x', 'y'],
])('%s rejects extra arguments', async (...args) => {
  await expectRejected(a.here, ...args);
});

const WRONG_FLAGS: [string, string[], string][] = [
  ['an unknown flag', ['--colour'], 'Unknown argument: colour'],
  ['a misspelled flag', ['--sed', '4'], 'Unknown argument: sed; did you mean --seed?'],
  ['an unknown short flag', ['-x'], 'Unknown argument: x'],
  [
    'an unknown part',
    ['--part', 'both'],
    '--part: invalid value "both": expected one of membership, store',
  ],
  ['a flag without its value', ['--seed'], '--seed: needs a value'],
  ['an empty switch', ['--faults='], '--faults: invalid value "": expected true or false'],
  ['an empty seed', ['--seed', ''], '--seed: needs a value'],
  ['an empty directory name', ['--out', ''], '--out: needs a value'],
  [
    'a seed with a newline',
    ['--seed', 'a\nb'],
    '--seed: the seed must be 1 to 200 printable characters',
  ],
  ['a seed that is too long', ['--seed', 'a'.repeat(201)], '--seed: the seed must be 1 to 200'],
  ['a repeated --seed', ['--seed', '1', '--seed', '2'], '--seed: given more than once'],
  ['a repeated --out', ['--out', 'a', '--out', 'b'], '--out: given more than once'],
  [
    '--seed with --seeds',
    ['--seed', '1', '--seeds', '3'],
    '--seed: this flag cannot be used with --seeds',
  ],
  [
    '--out with --seeds',
    ['--out', 'a', '--seeds', '3'],
    '--out: this flag cannot be used with --seeds',
  ],
  ['a flag with a dot', ['--out.x', 'y'], '--out'],
];

test.each(WRONG_FLAGS)('rejects %s', async (_, flags, expected) => {
  const { here } = a;
  here.write('good.conf', QUICK);
  expect((await expectRejected(here, 'good.conf', ...flags)).stderr).toContain(expected);
});

test.each([
  [['grade', '--sed', '4'], 'did you mean --seeds?'],
  [['locate', 'x', '--scenari', 'y'], 'did you mean --scenario?'],
  [['log', 'x', '--al'], 'did you mean --all?'],
  [['completion', 'bash', '--seed', '1'], 'use --help to list the options'],
])('suggests only flags of the given command: %j', async (args, hint) => {
  expect((await expectRejected(a.here, ...args)).stderr).toContain(hint);
});

test.each([
  ['grad', 'grade'],
  ['Grade', 'grade'],
  ['locat', 'locate'],
  ['logs', 'log'],
])('treats %s as a misspelled command', async (word, command) => {
  const problem = `no such command or file; did you mean ${command}?`;
  expect((await expectRejected(a.here, word, 'x.conf')).stderr).toBe(`${word}: ${problem}\n`);
});

test('does not treat an unrelated word or an existing file as a misspelled command', async () => {
  const { here } = a;
  expect((await expectRejected(here, 'scenario')).stderr).toBe(
    'scenario:1:1: cannot be read: no such file or directory\n',
  );
  here.write('grad', QUICK);
  expect((await runCli(here, 'grad', '--quiet')).code).toBe(0);
});

test.each(['5..1', '0', '1..', '..5', '1-5', 'all', '-3', '1..9999999999', '1e3'])(
  'rejects --seeds=%s',
  async (seeds) => {
    const { here } = a;
    here.write('good.conf', QUICK);
    const command = seeds === '5..1' ? 'grade' : 'run';
    const { stderr } = await expectRejected(here, command, 'good.conf', `--seeds=${seeds}`);
    expect(stderr).toContain(
      `--seeds: invalid value ${JSON.stringify(seeds)}: expected a count such as 200 or a range such as 1..200`,
    );
  },
);

describe('--out is rejected if it is', () => {
  beforeEach(() => {
    a.here.write('good.conf', QUICK);
  });

  test('an existing file', async () => {
    const { here } = a;
    here.write('taken', 'precious');
    const { stderr } = await expectRejected(here, 'good.conf', '--out', 'taken');
    expect(stderr).toBe('--out taken: cannot be written: a file with that name already exists\n');
    expect(here.read('taken')).toBe('precious');
  });

  test('a path below a file', async () => {
    const { here } = a;
    here.write('taken', 'precious');
    await expectRejected(here, 'good.conf', '--out', 'taken/logs/deep');
    expect(here.read('taken')).toBe('precious');
  });

  test('a dangling symlink', async () => {
    const { here } = a;
    symlinkSync('nowhere', here.at('link'));
    await expectRejected(here, 'good.conf', '--out', 'link');
  });

  if (process.platform === 'linux') {
    test('a directory that cannot be created', async () => {
      await expectRejected(a.here, 'good.conf', '--out', '/proc/x');
    });
  }

  test.each(LOGS)(
    'a directory in which %s is a directory, and the other logs stay intact',
    async (taken) => {
      const { here } = a;
      mkdirSync(here.at('logs', taken), { recursive: true });
      const others = LOGS.filter((log) => log !== taken);
      for (const log of others) here.write(`logs/${log}`, 'of an earlier run');
      const { stderr, code } = await runCli(here, 'good.conf', '--out', 'logs');
      expect(stderr).toMatch(/^--out logs: cannot be written: [^\n]+\n$/);
      expect(code).toBe(2);
      expect(here.list('logs')).toEqual(LOGS);
      const lost = others.filter((log) => here.read('logs', log) !== 'of an earlier run');
      expect(lost).toEqual([]);
    },
  );
});

describe('a .conf file', () => {
  const fingerprintOf = async (text: string) => {
    const { here } = a;
    here.write('x.conf', text);
    const { code, stderr, fingerprint } = await runCli(here, 'x.conf');
    expect(stderr).toBe('');
    expect(code).toBe(0);
    return fingerprint;
  };

  test('may have a byte-order mark, CRLF, whitespace, comments, any key order and key aliases', async () => {
    const plain = await fingerprintOf(QUICK);
    expect(await fingerprintOf(`\ufeff${QUICK}`)).toBe(plain);
    expect(await fingerprintOf(QUICK.replaceAll('\n', '\r\n'))).toBe(plain);
    expect(await fingerprintOf('# a test\n\n\tCRUD_TEST :CREATE \t\n\n  MAX_NNB:3 # three')).toBe(
      plain,
    );
    expect(await fingerprintOf('NODES: 3\nCRUD_TEST: CREATE')).toBe(plain);
  });
});

describe.each<[string, (text: string) => Buffer]>([
  ['UTF-8 with a byte-order mark', (text) => Buffer.from(`\ufeff${text}`)],
  [
    'UTF-16 with CRLF, as PowerShell writes it',
    (text) => Buffer.from(`\ufeff${text.replaceAll('\n', '\r\n')}`, 'utf16le'),
  ],
])('input encoded as %s', (_, save) => {
  /** Checks that a command prints the same output after `file` is re-encoded. */
  async function expectSameOutput(file: string, ...command: string[]): Promise<void> {
    const { here } = a;
    const before = await runCli(here, ...command);
    expect(before.stderr).toBe('');
    here.write(file, save(here.read(file)));
    expect(await runCli(here, ...command)).toEqual(before);
  }

  test('is accepted for scenarios', async () => {
    const { here } = a;
    here.write('x.conf', QUICK);
    here.write('x.yaml', 'name: caf\u00e9\nduration: 1s\ncluster: { nodes: 3 }\n');
    await expectSameOutput('x.conf', 'validate', 'x.conf');
    await expectSameOutput('x.yaml', 'validate', 'x.yaml');
  });

  test('is accepted for logs', async () => {
    const { here } = a;
    here.write('x.conf', QUICK);
    await runCli(here, 'x.conf');
    await expectSameOutput('dbg.log', 'log', 'dbg.log', '--all');
    await runCli(here, 'x.conf');
    await expectSameOutput('dbg.log', 'grade', '--log', 'dbg.log', '--json');
  });

  test('is accepted for saved runs', async () => {
    const { here } = a;
    here.write('x.conf', QUICK);
    await runCli(here, 'x.conf', '--save', 'kept');
    await expectSameOutput(`kept/${RUN_FILE}`, 'replay', 'kept');
  });
});

/** Other systems do not allow such names. */
const onLinux = process.platform === 'linux' ? describe : describe.skip;

onLinux('a directory whose name is not valid UTF-8', () => {
  const cause = 'a file or directory name in the path is not valid UTF-8; rename it\n';
  const folder = '"$(printf \'caf\\351\')"';

  beforeEach(() => {
    a.here.write('x.conf', QUICK);
    expect(a.here.shell(`mkdir ${folder} && cp x.conf ${folder}`).code).toBe(0);
  });

  // Node.js decodes the invalid byte in an argument as U+FFFD.
  test.each([
    ['caf\ufffd/x.conf', 'caf\ufffd/x.conf:1:1: cannot be read'],
    ['x.conf --out caf\ufffd/logs', '--out caf\ufffd/logs: cannot be written'],
    ['replay caf\ufffd', 'caf\ufffd: cannot be read'],
    ['run x.conf --protocol caf\ufffd/mine.js', 'caf\ufffd/mine.js: cannot be loaded'],
  ])('%s is rejected with the cause', async (args, problem) => {
    const before = a.here.list();
    expect(await runCli(a.here, ...args.split(' '))).toMatchObject({
      code: 2,
      stderr: `${problem}: ${cause}`,
    });
    expect(a.here.list()).toEqual(before);
  });
});
