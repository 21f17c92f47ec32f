/** The module `os`, and what `process` reports about its user and its resources. Nothing varies. */

import { host } from '../current-realm';
import { DIRECTORY, virtualProcess } from '../process';
import { monotonicMs } from '../timers';

const MIB = 0x10_0000;
const MEMORY = { total: 8192 * MIB, free: 4096 * MIB, rss: 64 * MIB };
/** The disk checks no permissions. */
const USER_ID = 0;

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
  networkInterfaces: () => ({}),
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

const userId = () => USER_ID;
const memoryUsage = () => ({
  ...{ rss: MEMORY.rss, heapTotal: 32 * MIB, heapUsed: 16 * MIB },
  ...{ external: MIB, arrayBuffers: 0 },
});

export const processResources = {
  ...{ getuid: userId, geteuid: userId, getgid: userId, getegid: userId },
  getgroups: () => [USER_ID],
  memoryUsage: Object.assign(memoryUsage, { rss: () => MEMORY.rss }),
  availableMemory: os.freemem,
  constrainedMemory: () => 0,
  // Code takes no time.
  cpuUsage: () => ({ user: 0, system: 0 }),
  allowedNodeEnvironmentFlags: new Set(),
  hasUncaughtExceptionCaptureCallback: () => false,
  setSourceMapsEnabled: () => undefined,
};
