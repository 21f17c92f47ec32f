/** The module `os`, `navigator`, and what `process` reports about its resources. Nothing varies. */

import { partialApi } from '../complete-api';
import { host } from '../current-realm';
import { noteDifference } from '../differences';
import { DIRECTORY, virtualProcess } from '../process';
import { defineFields, setFields } from '../read-only-fields';
import { systemCall } from '../system-call';
import { monotonicMs, timers } from '../timers';
import { rejectApi } from '../unsupported';

const MIB = 0x10_0000;
const MEMORY = { total: 8192 * MIB, free: 4096 * MIB, rss: 64 * MIB };
/** The disk checks no permissions. */
const USER_ID = 0;
const UMASK = 0o022;

function networkInterfaces(): object {
  const own = systemCall((machine) => machine.resolve(host.hostname));
  const entry = (address: string, internal: boolean) => [
    {
      address,
      netmask: '255.0.0.0',
      family: 'IPv4',
      mac: '00:00:00:00:00:00',
      internal,
      cidr: `${address}/8`,
    },
  ];
  return { lo: entry('127.0.0.1', true), ...(own && { eth0: entry(own, false) }) };
}

export const os = {
  arch: () => virtualProcess.arch,
  availableParallelism: () => 1,
  cpus: () => [
    { model: 'simulated', speed: 0, times: { user: 0, nice: 0, sys: 0, idle: 0, irq: 0 } },
  ],
  endianness: () => 'LE',
  freemem: () => MEMORY.free,
  getPriority: () => 0,
  homedir: () => DIRECTORY,
  hostname: () => host.hostname,
  loadavg: () => [0, 0, 0],
  machine: () => 'x86_64',
  networkInterfaces,
  platform: () => virtualProcess.platform,
  release: () => '6.1.0',
  tmpdir: () => '/tmp',
  totalmem: () => MEMORY.total,
  type: () => 'Linux',
  uptime: () => monotonicMs() / 1000,
  userInfo: () => ({
    uid: USER_ID,
    gid: USER_ID,
    username: 'root',
    homedir: DIRECTORY,
    shell: '/bin/sh',
  }),
  version: () => '#1 SMP',
};

const NAVIGATOR = {
  hardwareConcurrency: 1,
  language: 'en-US',
  languages: Object.freeze(['en-US']),
  platform: 'Linux x86_64',
  userAgent: 'Node.js/26',
};

export function Navigator(): never {
  throw new TypeError('Illegal constructor');
}
const prototype = partialApi('navigator', Navigator.prototype as object, {
  members: { eca: 'locks' },
});
defineFields(prototype, Object.keys(NAVIGATOR));
export const navigator = setFields(Object.create(prototype) as object, NAVIGATOR);

const userId = () => USER_ID;
const memoryUsage = () => ({
  rss: MEMORY.rss,
  heapTotal: 32 * MIB,
  heapUsed: 16 * MIB,
  external: MIB,
  arrayBuffers: 0,
});

export const processResources = {
  getuid: userId,
  geteuid: userId,
  getgid: userId,
  getegid: userId,
  getgroups: () => [USER_ID],
  memoryUsage: Object.assign(memoryUsage, { rss: () => MEMORY.rss }),
  availableMemory: () => MEMORY.free,
  constrainedMemory: () => 0,
  umask: (mask?: unknown) => (mask === undefined ? UMASK : rejectApi('a change of process.umask')),
  // Code takes no time.
  cpuUsage: () => ({ user: 0, system: 0 }),
  allowedNodeEnvironmentFlags: new Set(),
  getActiveResourcesInfo(): string[] {
    noteDifference('calls process.getActiveResourcesInfo, which lists only timers');
    return Array.from(timers.queue.referenced, () => 'Timeout');
  },
  hasUncaughtExceptionCaptureCallback: () => false,
  setSourceMapsEnabled: () => undefined,
};
