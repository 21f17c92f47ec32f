/**
 * The members of globals and modules that the leak guard forbids. A key is the path of their owner.
 * A test compares these tables with the running Node.js.
 */

export type ForbiddenApis = Readonly<Record<string, string>>;

export const IN_EVERY_RUN: ForbiddenApis = {
  // Code may hold a reference to the real `Date`, so this precedes the global.
  Date: 'now',
  globalThis: `Date Promise WeakRef FinalizationRegistry fetch setTimeout setInterval setImmediate
    queueMicrotask crypto Intl performance`,
  Math: 'random',
  // `exit` would end the simulator, with a code that can look like a pass.
  process: 'exit nextTick hrtime uptime cwd memoryUsage cpuUsage',
  'String.prototype': 'localeCompare toLocaleLowerCase toLocaleUpperCase',
  'Number.prototype': 'toLocaleString',
  'BigInt.prototype': 'toLocaleString',
};

const TEMPORAL_CLASSES =
  'Instant ZonedDateTime PlainDate PlainTime PlainDateTime PlainYearMonth PlainMonthDay Duration';

/** Loading these modules takes time, so the guard adds them once a synchronous plug-in is loaded. */
export const IN_PLUGINS: ForbiddenApis = {
  globalThis: 'navigator localStorage sessionStorage',
  AbortSignal: 'timeout',
  // A module can create a date while it loads.
  'Date.prototype': `constructor getFullYear getYear getMonth getDate getDay getHours getMinutes
    getSeconds getTimezoneOffset setFullYear setYear setMonth setDate setHours setMinutes setSeconds
    toString toDateString toTimeString toLocaleString toLocaleDateString toLocaleTimeString`,
  ...Object.fromEntries(
    TEMPORAL_CLASSES.split(' ').map((name) => [`Temporal.${name}.prototype`, 'toLocaleString']),
  ),
  'Temporal.Now': 'instant timeZoneId plainDateTimeISO zonedDateTimeISO plainDateISO plainTimeISO',
  process: `resourceUsage threadCpuUsage availableMemory constrainedMemory getActiveResourcesInfo
    getuid geteuid getgid getegid getgroups chdir execve`,
  'node:child_process': 'exec execFile execFileSync execSync fork spawn spawnSync',
  'node:crypto': `randomBytes randomFill randomFillSync randomInt randomUUID randomUUIDv7 prng rng
    pseudoRandomBytes generateKey generateKeySync generateKeyPair generateKeyPairSync generatePrime
    generatePrimeSync createDiffieHellman createDiffieHellmanGroup getDiffieHellman createECDH
    encapsulate`,
  'node:crypto.webcrypto': 'getRandomValues randomUUID',
  'node:dgram.Socket.prototype': 'bind',
  'node:dns': 'lookup',
  'node:net.Server.prototype': 'listen',
  'node:net.Socket.prototype': 'connect',
  'node:os': `arch availableParallelism cpus freemem getPriority homedir hostname loadavg machine
    networkInterfaces platform release tmpdir totalmem type uptime userInfo version`,
  'node:perf_hooks': 'eventLoopUtilization',
  'node:perf_hooks.performance': 'now mark measure timeOrigin eventLoopUtilization',
  'node:timers': 'setTimeout setInterval setImmediate',
  'node:worker_threads': 'Worker',
};

/** Globals that throw on any access. The others throw when they are called. */
export const INACCESSIBLE = `crypto Intl performance ${IN_PLUGINS['globalThis']!}`.split(' ');

/** What synchronous code uses instead. For the others, only an async plug-in helps. */
export const REPLACEMENTS: readonly (readonly [RegExp, string])[] = [
  [/random|crypto/, 'host.random'],
  [/locale|^Intl\./i, "a method that does not depend on the machine's locale"],
  [/^Date\.prototype\.(get|set|to)/, 'a method that works in UTC'],
  [/^Date\.now|^Temporal/, 'host.wallNow(), or host.monotonicNow() for a duration'],
  [/^Date\b/, 'host.wallNow()'],
  [/performance|hrtime|uptime/, 'host.monotonicNow()'],
  [/set(Timeout|Interval|Immediate)|timeout/, 'host.setTimer'],
];
