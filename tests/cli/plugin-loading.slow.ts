/** Every kind of module, loaded by the CLI, the library, Jest, Vitest and the viewer. */

import { mkdirSync, symlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { ROOT, tempDirectoryPerTest } from '../support/cli-program';
import { BEATS, BOOT_TRACKER, patchedProtocol, TRACKING_BOOTS } from '../support/custom-protocol';
import { sweep } from '../support/trials';

const a = tempDirectoryPerTest();

const SCENARIO = 'duration: 5s\ncluster: { nodes: 3 }\nexpect: [viewsAgree]\n';
const EXTENSIONS = ['js', 'cjs', 'mjs', 'ts'];
const ES_BEATS = BEATS.replace('module.exports =', 'export default');

function write(files: Record<string, string>): void {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(a.here.at(name)), { recursive: true });
    a.here.write(name, text);
  }
}

function installRingsim(): void {
  mkdirSync(a.here.at('node_modules'), { recursive: true });
  symlinkSync(ROOT, a.here.at('node_modules/ringsim'));
}

/** For each extension, writes a scenario whose protocol calls `note` in another file. */
function writeProtocols(helper: string): void {
  for (const extension of EXTENSIONS) {
    const convert = (source: string) =>
      /^c?js$/.test(extension)
        ? source
        : source
            .replace(/const (.*) = require\((.*)\);/, 'import $1 from $2;')
            .replace('module.exports =', 'export default')
            .replace('exports.note =', 'export const note =');
    write({
      [`${extension}.yaml`]: `protocol: my dir/mine.${extension}\n${SCENARIO}`,
      [`my dir/mine.${extension}`]: convert(TRACKING_BOOTS).replace('lives.js', `é%.${extension}`),
      [`my dir/é%.${extension}`]: convert(helper),
    });
  }
}

describe('a stack trace names the source files and lines', () => {
  const callLine = TRACKING_BOOTS.split('\n').indexOf('    note(host);') + 1;
  const expectFrames = (output: string, extension: string) => {
    expect(output).toContain(`my dir/é%.${extension}:4:9`);
    expect(output).toContain(`my dir/mine.${extension}:${callLine}:5`);
  };
  const RUN = '(name) => { ringsim.runScenario(ringsim.loadScenario(name + ".yaml")); }';
  const NAMES = JSON.stringify(EXTENSIONS);

  beforeEach(() => {
    writeProtocols('// A comment.\n\nexports.note = () => {\n  throw new Error("boom");\n};');
  });

  test.each(sweep(['ts'], ['js', 'cjs', 'mjs']))('in a command: %s', (extension) => {
    const { stderr } = a.here.run('run', `${extension}.yaml`);
    expect(stderr).toContain(`Error: boom (é%.${extension}:4:9)`);
    expectFrames(stderr, extension);
  });

  test.each([
    [
      'node',
      'x.js',
      `const ringsim = require('ringsim');
       for (const name of ${NAMES}) try { (${RUN})(name); } catch (error) { console.log(error); }`,
    ],
    [
      'jest',
      'x.test.js',
      `const ringsim = require('ringsim'); require('./my dir/mine.js');
       test.each(${NAMES})('%s', ${RUN});`,
    ],
    [
      'vitest run --globals',
      'x.test.mjs',
      `import { createRequire } from 'node:module';
       const ringsim = createRequire(import.meta.url)('ringsim');
       test.each(${NAMES})('%s', ${RUN});`,
    ],
  ])('under %s', (command, file, source) => {
    installRingsim();
    write({
      [file]: source,
      'jest.config.json': '{ "transformIgnorePatterns": ["dist", "node_modules"] }',
    });
    const path = `PATH="${join(ROOT, 'node_modules/.bin')}:$PATH"`;
    const { stdout, stderr } = a.here.shell(`${path} NO_COLOR=1 ${command} ${file}`);
    for (const extension of EXTENSIONS) expectFrames(stdout + stderr, extension);
  });
});

test('the library gives each run a fresh instance, and warns about a module only once', () => {
  installRingsim();
  writeProtocols(BOOT_TRACKER);
  write({
    'my dir/typo.js': patchedProtocol('fields.address, 1000', 'fields.address, 1'),
    'typo.yaml': `protocol: my dir/typo.js\n${SCENARIO}`,
    'x.js': `const { loadScenario, runScenario } = require('ringsim');
      for (const name of ${JSON.stringify([...EXTENSIONS, 'typo'])}) {
        const scenario = loadScenario(name + '.yaml');
        console.log(runScenario(scenario).fingerprint === runScenario(scenario).fingerprint);
      }`,
  });
  const { stdout, stderr } = a.here.shell('node x.js');
  expect(stdout).toBe('true\n'.repeat(5));
  expect(stderr.match(/but its maximum is 1/g)).toHaveLength(1);
});

const ONCE = 'if (globalThis.isLoaded) throw new Error("twice"); globalThis.isLoaded = true;';

