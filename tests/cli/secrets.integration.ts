/** No output holds a secret of the run unless the user asks for it. */

import { chmodSync, globSync, mkdirSync, statSync } from 'node:fs';
import { saveRun } from '../../src/api/save-run';
import { runScenario } from '../../src/api/run-scenario';
import { viewLines } from '../../src/api/view-run';
import { RunSaver } from '../../src/cli/commands/run/run-saver';
import { loadScenario } from '../../src/inputs/load-scenario';
import type { SearchResults } from '../../src/search/results/outcomes';
import { tempDirectoryPerTest } from '../support/cli-program';
import { patchMethod } from '../support/patch-method';
import { runCli } from '../support/run-cli';

const KEY = 'made-up-key-0123456789';
const a = tempDirectoryPerTest();

afterEach(() => {
  jest.restoreAllMocks();
});

const cli = (command: string) => runCli(a.here, ...command.split(' '));
const view = (flags = '') => cli(`view s.yaml --no-open --out page.html${flags}`);
const modeOf = (name: string) => statSync(a.here.at(name)).mode & 0o777;

function program(code: string, keys = ''): void {
  a.here.write('s.yaml', `apps: [{ run: ./main.js, client: true${keys} }]`);
  a.here.write('main.js', `const fs = require('fs');\n${code}`);
}

/** Writes a program that logs its key, and fails with it. */
function leakyProgram(): void {
  a.here.write('.env', KEY);
  program(`const key = fs.readFileSync('.env', 'utf8'); console.log(key); throw new Error(key);`);
}

function leaksIn(directory: string): string[] {
  const files = globSync(`${directory}/**/*.*`, { cwd: a.here.path });
  expect(files).not.toEqual([]);
  return files.filter((file) => [KEY, btoa(KEY)].some((text) => a.here.read(file).includes(text)));
}

test('a page lists its data files, and names no file or package that the run did not use', async () => {
  for (const name of ['node_modules/unused-package', 'listed'])
    mkdirSync(a.here.at(name), { recursive: true });
  for (const name of ['.env', 'used.txt', 'unused.txt', 'listed/sibling.txt'])
    a.here.write(name, 'text');
  program(`fs.readFileSync(process.argv[2]); fs.readdirSync('listed');`, ', args: [unused.txt]');
  await view();
  a.here.write('s.yaml', a.here.read('s.yaml').replace('unused', 'used'));
  expect((await view()).stdout).toContain('Data files in the page: listed, used.txt\n');
  const [data] = /<script id="run".*/.exec(a.here.read('page.html'))!;
  expect(data.match(/unused[.-]\w+|\/app\/\.env|u0000\.env|sibling\.txt/g)).toEqual([
    'sibling.txt',
  ]);
});

test('a page with a secret needs the flag, and is private even if it replaces another', async () => {
  program('');
  await view();
  const before = a.here.read('page.html');
  leakyProgram();
  for (const refused of [await view(), await cli('run s.yaml --page page.html')]) {
    expect(refused.code).toBe(2);
    expect(refused.stderr).toMatch(/\n {2}\.env \(hidden\)\n.* --include-secrets\./);
  }
  expect(a.here.read('page.html')).toBe(before);
  await view(' --include-secrets');
  expect(a.here.read('page.html')).toContain(btoa(KEY));
  await cli('run s.yaml --page other.html --include-secrets');
  expect(['page.html', 'other.html'].map(modeOf)).toEqual([0o600, 0o600]);
});

test('imports, source maps, listings and variables count', async () => {
  const map = { version: 3, sources: ['.lib.ts'], names: [], mappings: 'AAAA' };
  a.here.write('lib.js', `exports.a = 1;\n//# sourceMappingURL=lib.map`);
  a.here.write('lib.map', JSON.stringify(map));
  a.here.write('.lib.ts', `export const a = 1; // ${KEY}`);
  a.here.write('keys.json', '{}');
  chmodSync(a.here.at('keys.json'), 0o600);
  mkdirSync(a.here.at('.keys'));
  jest.replaceProperty(process, 'env', { ...process.env, API_TOKEN: KEY });
  program(
    `require('./keys.json'); require('./lib'); fs.readdirSync('.keys');`,
    `, env: { A: ${KEY} }`,
  );
  expect((await view()).stderr.match(/(?<=^ {2})\S+/gm)).toEqual([
    '.keys',
    'keys.json',
    '.lib.ts',
    '$API_TOKEN',
  ]);
});

