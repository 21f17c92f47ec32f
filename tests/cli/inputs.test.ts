import { mkdirSync, symlinkSync } from 'node:fs';
import { RUN_FILE } from '../../src/cli/files/saved-run-file';
import { ask } from '../support/ask-program';
import { folderPerTest, QUICK } from '../support/cli-program';

const a = folderPerTest();

/** Where a scenario is read from, by the name that is given for it, and what would overwrite it. */
test.each<[what: string, scenario: string, flags: readonly string[], expected: string]>([
  ['--events', 'x.conf', ['--events', 'x.conf'], '--events x.conf: would overwrite x.conf'],
  [
    '--events by another path',
    'x.conf',
    ['--events', './sub/../x.conf'],
    '--events ./sub/../x.conf: would overwrite x.conf',
  ],
  [
    '--events through a link to it',
    'x.conf',
    ['--events', 'link.conf'],
    '--events link.conf: would overwrite link.conf',
  ],
  [
    '--events at what a link that is given leads to',
    'link.conf',
    ['--events', 'x.conf'],
    '--events x.conf: would overwrite x.conf',
  ],
  [
    '--events in a folder by its link',
    'x.conf',
    ['--events', 'here/x.conf'],
    'here/x.conf, an input',
  ],
  ['--out', 'sub/dbg.log', ['--out', 'sub'], '--out sub: would overwrite sub/dbg.log'],
  ['the logs themselves', 'stats.log', [], '--out .: would overwrite stats.log'],
  ['--save', 'sub/run.json', ['--save', 'sub'], '--save sub: would overwrite sub/run.json'],
])('%s never writes over a scenario', async (_, scenario, flags, expected) => {
  const { here } = a;
  mkdirSync(here.at('sub'));
  symlinkSync('.', here.at('here'));
  symlinkSync('x.conf', here.at('link.conf'));
  const files = ['x.conf', 'sub/dbg.log', 'sub/run.json', 'stats.log'];
  for (const name of files) here.write(name, QUICK);
  const before = [here.list(), here.list('sub')];
  const { code, stdout, stderr } = await ask(here, 'run', scenario, ...flags);
  expect(stderr).toContain(expected);
  expect(stderr).toMatch(/^[^\n]+, an input file\n$/);
  expect({ code, stdout }).toEqual({ code: 2, stdout: '' });
  for (const name of files) expect(here.read(name)).toBe(QUICK);
  expect([here.list(), here.list('sub')]).toEqual(before);
});

test('of several scenarios none is written over by the logs of another', async () => {
  const { here } = a;
  mkdirSync(here.at('x'));
  here.write('x.conf', QUICK);
  here.write('x/stats.log', QUICK);
  const { code, stderr } = await ask(here, 'run', 'x.conf', 'x/stats.log');
  expect(stderr).toBe('--out x: would overwrite x/stats.log, an input file\n');
  expect(code).toBe(2);
  expect(here.read('x/stats.log')).toBe(QUICK);
});

test('--events is no other name for a file that the run itself writes', async () => {
  const { here } = a;
  here.write('x.conf', QUICK);
  symlinkSync('.', here.at('here'));
  const { code, stderr } = await ask(here, 'run', 'x.conf', '--events', 'here/dbg.log');
  expect(stderr).toBe('--events here/dbg.log: the run itself writes that file\n');
  expect(code).toBe(2);
});

test('an earlier file of events is written anew', async () => {
  const { here } = a;
  here.write('x.conf', QUICK);
  here.write('e', 'old');
  expect((await ask(here, 'run', 'x.conf', '--events', 'e')).code).toBe(0);
  expect(here.read('e')).toMatch(/^\{"format":"ringsim events"/);
});

describe.each<[string, (text: string) => Buffer]>([
  ['with a byte-order mark', (text) => Buffer.from(`\ufeff${text}`)],
  [
    'as "Unicode" of Windows, and as its PowerShell writes it',
    (text) => Buffer.from(`\ufeff${text.replaceAll('\n', '\r\n')}`, 'utf16le'),
  ],
])('text that is saved %s is read', (_, save) => {
  /** What a command says of a file, and what of the same file saved otherwise. */
  async function saidOf(file: string, ...command: string[]): Promise<void> {
    const { here } = a;
    const before = await ask(here, ...command);
    expect(before.stderr).toBe('');
    here.write(file, save(here.read(file)));
    expect(await ask(here, ...command)).toEqual(before);
  }

  test('scenarios', async () => {
    const { here } = a;
    here.write('x.conf', QUICK);
    here.write('x.yaml', 'name: caf\u00e9\nduration: 1s\ncluster: { nodes: 3 }\n');
    await saidOf('x.conf', 'validate', 'x.conf');
    await saidOf('x.yaml', 'validate', 'x.yaml');
  });

  test('logs', async () => {
    const { here } = a;
    here.write('x.conf', QUICK);
    await ask(here, 'x.conf');
    await saidOf('dbg.log', 'log', 'dbg.log', '--all');
    await ask(here, 'x.conf');
    await saidOf('dbg.log', 'grade', '--log', 'dbg.log', '--json');
  });

  test('runs that were kept', async () => {
    const { here } = a;
    here.write('x.conf', QUICK);
    await ask(here, 'x.conf', '--save', 'kept');
    await saidOf(`kept/${RUN_FILE}`, 'replay', 'kept');
  });
});