test.each<[string, string, Record<string, string>]>([
  ['sloppy code with a hashbang', 'p.js', { 'p.js': `#!/bin/node\nundeclared = 010;${BEATS}` }],
  ['a path without an extension', 'p', { 'p.js': BEATS }],
  ['a directory', 'p', { 'p/index.js': BEATS }],
  [
    'computed and circular requires, JSON and __dirname',
    'p.js',
    {
      'p.js': `module.exports = require('./lib/' + require('./name.json').name);`,
      'name.json': '{ "name": "q" }',
      'lib/q.js': `require('../p'); require('fs').statSync(__dirname + '/q.js');${BEATS}`,
    },
  ],
  [
    'a package that cannot be loaded twice',
    'p.js',
    { 'p.js': `require('once');${BEATS}`, 'node_modules/once/index.js': ONCE },
  ],
  [
    'an ES module with such a package',
    'p.mjs',
    { 'p.mjs': `import 'once';${ES_BEATS}`, 'node_modules/once/index.js': ONCE },
  ],
  [
    'CommonJS with a package of ES modules',
    'p.js',
    {
      'p.js': `require('modern/index.mjs').run();${BEATS}`,
      'node_modules/modern/index.mjs': 'export const run = () => {};',
    },
  ],
  ['the whole library', 'p.js', { 'p.js': `require('ringsim').cluster({ nodes: 2 });${BEATS}` }],
  ['an ES module named .js', 'p.js', { 'p.js': ES_BEATS, 'package.json': '{ "type": "module" }' }],
  ['top-level await', 'p.mjs', { 'p.mjs': `await 0;${ES_BEATS}` }],
  [
    'top-level await and a linked ringsim',
    'p.mjs',
    { 'p.mjs': `import { fields as f } from 'ringsim'; await f.counter;${ES_BEATS}` },
  ],
  ['import.meta', 'p.mjs', { 'p.mjs': `new URL(import.meta.url);${ES_BEATS}` }],
])('--protocol loads %s', (_, path, files) => {
  installRingsim();
  write({ ...files, 'x.yaml': SCENARIO });
  const { code, stderr } = a.here.run('run', 'x.yaml', '--seeds', '2', '--protocol', path);
  expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
});

test.each(sweep(['js', 'ts'], ['cjs', 'mjs']))(
  'a syntax error is reported with its position: %s',
  (extension) => {
    write({ [`p.${extension}`]: '\nconst = 1;', 'x.yaml': SCENARIO });
    const { code, stderr } = a.here.run('run', 'x.yaml', '--protocol', `p.${extension}`);
    expect([code, stderr]).toEqual([2, expect.stringContaining(`p.${extension}:2:7: `)]);
  },
);

describe.each([
  ['jest', 'js', `const ringsim = require('ringsim'), { imported, make } = require('./async.js');`],
  [
    'vitest run --globals',
    'mjs',
    `import * as ringsim from 'ringsim'; import { imported, make } from './async.mjs';`,
  ],
])('under %s', (command, extension, imports) => {
  test("plug-ins leave the runner's globals alone, and an imported async one runs", () => {
    const definition = `membershipProtocol({ name: 'a', async: true, ownsNode: true, create(host) {
      Error.prepareStackTrace = Array.prototype.extra = () => 'changed';
      (async () => { await host.sleep(5);
        if (host.self === 2) null.x; })();
      return {}; } })`;
    const body = `const imported = ${definition}; function make() { return ${definition}; }`;
    writeProtocols('exports.note = () => {\n  console.log("noted");\n};');
    installRingsim();
    write({
      'async.js': `const { membershipProtocol } = require('ringsim'); ${body} module.exports = { imported, make };`,
      'async.mjs': `import { membershipProtocol } from 'ringsim'; ${body} export { imported, make };`,
      'jest.config.json': '{ "transformIgnorePatterns": ["dist", "node_modules"] }',
      'vitest.config.mjs': 'export default { test: { server: { deps: { external: [/entry/] } } } }',
      [`x.test.${extension}`]: `${imports}
        const run = (nodes, protocol) => ringsim.runScenario(ringsim.cluster({ nodes, duration: '700ms' }, { protocol }));
        const globals = () => [Error, Object, Reflect, Math, Date, Function.prototype, Array.prototype]
          .map((each) => Object.getOwnPropertyNames(each).map((key) => [key, Object.getOwnPropertyDescriptor(each, key)]))
          .concat([Object.keys(globalThis).filter((key) => !key.startsWith('__zod')), Promise, console.log, setTimeout, process.nextTick, process.eventNames()]);
        test('passes', () => {
          const before = globals();
          ringsim.runScenario(ringsim.loadScenario('ts.yaml'));
          run(1, imported);
          expect(() => ringsim.searchScenario(ringsim.cluster({ nodes: 2, duration: '700ms' }, { protocol: imported }), { seeds: 1, faults: false, shrink: false }, () => {})).toThrow('reading');
          expect(() => run(2, { ...imported, name: 'copy' })).toThrow('reading');
          for (const other of [make(), { ...imported, create() {} }])
            expect(() => run(1, other)).toThrow('at the top level of its own module');
          expect(globals()).toEqual(before);
        }, 60000);
        test('fails here', () => expect(1).toBe(2));
        test('fails in the plug-in', () => { run(2, imported); }, 60000);`,
    });
    const path = `PATH="${join(ROOT, 'node_modules/.bin')}:$PATH"`;
    const { stdout } = a.here.shell(`${path} NO_COLOR=1 ${command} x.test.${extension} 2>&1`);
    expect(stdout).toMatch(/Tests:? +2 failed.*1 passed/);
    expect(stdout).toContain(`x.test.${extension}:16:`);
    expect(stdout).toContain(`async.${extension}:4:`);
    if (command === 'jest') expect(stdout).toContain('é%.ts:2:');
  });
});
