/** Tests the Dockerfile and compose.yaml without a container runtime. */

import { type ChildProcess, spawn } from 'node:child_process';
import { EventEmitter, once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runInNewContext } from 'node:vm';
import { Redis } from 'ioredis';
import { parse } from 'yaml';
import { ENVIRONMENT, ROOT } from '../support/cli-program';
import { freePort } from '../support/free-port';

interface Service {
  readonly entrypoint: readonly string[];
  readonly command: readonly string[];
  readonly healthcheck: { readonly test: readonly string[] };
}

const folder = mkdtempSync(join(tmpdir(), 'ringsim-containers-'));
const nodes: ChildProcess[] = [];

afterAll(() => {
  for (const node of nodes) node.kill('SIGKILL');
  rmSync(folder, { recursive: true });
});

test('the Dockerfile copies only files that exist, and runs serve', () => {
  const text = readFileSync(join(ROOT, 'Dockerfile'), 'utf8');
  const copied = [...text.matchAll(/^COPY (?!--from)(.+) \S+$/gm)].flatMap(([, names]) =>
    names!.split(' '),
  );
  expect(copied).toEqual(expect.arrayContaining(['Application', 'proto']));
  expect(copied.filter((name) => !existsSync(join(ROOT, name)))).toEqual([]);
  expect(text).toContain('ENTRYPOINT ["./Application", "serve"]');
});

test('as process 1, the program exits on SIGTERM unless a command handles the signal', () => {
  const exit = jest.fn();
  const { versions } = process;
  const fake = Object.assign(new EventEmitter(), { pid: 1, argv: [], versions, exit });
  const require = () => ({ join, existsSync: () => true });
  const launcher = readFileSync(join(ROOT, 'Application'), 'utf8');
  runInNewContext(launcher, { process: fake, require, __dirname: ROOT });
  fake.once('SIGTERM', () => undefined).emit('SIGTERM');
  expect(exit).not.toHaveBeenCalled();
  fake.emit('SIGTERM');
  expect(exit).toHaveBeenCalledWith(143);
});

test.each(['compose.yaml', 'kubernetes.yaml'])('%s waives TLS for its wildcard host', (file) => {
  expect(readFileSync(join(ROOT, file), 'utf8')).toMatch(/^ +- --allow-plaintext$/m);
});

test('the nodes of compose.yaml form a cluster, become healthy and stop cleanly', async () => {
  const { services } = parse(readFileSync(join(ROOT, 'compose.yaml'), 'utf8'), {
    merge: true,
  }) as { readonly services: Readonly<Record<string, Service>> };
  writeFileSync(join(folder, 'password'), 'client password\n');
  writeFileSync(join(folder, 'secret'), 'a sufficiently long secret\n');
  const ports = new Map<string, number>();
  for (const name of Object.keys(services)) ports.set(name, await freePort());
  expect([...ports.keys()]).toEqual(['node1', 'node2', 'node3']);
  const checks: (readonly string[])[] = [];
  for (const [name, { entrypoint, command, healthcheck }] of Object.entries(services)) {
    const metricsPort = String(await freePort());
    // Maps each container's addresses and paths to unique local ones.
    const toLocal = (arg: string) =>
      arg
        .replace(/(node[123]):7000/g, (_, node: string) => `127.0.0.1:${ports.get(node)}`)
        .replace('=7000', `=${ports.get(name)}`)
        .replace('0.0.0.0', '127.0.0.1')
        .replace('9000', metricsPort)
        .replace('/data', join(folder, name))
        .replace('/run/secrets', folder);
    const [program, ...args] = [...entrypoint, ...command].map(toLocal);
    expect(program).toBe('./Application');
    const node = spawn(process.execPath, [join(ROOT, program!), ...args], { env: ENVIRONMENT });
    nodes.push(node);
    await once(node.stdout, 'data');
    expect(healthcheck.test.slice(0, 2)).toEqual(['CMD', 'node']);
    checks.push(healthcheck.test.slice(2).map(toLocal));
  }
  // Repeats each health check until it passes, as Docker does.
  for (const check of checks) {
    while ((await once(spawn(process.execPath, check), 'exit'))[0] !== 0);
  }
  const client = new Redis({ port: ports.get('node3')!, password: 'client password' });
  expect(await client.set('k', 'v')).toBe('OK');
  client.disconnect();
  for (const node of nodes) {
    const exited = once(node, 'exit');
    node.kill('SIGTERM');
    expect(await exited).toEqual([0, null]);
  }
});
