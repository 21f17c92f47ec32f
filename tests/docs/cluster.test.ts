/** The commands of docs/cluster.md, as the programs that they start. */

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

/** Resolves once a program has printed some words. */
async function printed(program: ChildProcess, words: string): Promise<void> {
  let text = '';
  for await (const piece of program.stdout!) {
    text += String(piece);
    if (text.includes(words)) return;
  }
  throw new Error(`${words} is not in: ${text}`);
}

test('three nodes are started, and clients of any read what another was given', async () => {
  const text = readFileSync(join(ROOT, 'docs/cluster.md'), 'utf8');
  const [, block = ''] = /^```sh\n(.*?)^```$/ms.exec(text)!;
  const ports = new Map<string, number>();
  for (const port of ['7001', '7002', '7003']) ports.set(port, await freePort());
  const commands = block.trim().split('\n');
  const run: string[][] = commands.map((line) => {
    return line.replace(/700[123]/g, (port) => String(ports.get(port))).split(' ');
  });
  const ready: Promise<void>[] = [];
  const clients: string[] = [];
  for (const [program, ...words] of run) {
    if (program === 'redis-cli') {
      await Promise.all(ready);
      const [, port, ...command] = words;
      const client = new Redis(Number(port), 'localhost');
      clients.push(String(await client.call(command[0]!, ...command.slice(1))));
      client.disconnect();
      continue;
    }
    expect(program).toBe('./Application');
    const node = spawn(process.execPath, [join(ROOT, 'Application'), ...words], { cwd: folder });
    nodes.push(node);
    ready.push(printed(node, 'takes clients'));
  }
  expect(clients).toEqual(['OK', 'hello']);
  for (const node of nodes) {
    const exited = once(node, 'exit');
    node.kill('SIGINT');
    expect(await exited).toEqual([0, null]);
  }
});
