import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { compileProgram } from '../../../src/runtime/compiler/compile-program';
import { outputOf, TestMachine, writeFiles } from './test-machine';

/** Keeps the name, file and line of each frame in the program's files. */
function framesIn(text: string, directory: string): string[] {
  return text.split('\n').flatMap((line) => {
    const [, name = '', file] = /^ +at (.*?) ?\(?(?:file:\/\/)?(\/.*:\d+):\d+\)?$/.exec(line) ?? [];
    if (/node:|\(<anonymous>\)/.test(line)) return [];
    if (file === undefined) return line;
    return `${name.replace(/^(Object\.(<anonymous>)?|Timeout._onTimeout)/, '')} ${file.replace(directory, '')}`;
  });
}

test('a stack has the functions, files and lines that it has in Node.js', () => {
  const directory = writeFiles({
    'main.mjs': `import { Store } from './lib/store.mjs';
      import legacy from './legacy.js';
      const show = (error) => console.log(error.stack);
      function load() {
        return new Store(undefined);
      }
      try { load(); } catch (error) { show(error); }
      const store = new Store({ size: 1 });
      async function save(isLate) {
        await store.put(
          isLate,
        );
      }
      await save(false).catch(show);
      try {
        await save(true);
      } catch (error) { show(error); }
      [1].forEach(function each() {
        legacy.run();
      });
      await new Promise((resolve) => setTimeout(async () => resolve(show(new Error('callback'))), 1));
      setTimeout(() => {
        show(new RangeError('in a timer'));
      }, 1);`,
    'lib/store.mjs': `function load(options) {
        return options.size;
      }
      export class Store {
        constructor(options) {
          this.size = load(options);
        }
        async put(isLate) {
          if (isLate) await new Promise((resolve) => setTimeout(resolve, 1));
          throw new Error('full');
        }
      }`,
    'legacy.js': `var package = { run() {
        with (package) console.log(new Error('sloppy').stack);
      } };
      module.exports = package;`,
  });
  const real = spawnSync(process.execPath, ['main.mjs'], { cwd: directory, encoding: 'utf8' });
  const { output } = new TestMachine(compileProgram('main.mjs', directory)).run();
  expect(framesIn(output.join('\n'), '/app')).toEqual(framesIn(real.stdout.trimEnd(), directory));
});

test('a stack has the lines of TypeScript and of packages, in any working directory', () => {
  const directory = writeFiles({
    'package.json': '{}',
    'src/main.ts': `import { fail } from 'tiny';
      interface Unused {
        a: number;
      }
      const run = (): void => fail();
      try { run(); } catch (error) { console.log((error as Error).stack); }`,
    'node_modules/tiny/index.js': `exports.fail = (options) => {\n  return options.delay;\n};`,
  });
  const stacks = [directory, join(directory, 'src'), '/'].map(
    (base) => new TestMachine(compileProgram(join(directory, 'src/main.ts'), base)).run().output,
  );
  const expected = `TypeError: Cannot read properties of undefined (reading 'delay')
    at /app/node_modules/tiny/index.js:2:1
    at run (/app/src/main.ts:5:1)
    at /app/src/main.ts:6:1`;
  expect(stacks).toEqual([[expected], [expected], [expected]]);
});

test("a program's hook gets the same frames, and never those of the simulator", () => {
  const { prepareStackTrace, stackTraceLimit } = Error as {
    [K in keyof ErrorConstructor]: unknown;
  };
  const output = outputOf(`function callers() {
      const before = Error.prepareStackTrace;
      Error.prepareStackTrace = (_, frames) => frames;
      const { stack } = new Error();
      Error.prepareStackTrace = before;
      return stack;
    }
    console.log(callers().map((f) => [f.getFunctionName(), f.getFileName(), f.getLineNumber()]).join(' '));
    Error.prepareStackTrace = undefined;
    console.log(new Error('reset').stack);
    Error.stackTraceLimit = 0;
    console.log(new Error('none').stack);`);
  expect(output).toEqual([
    'callers,/app/main.mjs,4 ,/app/main.mjs,8',
    'Error: reset\n    at /app/main.mjs:10:1',
    'Error: none',
  ]);
  expect(Object.getOwnPropertyDescriptor(Error, 'prepareStackTrace')?.value).toBe(
    prepareStackTrace,
  );
  expect(Error.stackTraceLimit).toBe(stackTraceLimit);
});
