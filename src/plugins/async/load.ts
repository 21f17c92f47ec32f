/** Runs the program as the module of an async plug-in, instead of as a process. */

import { APPS_EPOCH_MS } from '../../runtime/process-types';
import type { PluginLoader } from './loader';
import { share } from '../../runtime/process/built-in-changes';
import { noteInOwnCode } from '../../runtime/process/differences';
import { host, program, realm } from '../../runtime/process/current-realm';
import { events } from '../../runtime/process/utilities/events';
import { callHost, unsupported } from '../../runtime/process/execution';
import { loaded } from '../../runtime/process/modules';
import { probes } from '../../runtime/process/probes';
import { virtualProcess } from '../../runtime/process/process';
import { VirtualPromise } from '../../runtime/process/language/promise';
import { addressOf } from '../../runtime/machine/addresses';
import { Boot, current } from './boot';
import { libraries } from './libraries';
import { asyncHost, type Definition, type Handlers, synchronousNode } from './node';
import { VariableWatch } from './variable-watch';

const WORD = 0x1_0000_0000;
const PIDS_PER_NODE = 1000;
/** Its multiples spread evenly over a word. */
const GOLDEN_RATIO = 0x9e3779b9;
const DISK_STEPS_AT_BOOT_MAX = 10_000;

function kindOfDatagram(bytes: Buffer): string | undefined {
  const { datagrams } = current.declared;
  if (datagrams === undefined) return undefined;
  return callHost(() => {
    const kind = datagrams.kindOf(bytes, bytes.toString());
    if (datagrams.kinds.includes(kind)) return kind;
    throw new TypeError(`datagrams.kindOf returned ${kind}; add it to datagrams.kinds`);
  });
}

/** Points the runtime at whichever boot is running. */
function followCurrentBoot(): void {
  host.wallMs = () => APPS_EPOCH_MS + current.host.wallNow() * current.tickMs;
  host.monotonicMs = () => current.host.monotonicNow() * current.tickMs;
  host.random = () => current.host.random.below(WORD) / WORD;
  Object.defineProperty(host, 'machine', { get: () => current.machine });
  host.hasMachine = () => current.host.self !== 0;
  host.kindOfDatagram = kindOfDatagram;
  host.onRequest = (name, label, site) =>
    current.host.onCall?.(addressOf(name) ?? current.host.self, label, site);
  Object.defineProperty(host, 'hostname', { get: () => `n${current.host.self}` });
  Object.defineProperty(virtualProcess, 'pid', {
    get: () => PIDS_PER_NODE * current.host.self + current.host.boot,
  });
  // A node gets no signals, and a listener must neither hide an error nor outlive its boot.
  for (const emitter of [virtualProcess, virtualProcess.stdout, virtualProcess.stderr])
    for (const name of ['on', 'addListener', 'prependListener', 'setMaxListeners'])
      Reflect.set(emitter, name, () => {
        if (emitter === virtualProcess && name !== 'setMaxListeners')
          noteInOwnCode('listens to process, but a plug-in gets no events from it');
        return emitter;
      });
  // A snapshot cannot restore an accessor's value. The limit only causes warnings.
  Reflect.set(events, 'defaultMaxListeners', Infinity);
  Object.defineProperty(events, 'defaultMaxListeners', { value: 10, writable: true });
  share(globalThis, 'globalThis');
}

/** Evaluates the module and then calls `next`. No time passes, even if they wait for files. */
function instantiate(boot: Boot, main: () => unknown, next: () => unknown): unknown {
  const results: unknown[] = [];
  const keep = (value: unknown) => results.push(value);
  boot.firstTurn(() => VirtualPromise.resolve(main()).then(next).then(keep));
  for (let i = 0; results.length === 0 && i < DISK_STEPS_AT_BOOT_MAX; i++) {
    const step = boot.skipDiskWait();
    if (step === undefined) break;
    boot.firstTurn(step);
  }
  boot.isStarting = false;
  if (results.length > 0) return results[0];
  throw new TypeError(
    'top-level code and create cannot wait for a timer, a message or host.disk; move that work to an async function, and call it without await',
  );
}

const withoutMachine = () =>
  unsupported('only a node has files and sockets; let inspect() return what a property needs');

export const loadPlugin: PluginLoader = (api, machines) => {
  followCurrentBoot();
  let exports: unknown;
  const exported = (namespace: unknown) => (exports = namespace);
  const variables = {
    declare: (id: number, read: () => Record<string, unknown>) => current.scopes.set(id, read),
    use: undefined as VariableWatch['use'] | undefined,
  };
  const main = realm.evaluate(program.code, '$sim', {
    ...probes,
    exported,
    libraries,
    variables,
  }) as () => unknown;
  loaded.set('ringsim', api);
  return (select) => {
    // This instance is on no node, so whatever its top-level code starts has no effect.
    let isLoading = true;
    const idle = () =>
      isLoading
        ? 0
        : unsupported(
            'only a node has clocks, timers and random numbers; in a property, use run.now',
          );
    const clocks = { wallNow: idle, monotonicNow: idle, setTimer: idle, cancel: idle };
    // The numbers vary, because a library may draw until it gets a new one.
    let draws = 0;
    const random = { below: () => idle() + (Math.imul(++draws, GOLDEN_RATIO) >>> 0) };
    const machine = machines.detached;
    const nowhere = { machine, ...clocks, self: 0, boot: 0, send: idle, random };
    const boot = new Boot(nowhere as unknown as Boot['host'], [], {});
    const definition = instantiate(boot, main, () => select(exports));
    isLoading = false;
    Object.defineProperty(nowhere, 'machine', { get: withoutMachine });
    const watch = new VariableWatch(boot);
    return {
      definition,
      run(work) {
        variables.use = watch.use;
        try {
          return boot.turn(work);
        } finally {
          variables.use = undefined;
        }
      },
      create(declarations, pluginHost, options) {
        const started = new Boot(machines.add(pluginHost), options.nodes, declarations);
        let own: Definition | undefined;
        const create = () => (own = select(exports) as Definition).create(asyncHost(), options);
        const node = instantiate(started, main, create) as Handlers;
        return synchronousNode(started, node, watch, own!.actions);
      },
    };
  };
};
