import { mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { cluster, loadScenario, runScenario } from '../../src';
import { pluginsIn } from '../../src/scenario/model/cluster-plugins';
import { tempDirectoryPerTest } from '../support/cli-program';
import { runCli } from '../support/run-cli';
import { sweep } from '../support/trials';

const a = tempDirectoryPerTest();

function write(name: string, text: string): void {
  mkdirSync(dirname(a.here.at(name)), { recursive: true });
  a.here.write(name, text);
}

/** `create` has the body `body`, which can call `note`. */
function load(body: string, { yaml = '', members = '', file = 'mine.mjs', top = '' } = {}) {
  write(
    file,
    `import fs from 'node:fs'; import { fields } from 'ringsim'; ${top}
    const text = (path) => fs.existsSync(path) ? fs.readFileSync(path, 'latin1') : null;
    export default { name: 'mine', async: true, ownsNode: true,
      events: { noted: { fields: { value: fields.json() } } },
      create(host) {
        const note = (value) => host.record({ kind: 'noted', value });
        (async () => { ${body} })();
        return { inspect: () => ({}) };
      }, ${members} };`,
  );
  write('x.yaml', `protocol: ${file}\nduration: 1s\ncluster: { nodes: 2 }\n${yaml}`);
  return loadScenario(a.here.at('x.yaml'));
}

function notesOf(scenario: ReturnType<typeof load>, seed = 1) {
  const events = runScenario(scenario, { seed }).events.where({ kind: 'storeEvent', node: 'n1' });
  return events.map(({ fields }) => fields['value']);
}

const crash = (more = '') =>
  `faults: [{ at: 50ms, crash: { nodes: n1, restartAfter: 10ms${more} } }]`;
const SYNC = `const sync = (path) => fs.fsyncSync(fs.openSync(path));`;

describe('after a restart', () => {
  /** Returns the files `d/a`, `d/b` and `e/a`, of which only the first existed, durably, before `work`. */
  function survivors(work: string, fault: string, seeds = 1): string[] {
    const scenario = load(
      `${SYNC} if (host.boot > 1) return note(['d/a', 'd/b', 'e/a'].map(text).map(String).join());
      fs.mkdirSync('d'); fs.mkdirSync('e'); fs.writeFileSync('d/a', 'old'); ['.', 'd', 'd/a'].forEach(sync); ${work}`,
      { yaml: crash(fault) },
    );
    const all = Array.from({ length: seeds }, (_, seed) => String(notesOf(scenario, seed)[0]));
    return [...new Set(all)].sort();
  }
  const NEW = `fs.writeFileSync('d/b', 'new');`;

  test.each([
    [NEW, '', 'old,new,null'],
    [NEW, ', wipe: true', 'null,null,null'],
    [`${NEW} sync('d/b'); sync('e'); sync('.')`, ', unsynced: lost', 'old,null,null'],
    [`${NEW} sync('d')`, ', unsynced: lost', 'old,,null'],
    [`${NEW} sync('d'); sync('d/b')`, ', unsynced: lost', 'old,new,null'],
    [`${NEW} sync('d/b'); fs.renameSync('d/b', 'd/a')`, ', unsynced: lost', 'old,null,null'],
    [`${NEW} fs.renameSync('d/b', 'd/a'); sync('d')`, ', unsynced: lost', ',null,null'],
    [
      `${NEW} sync('d/b'); fs.renameSync('d/b', 'e/a'); sync('e')`,
      ', unsynced: lost',
      'old,null,new',
    ],
    [`fs.unlinkSync('d/a')`, ', unsynced: lost', 'old,null,null'],
    [`fs.appendFileSync('d/a', '!', { flag: 'as' })`, ', unsynced: lost', 'old!,null,null'],
  ])('%s with a crash%s leaves %s', (work, fault, expected) => {
    expect(survivors(work, fault)).toEqual([expected]);
  });

  test('a torn overwrite keeps a prefix of the new bytes', () => {
    const work = `fs.writeSync(fs.openSync('d/a', 'r+'), 'XY', 1)`;
    expect(survivors(work, ', unsynced: torn', 20).map((each) => each.slice(0, 3))).toEqual([
      'oXY',
      'oXd',
      'old',
    ]);
  });

  test('a file that moved is in exactly one directory', () => {
    const found = survivors(`fs.renameSync('d/a', 'e/a')`, ', unsynced: torn', 20);
    expect(found).toEqual(['null,null,old', 'old,null,null']);
  });

  test('a crash can interrupt writeFile', () => {
    const body = `if (host.boot > 1) return note(text('f'));
      fs.writeFileSync('f', 'old'); await fs.promises.writeFile('f', 'new');`;
    expect(notesOf(load(body, { yaml: `${crash()}\ndisk: { latency: 30ms }` }))).toEqual(['']);
  });
});

test('asynchronous calls take the time of the disk, unless top-level code waits for them', () => {
  const body = `note(performance.now()); const file = await fs.promises.open('f', 'w');
    note(performance.now()); await file.sync(); note(performance.now());`;
  const top = `await fs.promises.mkdir('d'); await fs.promises.writeFile('d/f', 'text');`;
  expect(notesOf(load(body, { top, yaml: 'disk: { latency: 2ms, fsync: 5ms }' }))).toEqual([
    0, 2, 9,
  ]);
});

describe('a disk fault', () => {
  const fault = (what: string) =>
    `faults: [{ at: 10ms, disk: { nodes: n1, ${what} } }, { at: 30ms, disk: { nodes: n1, fails: [] } }]`;
  const WORK = `fs.writeFileSync('f', 'old'); const fd = fs.openSync('f', 'a+'); await host.sleep(20);`;

  test.each([
    ['full: true', `fs.writeFileSync(fd, 'new')`, 'ENOSPC: no space left on device, write'],
    ['fails: [write]', `fs.renameSync('f', 'g')`, "EIO: i/o error, rename 'f' -> 'g'"],
    ['fails: [read]', `await fs.promises.readFile('f')`, 'EIO: i/o error, read'],
    ['fails: [sync]', 'fs.fsyncSync(fd)', 'EIO: i/o error, fsync'],
  ])('%s fails %s, which ends the node unless it is caught', (what, call, message) => {
    const yaml = fault(what);
    const caught = `${WORK} try { ${call}; } catch (error) { note(error.message); }`;
    expect(notesOf(load(caught, { yaml }))).toEqual([message]);
    const { events } = runScenario(load(`${WORK} ${call};`, { yaml }));
    expect(events.where({ kind: 'diskFailed' }).map(({ node }) => node)).toEqual(['n1']);
  });

  test('loses the data of a failed fsync, even if a later one succeeds', () => {
    const body = `${SYNC} ${WORK} try { sync('f'); } catch {} await host.sleep(20); sync('f'); note(text('f'));`;
    expect(notesOf(load(body, { yaml: fault('fails: [sync]') }))).toEqual(['\0\0\0']);
  });
});

describe('the files of the project', () => {
  test('can be read, and each node changes only its own copy', () => {
    write('data/f', 'real');
    const body = `note(text('data/f')); fs.appendFileSync('data/f', host.self + ''); await host.sleep(5);
      note(text('data/f')); fs.rmSync('data', { recursive: true }); fs.writeFileSync('/tmp/t', ''); fs.writeFileSync('new', '');`;
    const scenario = load(body);
    for (const seed of [1, 2]) expect(notesOf(scenario, seed)).toEqual(['real', 'real1']);
    expect(readdirSync(a.here.path)).not.toContain('new');
    expect(readFileSync(a.here.at('data/f'), 'utf8')).toBe('real');
    write('data/f', 'edited');
    expect(notesOf(loadScenario(a.here.at('x.yaml')))[0]).toBe('edited');
  });

  test('include those of parent directories and packages, but nothing outside', () => {
    const reader = (path: string) =>
      `module.exports = require('fs').readFileSync(__dirname + '/${path}', 'utf8');`;
    write('outside', 'secret');
    write('p/package.json', '{}');
    write('p/src/server.js', reader('../package.json'));
    write('p/node_modules/lib/index.js', reader('assets/word'));
    write('p/node_modules/lib/assets/word', 'asset');
    const top = `import server from '../src/server.js'; import lib from 'lib';`;
    const body = `note([server, lib, ...['../package.json', '../../outside', '${a.here.at('outside')}'].map(text)]);`;
    expect(notesOf(load(body, { top, file: 'p/test/mine.mjs' }))).toEqual([
      ['{}', 'asset', '{}', null, null],
    ]);
  });
});

test.each([
  [`fs.watch('.')`, 'fs.watch is not available'],
  [`await fs.promises.symlink('a', 'b')`, 'fs.symlink is not available'],
  [`(await fs.promises.open('.')).readLines()`, 'filehandle.readLines is not available'],
  [`fs.chownSync('.', 1, 1)`, 'fs.chown to another owner is not available'],
  [`fs.ftruncateSync(fs.openSync('f', 'w'), 2 ** 30)`, 'f would exceed 256 MiB'],
])('%s stops the run', (call, message) => {
  expect(() => runScenario(load(`try { ${call}; } catch {}`))).toThrow(message);
});

test('a property cannot look at files', () => {
  const members = `invariants: { absent: () => !fs.existsSync('f') }`;
  expect(() => runScenario(load('', { members }))).toThrow('only a node has files');
});

test.each([
  [`note('open')`, false],
  [`fs.appendFileSync('f', '')`, true],
])('whether a search gives %s disk faults: %s', (body, expected) => {
  expect(pluginsIn(load(body).cluster)[0]!.usesDisk).toBe(expected);
});

test('a definition that a test imports has files and disk faults too', () => {
  const protocol = jest.requireActual<never>('./file-election.js');
  const scenario = cluster({ nodes: 3, duration: '3s' }, { protocol });
  expect(pluginsIn(scenario.cluster)[0]!.usesDisk).toBe(true);
  const run = (form: string) =>
    runScenario(cluster({ nodes: 3, duration: '3s', membership: { form } as never }, { protocol }));
  expect(run('promises').fingerprint).not.toBe(run('synchronous').fingerprint);
});

describe('a search', () => {
  function search(options: string, seeds: string) {
    const protocol = resolve('tests/plugins/file-election.js');
    const nodes = `cluster: { nodes: 3, membership: { ${options} } }`;
    write('x.yaml', `protocol: ${protocol}\nduration: 10s\n${nodes}\ndisk: { fsync: 5ms }`);
    const flags = ['--seeds', seeds, '--jobs', '1', '--fail-fast', '--no-shrink'];
    return runCli(a.here, 'search', 'x.yaml', '--faults', ...flags);
  }

  test.each(['omits: directory', 'omits: parent', 'omits: file, form: promises'])(
    'finds %s',
    async (options) => {
      expect((await search(options, '3')).stdout).toContain('oneLeaderPerTerm');
    },
  );

  test.each(sweep(['promises'], ['synchronous']))(
    'passes with all syncs in the form %s',
    async (form) => {
      expect((await search(`form: ${form}`, '3')).stdout).toContain('All 3 runs met');
    },
  );
});
