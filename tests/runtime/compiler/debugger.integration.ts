/** Stops a replay at breakpoints through the inspector protocol, as Chrome and VS Code do. */

import { spawnSync } from 'node:child_process';
import { mkdirSync, symlinkSync } from 'node:fs';
import inspector from 'node:inspector';
import { join } from 'node:path';
import { flushSignals, withTimeLimit } from '../../../src/cli/process/time-limit';
import { APPLICATION, ENVIRONMENT, Result, ROOT, TempDirectory } from '../../support/cli-program';

/**
 * Runs `node --inspect-brk ARGS` with a breakpoint at each `FILE:LINE`, and prints what it saw at the
 * first stop there. It is a program of its own, because Node.js 20 has WebSocket only with a flag.
 */
const DEBUGGER = `const { spawn } = require('node:child_process');
const maps = require(${JSON.stringify(require.resolve('@jridgewell/trace-mapping'))});
const { breakpoints, args } = JSON.parse(process.argv[2]);
const child = spawn(process.execPath, ['--inspect-brk=127.0.0.1:0', ...args]);
const [scripts, replies, stops, settings] = [new Map(), new Map(), {}, []];
let socket, stdout = '', stderr = '';
const call = (method, params) => new Promise((resolve) => {
  replies.set(replies.size, resolve);
  socket.send(JSON.stringify({ id: replies.size - 1, method, params }));
});
function onScript({ scriptId, url, sourceMapURL }) {
  if (!url.startsWith('ringsim:') || !sourceMapURL) return;
  const map = new maps.TraceMap(Buffer.from(sourceMapURL.split(',')[1], 'base64').toString());
  scripts.set(scriptId, map);
  for (const [file, line] of Object.keys(breakpoints).map((each) => each.split(':'))) {
    const source = map.sources.find((each) => each.endsWith('/' + file));
    if (source === undefined) continue;
    const at = maps.generatedPositionFor(map, { source, line: +line, column: 0, bias: maps.LEAST_UPPER_BOUND });
    settings.push(call('Debugger.setBreakpointByUrl', { url, lineNumber: at.line - 1, columnNumber: at.column }));
  }
}
async function onPause({ hitBreakpoints = [], callFrames: [{ location, callFrameId }] }) {
  await Promise.all(settings);
  if (hitBreakpoints.length > 0) {
    const position = { line: location.lineNumber + 1, column: location.columnNumber };
    const { source, line } = maps.originalPositionFor(scripts.get(location.scriptId), position);
    const place = source.replace(/.*\\//, '') + ':' + line;
    const expression = breakpoints[place];
    stops[place] ??= (await call('Debugger.evaluateOnCallFrame', { callFrameId, expression })).result.value;
  }
  await call('Debugger.resume');
}
child.stdout.on('data', (data) => (stdout += data));
child.stderr.on('data', (data) => {
  stderr += data;
  if (stderr.includes('Waiting for the debugger to disconnect')) socket.close();
  const [url] = /ws:\\/\\/127\\.0\\.0\\.1:\\S+(?=\\s)/.exec(stderr) ?? [];
  if (socket !== undefined || url === undefined) return;
  socket = new WebSocket(url);
  socket.onopen = () => call('Debugger.enable').then(() => call('Runtime.runIfWaitingForDebugger'));
  socket.onmessage = ({ data }) => {
    const { id, result, method, params } = JSON.parse(data);
    if (method === 'Debugger.scriptParsed') onScript(params);
    else if (method === 'Debugger.paused') onPause(params);
    else replies.get(id)?.(result);
  };
});
child.on('close', (status) => console.log(JSON.stringify({ stops, status, stdout, stderr })));`;

const here = new TempDirectory();
afterAll(() => {
  here.remove();
});
mkdirSync(here.at('node_modules'));
symlinkSync(ROOT, here.at('node_modules', 'ringsim'));
here.write('package.json', '{}');
here.write('debugger.js', DEBUGGER);
here.write(
  'server.ts',
  `import { createServer } from 'node:http';
interface Reply {
  path: string;
}
let count = 0;
createServer(async (request, response) => {
  const reply: Reply = { path: request.url! };
  await new Promise((resolve) => setTimeout(resolve, 5));
  count++;
  response.end(JSON.stringify([reply, Date.now(), new Error().stack]));
}).listen(80);`,
);

function debug(breakpoints: Record<string, string>, ...args: string[]) {
  const { stdout, stderr } = spawnSync(
    process.execPath,
    ['--experimental-websocket', 'debugger.js', JSON.stringify({ breakpoints, args })],
    { cwd: here.path, env: ENVIRONMENT, encoding: 'utf8' },
  );
  expect(stdout || stderr).toMatch(/^\{/);
  const output = JSON.parse(stdout) as ConstructorParameters<typeof Result>[0] & { stops: object };
  return { stops: output.stops, result: new Result(output) };
}

test('a command stops in TypeScript and JavaScript, and keeps its fingerprint', () => {
  here.write(
    'client.mjs',
    `import assert from 'node:assert';
const start = Date.now();
const [reply] = await (await fetch('http://web/first')).json();
assert.equal(reply.path, '/first');`,
  );
  here.write('s.yaml', 'apps: [{ name: web, run: server.ts }, { run: client.mjs, client: true }]');
  const args = ['run', 's.yaml', '--seed', '1', '--no-logs'];
  const { stops, result } = debug(
    {
      'server.ts:10': '`${reply.path} ${count}`',
      'client.mjs:2': 'typeof assert',
      'client.mjs:4': 'reply.path',
    },
    APPLICATION,
    ...args,
  );
  expect(stops).toEqual({
    'server.ts:10': '/first 1',
    'client.mjs:2': 'function',
    'client.mjs:4': '/first',
  });
  expect(result.code).toBe(0);
  expect(result.fingerprint).toBe(here.run(...args).fingerprint);
});

test('Jest stops in a simulated test and in its server', () => {
  here.write(
    'a.test.js',
    `require('ringsim/jest');
test.simulate('replies', { apps: [{ name: 'web', run: './server.ts' }], seeds: 1, faults: false }, async () => {
  const [reply] = await (await fetch('http://web/second')).json();
  expect(reply.path).toBe('/second');
});`,
  );
  const { stops, result } = debug(
    { 'server.ts:9': '`${reply.path} ${count}`', 'a.test.js:4': 'reply.path' },
    join(ROOT, 'node_modules/jest/bin/jest.js'),
    '--runInBand',
  );
  expect(stops).toEqual({ 'server.ts:9': '/second 0', 'a.test.js:4': '/second' });
  expect(result.code).toBe(0);
});

test("the command's limit on CPU time is off while a debugger can attach", async () => {
  const url = jest.spyOn(inspector, 'url').mockReturnValue('ws://127.0.0.1:9229/test');
  const work = () => {
    const before = process.cpuUsage();
    while (process.cpuUsage(before).user < 300_000);
    return 'finished';
  };
  await flushSignals();
  expect(withTimeLimit(work, 1)).toBe('finished');
  url.mockRestore();
});
