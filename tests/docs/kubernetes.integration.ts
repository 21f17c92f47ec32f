/** Runs the pods of kubernetes.yaml as local processes, each on its own loopback address. */

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { parseAllDocuments } from 'yaml';
import { ENVIRONMENT, ROOT } from '../support/cli-program';
import { freePort } from '../support/free-port';

interface Container {
  readonly args: string[];
  readonly lifecycle: { readonly preStop: { readonly exec: { readonly command: string[] } } };
}

interface StatefulSet {
  readonly kind: string;
  readonly metadata: { readonly name: string };
  readonly spec: {
    readonly serviceName: string;
    readonly replicas: number;
    readonly template: { readonly spec: { readonly containers: [Container] } };
  };
}

const resources = parseAllDocuments(readFileSync(join(ROOT, 'kubernetes.yaml'), 'utf8')).map(
  (document) => document.toJS() as StatefulSet,
);
const { metadata, spec } = resources.find(({ kind }) => kind === 'StatefulSet')!;
const [container] = spec.template.spec.containers;
const names = Array.from({ length: spec.replicas }, (_, i) => `${metadata.name}-${i}`);

const folder = mkdtempSync(join(tmpdir(), 'ringsim-kubernetes-'));
const processes: ChildProcess[] = [];
const ports = { resp: 0, metrics: 0 };

beforeAll(async () => {
  writeFileSync(join(folder, 'password'), 'client password\n');
  writeFileSync(join(folder, 'secret'), 'a sufficiently long secret\n');
  ports.resp = await freePort();
  ports.metrics = await freePort();
});

afterAll(() => {
  for (const each of processes) each.kill('SIGKILL');
  rmSync(folder, { recursive: true });
});

async function until(holds: () => Promise<boolean>): Promise<void> {
  while (!(await holds())) await setTimeout(50);
}

class Pod {
  readonly address: string;
  private process: ChildProcess | undefined;

  constructor(
    private readonly subnet: string,
    private readonly ordinal: number,
  ) {
    this.address = `${subnet}.${ordinal + 1}`;
  }

  start(...flags: string[]): void {
    const addresses = names.map((_, i) => `${this.subnet}.${i + 1}`);
    const records = names.map((name, i) => [`${name}.${spec.serviceName}`, [addresses[i]]]);
    const dns = Object.fromEntries([...records, [spec.serviceName, addresses]]) as unknown;
    const node = ['--require', join(ROOT, 'tests/docs/support/fake-dns.cjs')];
    this.process = this.spawn(
      [...node, join(ROOT, 'Application'), 'serve', ...this.localize(container.args), ...flags],
      { FAKE_DNS: JSON.stringify(dns) },
    );
  }

  runHook(): ChildProcess {
    const [program, ...args] = container.lifecycle.preStop.exec.command;
    expect(program).toBe('node');
    return this.spawn(this.localize(args));
  }

  async stop(): Promise<void> {
    this.process!.kill('SIGTERM');
    expect(await once(this.process!, 'exit')).toEqual([0, null]);
  }

  /** Returns the status and the text of a response, or an empty string. */
  async get(path: string): Promise<string> {
    const url = `http://${this.address}:${ports.metrics}${path}`;
    const response = await fetch(url).catch(() => undefined);
    return response === undefined ? '' : `${response.status} ${(await response.text()).trim()}`;
  }

  async call(command: string, ...args: string[]): Promise<unknown> {
    const client = new Redis({ host: this.address, port: ports.resp, password: 'client password' });
    try {
      return await client.call(command, ...args);
    } finally {
      client.disconnect();
    }
  }

  private localize(args: readonly string[]): string[] {
    const name = names[this.ordinal]!;
    return args.map((arg) =>
      arg
        .replace(/[79]000/g, (number) => String(number === '7000' ? ports.resp : ports.metrics))
        .replace('$(POD_NAME)', name)
        .replace(/0\.0\.0\.0|127\.0\.0\.1/, this.address)
        .replace('/data', join(folder, name))
        .replace('/secrets', folder),
    );
  }

  private spawn(args: string[], env = {}): ChildProcess {
    const options = { env: { ...ENVIRONMENT, ...env }, stdio: 'ignore' } as const;
    processes.push(spawn(process.execPath, args, options));
    return processes.at(-1)!;
  }
}

async function startPods(subnet: string): Promise<[Pod, Pod, Pod]> {
  const pods = names.map((_, i) => new Pod(subnet, i));
  for (const pod of pods) pod.start();
  for (const pod of pods) await until(async () => (await pod.get('/healthz')) === '200 ok');
  expect(await pods[2]!.call('INFO', 'cluster')).toMatch(/^owners:(ringsim-[012] ?){3}\r$/m);
  return pods as [Pod, Pod, Pod];
}

test('the pods can kill themselves, and find each other before they are ready', () => {
  // The watchdog's SIGKILL has no effect on process 1 of a PID namespace.
  expect(spec.template.spec).toMatchObject({ shareProcessNamespace: true });
  expect(resources[0]).toMatchObject({
    metadata: { name: spec.serviceName },
    spec: { clusterIP: 'None', publishNotReadyAddresses: true },
  });
});

test.each([
  [['reset', 500, 503, 200], 0],
  [[409], 1],
  [[], 1],
])('after the answers %j, the hook exits with %i', async (answers, code) => {
  const pod = new Pod('127.0.3', 0);
  const left: (number | string)[] = [...answers];
  const server = createServer((_, response) => {
    const answer = left.shift();
    if (typeof answer === 'number') response.writeHead(answer).end();
    else response.destroy();
  });
  if (left.length > 0) await once(server.listen(ports.metrics, pod.address), 'listening');
  const exit = await once(pod.runHook(), 'exit');
  server.close();
  expect({ exit, left }).toEqual({ exit: [code, null], left: [] });
});

test('the pods meet again at new addresses, and one stops only after the rebuild of another', async () => {
  const value = 'v'.repeat(50_000);
  const earlier = await startPods('127.0.1');
  for (let i = 0; i < 40; i++) expect(await earlier[2].call('SET', `k${i}`, value)).toBe('OK');
  for (const pod of earlier) await pod.stop();

  const [first, second, third] = await startPods('127.0.2');
  expect(await third.call('GET', 'k0')).toBe(value);
  expect(await once(first.runHook(), 'exit')).toEqual([0, null]);

  // With too little memory, the rebuild lasts until the next restart.
  await first.stop();
  rmSync(join(folder, names[0]!), { recursive: true });
  writeFileSync(join(folder, 'small.yaml'), 'cluster: { replication: { maxMemory: 1MiB } }');
  first.start(`--config=${join(folder, 'small.yaml')}`);
  const hook = third.runHook();
  const exit = once(hook, 'exit');
  // By then, only the rebuild counts against the new process.
  await until(async () => (await first.get('/may-stop')) === '200 ok');
  expect(await first.get('/healthz')).toMatch(/^503 rebuilding/);
  expect(await third.get('/may-stop')).toMatch(/^503 .*; waiting for ringsim-0$/);
  expect(hook.exitCode).toBeNull();

  await first.stop();
  first.start();
  expect(await exit).toEqual([0, null]);
  await third.stop();
  expect(await second.call('GET', 'k39')).toBe(value);
});
