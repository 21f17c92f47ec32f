/** The APIs of a release of Node.js that is later than the description. */

import { chmodSync } from 'node:fs';
import { join } from 'node:path';
import { outputOf, run, writeFiles } from '../process/test-machine';

beforeAll(() => {
  const directory = writeFiles({
    'additions.js': `const zlib = require('zlib'), net = require('net');
      zlib.squeeze = zlib.parse = net.Socket.prototype.whisper = globalThis.Teleporter = () => {};
      require('fs').constants.O_LATER = 1;
      Object.defineProperty(AbortSignal.prototype, 'mood', { get() {}, configurable: true });`,
    node: `#!/bin/sh\nexec '${process.execPath}' --require "$(dirname "$0")/additions.js" "$@"`,
  });
  chmodSync(join(directory, 'node'), 0o755);
  Object.defineProperties(process, {
    version: { value: 'v26.999.0' },
    execPath: { value: join(directory, 'node') },
  });
});

describe.each([
  ['a program', (source: string) => ({ 'main.js': source })],
  [
    'a package',
    (source: string) => ({
      'main.js': `require('library')()`,
      'node_modules/library/index.js': `module.exports = () => { ${source} };`,
    }),
  ],
])('%s', (_, filesOf) => {
  test.each([
    [`require('zlib').squeeze('a')`, 'zlib.squeeze'],
    [`require('zlib').parse('a')`, 'zlib.parse'],
    [`new (require('net').Socket)().whisper()`, 'net.Socket.prototype.whisper'],
    [`new Teleporter()`, 'Teleporter'],
    [`AbortSignal.abort().mood.trim()`, 'AbortSignal.prototype.mood.trim'],
    [`require('fs').constants.O_LATER.toFixed()`, 'fs.constants.O_LATER.toFixed'],
  ])('stops by name at %s', (source, name) => {
    const message: unknown = expect.stringContaining(`${name} is not available`);
    expect(run(filesOf(source)).end).toMatchObject({ kind: 'unsupported', message });
  });

  test('takes its fallback after a test', () => {
    const source = `const zlib = require('zlib');
      console.log(typeof zlib.squeeze, typeof Teleporter, Object.keys(zlib).includes('parse'));`;
    expect(outputOf(filesOf(source))).toEqual(['undefined undefined false']);
  });
});
