/** Runs the first example of the deployment guide with real processes. */

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import { ROOT } from '../support/cli-program';
import { freePort } from '../support/free-port';

const folder = mkdtempSync(join(tmpdir(), 'ringsim-cluster-'));
const nodes: ChildProcess[] = [];

afterAll(() => {
  for (const node of nodes) node.kill('SIGKILL');
  rmSync(folder, { recursive: true });
});

/** Resolves once the process has printed the expected text. */
async function waitForOutput(program: ChildProcess, expected: string): Promise<void> {
  let text = '';
  for await (const chunk of program.stdout!) {
    text += String(chunk);
    if (text.includes(expected)) return;
  }
  throw new Error(`"${expected}" not found in the output: ${text}`);
}

test('three nodes form a cluster, and a key written on one can be read on another', async () => {
  const text = readFileSync(join(ROOT, 'docs/operations/deploy.md'), 'utf8');
  const [, block = ''] = /^```sh\n(.*?)^```$/ms.exec(text)!;
  const ports = new Map<string, number>();
  for (const port of ['7001', '7002', '7003']) ports.set(port, await freePort());
  const commands = block.trim().split('\n');
  const run: string[][] = commands.map((line) => {
    return line.replace(/700[123]/g, (port) => String(ports.get(port))).split(' ');
  });
  const ready: Promise<void>[] = [];
  const replies: string[] = [];
  for (const [program, ...args] of run) {
    if (program === 'redis-cli') {
      await Promise.all(ready);
      const [, port, ...command] = args;
      const client = new Redis(Number(port), 'localhost');
      replies.push(String(await client.call(command[0]!, ...command.slice(1))));
      client.disconnect();
      continue;
    }
    expect(program).toBe('./Application');
    const node = spawn(process.execPath, [join(ROOT, 'Application'), ...args], { cwd: folder });
    nodes.push(node);
    ready.push(waitForOutput(node, 'is ready for clients'));
  }
  expect(replies).toEqual(['OK', 'hello']);
  for (const node of nodes) {
    const exited = once(node, 'exit');
    node.kill('SIGINT');
    expect(await exited).toEqual([0, null]);
  }
});
