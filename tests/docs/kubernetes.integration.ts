/** Runs the pods of kubernetes.yaml as local processes, each on its own loopback address. */

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { parseAllDocuments } from 'yaml';
import { ENVIRONMENT, ROOT } from '../support/cli-program';
import { freePort } from '../support/free-port';

interface StatefulSet {
  readonly kind: string;
  readonly metadata: { readonly name: string };
  readonly spec: {
    readonly serviceName: string;
    readonly replicas: number;
    readonly template: { readonly spec: { readonly containers: [{ readonly args: string[] }] } };
  };
}

const folder = mkdtempSync(join(tmpdir(), 'ringsim-kubernetes-'));
const pods: ChildProcess[] = [];

afterAll(() => {
  for (const pod of pods) pod.kill('SIGKILL');
  rmSync(folder, { recursive: true });
});

test('the pods form one cluster, and find each other again at new addresses', async () => {
  const resources = parseAllDocuments(readFileSync(join(ROOT, 'kubernetes.yaml'), 'utf8')).map(
    (document) => document.toJS() as StatefulSet,
  );
  const { metadata, spec } = resources.find(({ kind }) => kind === 'StatefulSet')!;
  // The watchdog's SIGKILL has no effect on process 1 of a PID namespace.
  expect(spec.template.spec).toMatchObject({ shareProcessNamespace: true });
  expect(resources[0]).toMatchObject({
    metadata: { name: spec.serviceName },
    spec: { clusterIP: 'None', publishNotReadyAddresses: true },
  });
  writeFileSync(join(folder, 'password'), 'client password\n');
  writeFileSync(join(folder, 'secret'), 'a sufficiently long secret\n');
  const [port, metricsPort] = [await freePort(), await freePort()];
  const names = Array.from({ length: spec.replicas }, (_, i) => `${metadata.name}-${i}`);

  /** Starts the pods, sends one command to the last of them, and stops them. */
  async function run(subnet: string, command: string, ...args: string[]): Promise<unknown> {
    const addresses = names.map((_, i) => `${subnet}.${i + 1}`);
    const records = names.map((name, i) => [`${name}.${spec.serviceName}`, [addresses[i]]]);
    const dns = Object.fromEntries([...records, [spec.serviceName, addresses]]) as unknown;
    const started = names.map((name, i) => {
      const flags = spec.template.spec.containers[0].args.map((arg) =>
        arg
          .replace(/[79]000/g, (number) => String(number === '7000' ? port : metricsPort))
          .replace('$(POD_NAME)', name)
          .replace('0.0.0.0', addresses[i]!)
          .replace('/data', join(folder, name))
          .replace('/secrets', folder),
      );
      const node = [
        '--require',
        join(ROOT, 'tests/docs/support/fake-dns.cjs'),
        join(ROOT, 'Application'),
      ];
      const env = { ...ENVIRONMENT, FAKE_DNS: JSON.stringify(dns) };
      return spawn(process.execPath, [...node, 'serve', ...flags], { env, stdio: 'ignore' });
    });
    pods.push(...started);
    for (const address of addresses) {
      const probe = () => fetch(`http://${address}:${metricsPort}/healthz`).catch(() => undefined);
      while ((await probe())?.ok !== true) await setTimeout(50);
    }
    const client = new Redis({ host: addresses.at(-1)!, port, password: 'client password' });
    expect(await client.call('INFO', 'cluster')).toMatch(/^owners:(ringsim-[012] ?){3}\r$/m);
    const reply = await client.call(command, ...args);
    client.disconnect();
    for (const pod of started) {
      pod.kill('SIGTERM');
      expect(await once(pod, 'exit')).toEqual([0, null]);
    }
    return reply;
  }

  expect(await run('127.0.1', 'SET', 'k', 'v')).toBe('OK');
  expect(await run('127.0.2', 'GET', 'k')).toBe('v');
});