test.each([
  ['a synchronous', `require('./.key.json');`, ''],
  ['an async', `require('fs').readFileSync('.key.json');`, 'async: true,'],
])('the files of %s plug-in count', async (_, start, members) => {
  a.here.write('.key.json', '{}');
  a.here.write('s.yaml', 'protocol: ./p.js\nduration: 1s\ncluster: { nodes: 1 }');
  a.here.write(
    'p.js',
    `${start} module.exports = { name: 'p', ${members} ownsNode: true, messages: {},
      create: () => ({ onMessage() {} }) };`,
  );
  for (const { stderr } of [await view(), await cli('run s.yaml --save saved')])
    expect(stderr).toContain('.key.json (hidden)');
});

test.each([
  ['shrink s.yaml --out', ['out/shrunk.html', 'out/shrunk.svg', 'out/shrunk.txt']],
  ['run s.yaml --save', ['out/events.ndjson', 'out/run.json']],
  ['search s.yaml --no-faults --seeds 1 --no-shrink --out', ['out/search.json']],
])('%s writes secrets only with the flag', async (command, holders) => {
  leakyProgram();
  expect((await cli(`${command} out`)).stderr).toContain('.env (hidden)');
  expect(leaksIn('out')).toEqual([]);
  await cli(`${command} out --include-secrets`);
  expect(leaksIn('out').sort()).toEqual(holders);
  expect(holders.map(modeOf)).toEqual(holders.map(() => 0o600));
});

test('a saved run omits the names that a program gives to its assertions', async () => {
  a.here.write('.env', KEY);
  program(`require('ringsim/check').sometimes(true, fs.readFileSync('.env', 'utf8'));`);
  await cli('run s.yaml --save saved');
  expect(leaksIn('saved')).toEqual([]);
  expect((await cli('replay saved')).stdout).toMatch(/identical/i);
});

describe('the names of assertions in a saved search', () => {
  const SEARCH = 'search s.yaml --no-faults';
  const asserting = (code: string) => {
    a.here.write('.env', KEY);
    program(`const { always, sometimes } = require('ringsim/check');
const key = fs.readFileSync('.env', 'utf8'); always(true, 'ran'); ${code} fetch('http://api/');`);
    // A run in which no request succeeds would be undecided.
    a.here.write('api.js', `require('http').createServer((_, reply) => reply.end()).listen(80);`);
    a.here.write(
      's.yaml',
      'apps: [{ name: api, run: ./api.js }, { run: ./main.js, client: true }]',
    );
  };
  const found = async (command: string) => {
    const { code, stdout } = await cli(`${command} --no-shrink --json`);
    const { goals, failures } = JSON.parse(stdout) as SearchResults;
    return { code, goals, failures: failures.map(({ runs }) => runs) };
  };

  test('are omitted, and the failure can still be shrunk', async () => {
    asserting('sometimes(true, key); always(false, key);');
    await cli(`${SEARCH} --seeds 1 --no-shrink --out out`);
    expect(leaksIn('out')).toEqual([]);
    expect((await cli('search --merge out/search.json')).stdout).toContain('Minimal scenario');
  });

  test.each([
    ['a condition that only the first seed meets', 'sometimes(isFirst, key);', 0],
    ['a condition that only later seeds meet', 'sometimes(!isFirst, key);', 0],
    ['a condition that no seed meets', 'sometimes(true, key); sometimes(false, key + 2);', 1],
    ['two failures', 'always(false, key + isFirst);', 1],
    ['one failure', 'always(false, key);', 1],
  ])('still match for %s', async (_, code, exitCode) => {
    asserting('console.log(`<${Math.random()}>`);');
    await cli('run s.yaml --seed 1 --events log.ndjson');
    const [, first] = /<([\d.]+)>/.exec(a.here.read('log.ndjson'))!;
    asserting(`const isFirst = Math.random() === ${first!}; ${code}`);
    const whole = await found(`${SEARCH} --seeds 2`);
    expect(whole.code).toBe(exitCode);

    await found(`${SEARCH} --seeds 2 --shard 1/2 --out one`);
    await found(`${SEARCH} --seeds 2 --shard 2/2 --out two --include-secrets`);
    const merged = await found('search --merge one/search.json two/search.json');
    // The first shard becomes a search that was interrupted after one seed.
    const saved = JSON.parse(a.here.read('one/search.json')) as object;
    a.here.write('one/search.json', JSON.stringify({ ...saved, part: { first: 1, last: 2 } }));
    const resumed = await found('search --resume one/search.json');
    expect([merged, resumed]).toEqual([whole, whole]);
    expect(leaksIn('one')).toEqual([]);
  });
});

