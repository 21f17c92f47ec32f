/** `make test-integration` installs these packages in tests/runtime/packages. */

import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { compileProgram } from '../../../src/runtime/compiler/compile-program';
import { EXITED, START_MS, TestMachine, writeFiles } from './test-machine';

function run(source: string): TestMachine {
  const directory = writeFiles({ 'main.js': source });
  symlinkSync(join(__dirname, '../packages/node_modules'), join(directory, 'node_modules'));
  return new TestMachine(compileProgram('main.js', directory)).run();
}

test.each([
  [`import _ from 'lodash'; _.debounce(console.log, 5)(_.chunk([1, 2, 3], 2).length)`, '2'],
  [`import 'dotenv/config'; import d from 'dotenv'; console.log(d.config().error.code)`, 'ENOENT'],
  [`require('async').mapLimit([1, 2], 2, async (n) => n * 2).then(console.log)`, '[ 2, 4 ]'],
  [
    `import pino from 'pino'; pino().child({ a: 1 }).info('hello')`,
    `{"level":30,"time":${START_MS},"pid":7,"hostname":"c1","a":1,"msg":"hello"}`,
  ],
  [`const p = require('pino'); p(p.destination({ sync: false })).info('a'); process.exit()`, '"a"'],
  [
    `import w from 'winston'; w.createLogger({ transports: [new w.transports.Console()] }).info('hello')`,
    '{"level":"info","message":"hello"}',
  ],
  [
    `import { Injectable, Logger } from '@nestjs/common'; Injectable()(class {}); new Logger('A').log('hello')`,
    'hello',
  ],
])('%s', (source, expected) => {
  const { end, output } = run(source);
  expect(end).toEqual(EXITED);
  expect(output.at(-1)).toContain(expected);
});

test.each([`import axios from 'axios'`, `const axios = require('axios')`])(
  '%s loads, and a request stops the run',
  (load) => {
    const { end, output } = run(`${load}; const client = axios.create(); console.log('loaded');
      client.get('http://service.invalid').catch(console.log)`);
    expect(end).toMatchObject({
      kind: 'unsupported',
      message: expect.stringMatching(
        /^service\.invalid:80 is not an address .* called by axios.*`replace`/,
      ) as unknown,
      site: { line: 2 },
    });
    expect(output).toEqual(['loaded']);
  },
);
