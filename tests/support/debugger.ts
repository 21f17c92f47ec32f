/** A client of the inspector protocol. */

import { spawnSync } from 'node:child_process';
import { ENVIRONMENT, Result, type TempDirectory } from './cli-program';

/**
 * Runs `node --inspect-brk ARGS` with a breakpoint at each `FILE:LINE`, and prints what it saw at the
 * first stop there.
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

/** @param breakpoints the expression to evaluate at each `FILE:LINE` */
export function debug(here: TempDirectory, breakpoints: Record<string, string>, ...args: string[]) {
  here.write('debugger.js', DEBUGGER);
  const { stdout, stderr } = spawnSync(
    process.execPath,
    ['debugger.js', JSON.stringify({ breakpoints, args })],
    { cwd: here.path, env: ENVIRONMENT, encoding: 'utf8' },
  );
  expect(stdout || stderr).toMatch(/^\{/);
  const output = JSON.parse(stdout) as ConstructorParameters<typeof Result>[0] & { stops: object };
  return { stops: output.stops, result: new Result(output) };
}
