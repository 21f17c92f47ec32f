/** Builds and runs the load generator in `driver/`. */

import { execFileSync, spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { isInstalled } from './processes';
import { type AtomicWrite, type Cluster, HOST } from './systems';

/** Where Debian installs the sources of Go libraries. */
const GOPATH = '/usr/share/gocode';
const DRIVER = join(__dirname, 'bench-driver');

/** The flags of the driver. */
export interface Load {
  readonly clients: number;
  readonly reads: number;
  /** The kind of write; a plain one by default. */
  readonly write?: AtomicWrite;
  readonly duration: string;
  readonly fill?: boolean;
}

export interface Measurement {
  /** Successful operations only. */
  readonly operations: number;
  readonly failures: number;
  readonly seconds: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly driverCpuUs: number;
  /** User and system time of all server processes. */
  readonly serverCpuUs: number;
}

export function buildDriver(): void {
  const missing = [
    ...(isInstalled('go') ? [] : ['Go']),
    ...(existsSync(join(GOPATH, 'src/go.etcd.io/etcd/clientv3')) ? [] : ["etcd 3.4's Go client"]),
  ];
  if (missing.length > 0) {
    throw new Error(
      `The load generator needs ${missing.join(' and ')}. On Debian 12, run:\n` +
        '  apt-get install golang-go golang-etcd-server-dev etcd-server redis-server',
    );
  }
  execFileSync('go', ['build', '-o', DRIVER, './bench/cluster/driver'], {
    env: { ...process.env, GOPATH, GO111MODULE: 'off', CGO_ENABLED: '0' },
    stdio: 'inherit',
  });
}

export async function drive(
  { system, ports, processes }: Cluster,
  load: Load,
): Promise<Measurement> {
  const flags = Object.entries({ protocol: system.protocol, ...load }).map(
    ([name, value]) => `-${name}=${String(value)}`,
  );
  const addresses = ports.map((port) => `${HOST}:${port}`);
  const driver = spawn(DRIVER, [...flags, ...addresses], { stdio: ['ignore', 'pipe', 'inherit'] });
  let cpuBefore = 0;
  for await (const line of createInterface(driver.stdout)) {
    const cpu = processes.cpuTimeUs();
    if (line === 'ready') cpuBefore = cpu;
    else return { ...(JSON.parse(line) as Measurement), serverCpuUs: cpu - cpuBefore };
  }
  throw new Error(`The load generator failed against ${system.name}.`);
}
