import { mkdirSync } from 'node:fs';
import { tempDirectoryPerTest } from '../../support/cli-program';
import { compileProgram } from '../../../src/runtime/compiler/compile-program';
import { TestMachine, writeFiles } from '../../runtime/process/test-machine';

const temp = tempDirectoryPerTest();

test('a replacement applies inside packages, with either spelling, and not to built-in subpaths', () => {
  const directory = writeFiles({
    'main.mjs': `import { name } from 'node:fs'; import { readFile } from 'fs/promises'; import names from 'library';
      console.log(name, typeof readFile, ...names);`,
    'node_modules/library/index.js': `module.exports = [require('fs').name, require('@absent/tracer/init').name];`,
    'stub.ts': `export const name: string = 'stub';`,
  });
  const compile = (replace: Record<string, string>) =>
    compileProgram('main.mjs', directory, replace);
  const program = compile({ fs: 'stub.ts', '@absent/tracer/init': './stub.ts' });
  expect(new TestMachine(program).run().output).toEqual(['stub function stub stub']);
  expect(compile({}).digest).not.toBe(program.digest);
  expect(() => compile({ fs: 'none.js' })).toThrow('none.js: cannot be read');
  for (const name of ['./stub.ts', 'ringsim/check', ''])
    expect(() => compile({ [name]: 'stub.ts' })).toThrow('is not a package or a built-in module');
});

test('a replacement leaves the subpaths of a package alone, and can wrap the original', () => {
  const directory = writeFiles({
    'main.js': `console.log(require('pkg'), require('pkg/part.js'), require('node:path').join('a', 'b'));`,
    'node_modules/pkg/index.js': `module.exports = 'index';`,
    'node_modules/pkg/part.js': `module.exports = 'part';`,
    'pkg.js': `module.exports = require('pkg').toUpperCase();`,
    'path.js': `exports.join = (...parts) => require('path').join('root', ...parts);`,
  });
  const program = compileProgram('main.js', directory, { pkg: 'pkg.js', path: 'path.js' });
  expect(new TestMachine(program).run().output).toEqual(['INDEX part root/a/b']);
});

test.each([
  [
    `require('child_process').spawn('ls')`,
    /no child processes\. .* instead of child_process, list/,
  ],
  [`new FormData()`, /in the simulation$/],
  [`for (;;);`, /`await`$/],
  [
    `const grpc = require('@grpc/grpc-js');
     new grpc.Client('service.invalid:50051', grpc.credentials.createInsecure()).waitForReady(Infinity, () => {});
     setTimeout(() => {}, 1000);`,
    /HTTP\/2/,
  ],
])('the advice fits the stop: %s', (source, message) => {
  const { end } = new TestMachine(
    compileProgram('main.js', writeFiles({ 'main.js': source })),
  ).run();
  expect(end).toMatchObject({
    kind: 'unsupported',
    message: expect.stringMatching(message) as unknown,
  });
});

test('each app has its own replacements, which saved runs and shrunk scenarios keep', () => {
  const { here } = temp;
  mkdirSync(here.at('test'));
  here.write('test/app.cjs', `process.exitCode = require('config');`);
  here.write('test/good.cjs', 'module.exports = 0;');
  here.write('test/bad.cjs', 'module.exports = 3;');
  here.write(
    'test/s.yaml',
    `duration: 2s
cluster: { nodes: 3, preset: production }
apps:
  - { run: app.cjs, at: 1s, replace: { config: ./good.cjs } }
  - { run: app.cjs, at: 1s, replace: { config: ./bad.cjs } }`,
  );
  const first = here.run('run', 'test/s.yaml', '--save', 'runs/saved');
  expect(first.stdout).toMatch(/c2[^]*code\s+3/);
  expect(here.run('replay', 'runs/saved').stdout).toContain('The replay is identical');
  here.run('shrink', 'test/s.yaml', '--seed', '1', '--out', 'runs');
  expect(here.run('run', 'runs/shrunk.yaml').code).toBe(1);
});
