import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { outputOf } from './test-machine';

/** The part of Mocha that the suite uses. In a virtual process, its many timers take no time. */
const HARNESS = `
  const tests = [];
  let scope = { name: '', before: [], after: [] };
  Object.assign(globalThis, {
    adapter: {
      resolved: (value) => Promise.resolve(value),
      rejected: (reason) => Promise.reject(reason),
      deferred: () => Promise.withResolvers(),
    },
    describe(name, body) {
      const outer = scope;
      scope = { name: outer.name + ' ' + name, before: [...outer.before], after: [...outer.after] };
      body();
      scope = outer;
    },
    beforeEach: (hook) => scope.before.push(hook),
    afterEach: (hook) => scope.after.push(hook),
    specify: (name, body) => tests.push({ scope, name, body }),
  });
  process.on('unhandledRejection', () => {});
  setImmediate(async () => {
    let passed = 0;
    for (const { scope, name, body } of tests) {
      scope.before.forEach((hook) => hook());
      const error = await new Promise((done) => {
        setTimeout(done, 200, 'timed out');
        body(done);
        if (body.length === 0) done();
      }).catch((error) => error);
      scope.after.forEach((hook) => hook());
      if (error) console.log(scope.name, name, error);
      else passed++;
    }
    console.log(passed, 'passed');
  });`;

test('the virtual Promise passes the Promises/A+ suite', () => {
  const directory = join(dirname(require.resolve('promises-aplus-tests')), 'tests');
  const names = readdirSync(directory, { recursive: true, encoding: 'utf8' }).filter((name) =>
    name.endsWith('.js'),
  );
  // This version of Sinon cannot be bundled if it sees `require`, and it tries out `Blob`.
  const sinon = `var require, Blob;${readFileSync(require.resolve('sinon/pkg/sinon.js'), 'utf8')}`;
  const read = (name: string) =>
    readFileSync(join(directory, name), 'utf8').replace('"sinon"', '"./sinon.js"');
  const imports = names.map((name) => `require('./${name}');`);
  const suite = Object.fromEntries(names.map((name) => [name, read(name)]));
  expect(outputOf({ 'main.cjs': HARNESS + imports.join(''), 'sinon.js': sinon, ...suite })).toEqual(
    ['872 passed'],
  );
});
