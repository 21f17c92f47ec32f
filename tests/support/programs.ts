/** Runs servers and a client, given as source text, without a built-in cluster. */

import { type AppSpec, cluster, type ProgramOptions, type Run } from '../../src';
import { runAsWritten } from '../../src/api/simulation/create-simulation';
import { app } from './app-runs';

/** Stores the body of a PUT in a file, and serves it. `/sync` also waits for an fsync. */
export const STORE = `import { createServer } from 'node:http';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { open } from 'node:fs/promises';
createServer(async (request, response) => {
  let body = '';
  for await (const chunk of request) body += chunk;
  if (request.method === 'PUT') writeFileSync('value', body);
  if (request.url === '/sync') console.log('synced', await (await open('value')).sync());
  response.end(existsSync('value') ? readFileSync('value') : '');
}).listen(80);`;

const CLIENT = `import assert from 'node:assert';
import { setTimeout as sleep } from 'node:timers/promises';
import { always, eventually, linearizable, withFaults } from 'ringsim/check';
const call = (url, body) => fetch('http://' + url, { method: body ? 'PUT' : 'GET', body, signal: AbortSignal.timeout(500) }).then((reply) => reply.text());
`;

type More = Omit<AppSpec, 'run'>;

/** Each source has one file, so that it is compiled only once. */
const files = new Map<string, string>();

function fileOf(source: string): string {
  if (!files.has(source)) files.set(source, app(source).run);
  return files.get(source)!;
}

export function server(source = STORE, more: More = {}): AppSpec {
  return { run: fileOf(source), name: 'store', ...more };
}

/** The source starts at line 5. */
export function client(source: string, more: More = {}): AppSpec {
  return { run: fileOf(CLIENT + source), client: true, ...more };
}

export function runPrograms(apps: AppSpec[], more: Omit<ProgramOptions, 'apps'> = {}): Run {
  return runAsWritten(cluster({ ...more, apps }));
}
