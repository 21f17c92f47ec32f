import { join } from 'node:path';
import { loadScenario, runScenario } from '../../../src/index';
import { compile, expectSameAsNode, writeFiles } from '../process/test-machine';

const MODE = '(function () { return this === undefined ? "strict" : this === globalThis; })()';

describe('CommonJS without "use strict"', () => {
  const SLOPPY = `counter = 1; [first, { second }] = [2, { second: 3 }]; for (key in { a: 1 });
    { let local; local = 1; } local = 4;
    Object.freeze(exports).ignored = 1; 'text'.size = 1;
    if (counter) { function inBlock() { return inBlock.name; } }
    function aliased(a) { arguments[0] = 5; return [a, arguments.callee.name, typeof this]; }
    function strict() { 'use strict'; try { undeclared = 1; } catch (error) { return [this, error.name]; } }
    async function later() { 'use strict'; await 0; return ${MODE}; }
    console.log(++globalThis.counter, counter, first, second, key, globalThis.local, ${MODE});
    console.log(inBlock(), aliased.call(7, 0).join(), strict().join(), (function () { return (() => this.counter)(); })());
    later().then(console.log);`;

  test.each<Record<string, string>>([
    { 'main.js': SLOPPY },
    { 'main.js': SLOPPY, 'tsconfig.json': '{ "compilerOptions": { "strict": true } }' },
    { 'main.mjs': `import 'old'; console.log(${MODE});`, 'node_modules/old/index.js': SLOPPY },
    {
      'main.js': `exports.early = 1; console.log(require('./cycle'), require('./strict'));`,
      'cycle.js': `module.exports = require('./main').early;`,
      'strict.js': `/* A license. */\n// A comment.\n"use strict"; module.exports = ${MODE};`,
    },
    {
      'main.js': `console.log(Function('o', 'with (o) made = a\\nthis.more = 2; return this === globalThis')({ a: 1 }), made, more);
        console.log(Function('"use strict"; return this')(), eval('${MODE}'));`,
    },
  ])('runs as in Node.js: %#', (files) => {
    expectSameAsNode(files);
    for (const name of ['counter', 'first', 'local', 'made', 'more'])
      expect(name in globalThis).toBe(false);
  });

  const SCOPES = `var name = 'outer', kept = 1, self = { name: 'inner', exports: 5, own() { return this === self; } };
    with (self) { console.log(name, exports, own(), typeof absent, require('./names.js')); name = 'set'; var added = name; }
    if (!kept) with (self) console.log('never'); else console.log(name, self.name, added);
    for (const each of [{ n: 1 }, { n: 2 }]) with (Math) with (each) { if (n > 1) break; console.log(max(n, 0)); }
    made = 1; with (self) console.log(delete name, delete kept, delete (made), typeof made, name); made = 2;
    try { require('not-installed'); } catch ({ code }) { console.log('é', code, delete code); }
    (async () => { with ({ late: 3 }) { await null; console.log(late, (() => late)()); } })();`;
  // The bundler would rename the variables that have the name of another file's.
  const NAMES = `with ({ a: 1 }) module.exports = typeof name + typeof self.x + a; var self;`;

  test.each<Record<string, string>>([
    { 'main.js': SCOPES },
    { 'main.js': SCOPES, 'tsconfig.json': '{ "compilerOptions": { "strict": true } }' },
    {
      'main.mjs': `import './old.js'; const name = 1, added = 2; console.log(name, added);`,
      'old.js': SCOPES,
    },
  ])('can use with, and delete a variable: %#', (files) => {
    expectSameAsNode({ ...files, 'names.js': `var self = {}; ${NAMES}` });
    expect('made' in globalThis).toBe(false);
  });

  test.each<Record<string, string>>([
    { 'main.js': `'use strict'; with ({}) 1;` },
    { 'main.js': `function f(a) { 'use strict'; delete a; }` },
    { 'main.mjs': 'with ({}) 1;' },
  ])('strict code cannot: %j', (files) => {
    expect(() => compile(files)).toThrow('cannot be used');
  });

  test('can use the other syntax that strict mode forbids, except for two names', () => {
    expectSameAsNode({
      'main.js': `var package = 0755, static = 08, let = '\\033'.length; for (var i = 1 in {});
        if (1) function twice(a, a) { return a; }
        var { await = 4, public } = { public: 5 }; yield: for (;;) break yield;
        console.log(JSON.stringify({ await, public }), { static: 6 }.static);
        console.log(package, static, let, i, twice(1, 2)); return; console.log('never');`,
    });
    expectSameAsNode({
      'main.mjs': `import './declared.js'; import './undeclared.cjs';`,
      'declared.js': `var static = 'outer', object = { static: 'inner' }; function public() {}
        with (object) console.log(static, public.name); console.log(eval('static'));`,
      'undeclared.cjs': `console.log(typeof package); interface = 3; console.log({ interface }, globalThis.interface);`,
    });
    expect(() => compile({ 'main.js': 'function f(eval) {}' })).toThrow('rename the variable');
  });

  test("keeps a plug-in's undeclared variables on their node", () => {
    const directory = writeFiles({
      'p.yaml': 'protocol: p.js\nduration: 1s\ncluster: { nodes: 2 }',
      'p.js': `const note = require('old');
        module.exports = require('ringsim').protocol({ name: 'p', events: { noted: {} }, create(host) {
          note(host.self);
          setTimeout(() => host.record({ kind: 'noted', seen: note(0) }), 10);
          return {};
        } });`,
      'node_modules/old/index.js': `seen = 0; module.exports = function (n) { seen = seen + n; return this.seen; };`,
    });
    const { events } = runScenario(loadScenario(join(directory, 'p.yaml')));
    for (const seen of [1, 2])
      expect(events.where({ event: 'noted', node: `n${seen}`, seen })).toHaveLength(1);
  });
});