test('the outputs of a run are private until it is known to have no secret', async () => {
  program('console.log(1);');
  const modes: number[] = [];
  patchMethod(RunSaver, 'flush', (flush) => {
    return function (this: RunSaver) {
      modes.push(...globSync('{.,saved}/.*.tmp', { cwd: a.here.at('.') }).map(modeOf));
      flush.call(this);
    };
  });
  await cli('run s.yaml --save saved --events log.ndjson');
  expect(new Set(modes)).toEqual(new Set([0o600]));
  const outputs = ['log.ndjson', 'saved/events.ndjson', 'saved/run.json'];
  expect(outputs.map(modeOf)).toEqual(outputs.map(() => modeOf('s.yaml')));
});

test('a saved run and a saved search still work without their secrets', async () => {
  leakyProgram();
  await cli('run s.yaml --save saved');
  expect((await cli('replay saved')).stdout).toMatch(/identical/i);
  expect((await cli('explain saved')).stdout).toContain(KEY);
  await cli('search s.yaml --no-faults --seeds 1 --out out');
  expect(leaksIn('out')).toEqual([]);
  expect((await cli('search --merge out/search.json')).code).toBe(1);
  expect(leaksIn('shrunk')).toEqual([]);
});

test.each([
  ['private', 's.yaml', 0o600, ''],
  ['hidden', '.s.yaml', 0o644, ''],
  ['ignored', 's.yaml', 0o644, 's.yaml'],
])('the outputs of a scenario that is %s are private', async (_, file, mode, ignored) => {
  program(`throw new Error(process.env.KEY);`, `, env: { KEY: ${KEY} }`);
  a.here.write(file, a.here.read('s.yaml'));
  a.here.write('.gitignore', ignored);
  chmodSync(a.here.at(file), mode);
  await cli(`view ${file} --no-open --out out/page.html`);
  await cli(`explain ${file} --svg out/picture.svg`);
  await cli(`search ${file} --no-faults --seeds 1 --out out`);
  await cli(`search ${file} --no-faults --seeds 1`);
  const holders = [...leaksIn('out'), ...leaksIn('shrunk')];
  expect(holders).toEqual(expect.arrayContaining(['out/page.html', 'out/picture.svg']));
  expect(holders.filter((each) => modeOf(each) !== 0o600)).toEqual([]);
});

test('a report does not quote a file of the project', async () => {
  a.here.write('.env', `GREETING=hello\nKEY=${KEY}`);
  a.here.write(
    'api.js',
    `process.loadEnvFile();
    require('http').createServer((_, reply) => reply.end(process.env.GREETING)).listen(80);`,
  );
  program(
    `fetch('http://api/').then((reply) => reply.text()).then((text) => { throw new Error(text); });`,
  );
  a.here.write('s.yaml', 'apps: [{ name: api, run: ./api.js }, { run: ./main.js, client: true }]');
  const { stdout } = await cli('explain s.yaml --full');
  expect(stdout).toContain('read .env');
  expect(stdout).not.toContain(KEY.slice(-10));
});

test('a test writes secrets only with the variable', () => {
  leakyProgram();
  const page = a.here.write('page.html', '');
  const env = jest.replaceProperty(process, 'env', {
    ...process.env,
    RINGSIM_EXPLAIN: a.here.at(page),
  });
  a.here.write('main.js', a.here.read('main.js').replace(`'.env'`, `__dirname + '/.env'`));
  a.here.write('s.yaml', `${a.here.read('s.yaml')}\nexpectFailure: [appsPass]`);
  const run = runScenario(loadScenario(a.here.at('s.yaml')));
  expect(viewLines(run).join()).toContain('RINGSIM_INCLUDE_SECRETS=yes');
  saveRun(run, a.here.at('saved'));
  expect([a.here.read(page), leaksIn('saved')]).toEqual(['', []]);
  env.replaceValue({ ...process.env, RINGSIM_INCLUDE_SECRETS: 'yes' });
  viewLines(run);
  expect([a.here.read(page).includes(btoa(KEY)), modeOf(page)]).toEqual([true, 0o600]);
});
