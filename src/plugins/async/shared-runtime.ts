/** Adapts a runtime that was made for one process to the many boots of a plug-in. */

import { addressOf } from '../../runtime/machine/addresses';
import { APPS_EPOCH_MS } from '../../runtime/process-types';
import { share } from '../../runtime/process/built-in-changes';
import { host } from '../../runtime/process/current-realm';
import { noteInOwnCode } from '../../runtime/process/differences';
import { callHost } from '../../runtime/process/execution';
import { virtualProcess } from '../../runtime/process/process';
import { events } from '../../runtime/process/utilities/events';
import { current } from './boot';

const WORD = 0x1_0000_0000;
const PIDS_PER_NODE = 1000;

export function shareRuntime(): void {
  followCurrentBoot();
  ignoreProcessListeners();
  disableListenerLimit();
  share(globalThis, 'globalThis');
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
}

function kindOfDatagram(bytes: Buffer): string | undefined {
  const { datagrams } = current.declared;
  if (datagrams === undefined) return undefined;
  return callHost(() => {
    const kind = datagrams.kindOf(bytes, bytes.toString());
    if (datagrams.kinds.includes(kind)) return kind;
    throw new TypeError(`datagrams.kindOf returned ${kind}; add it to datagrams.kinds`);
  });
}

/** A node gets no signals, and a listener must neither hide an error nor outlive its boot. */
function ignoreProcessListeners(): void {
  for (const emitter of [virtualProcess, virtualProcess.stdout, virtualProcess.stderr]) {
    const listen = () => {
      if (emitter === virtualProcess)
        noteInOwnCode('listens to process, but a plug-in gets no events from it');
      return emitter;
    };
    for (const name of ['on', 'addListener', 'prependListener']) Reflect.set(emitter, name, listen);
    Reflect.set(emitter, 'setMaxListeners', () => emitter);
  }
}

/**
 * The limit is behind an accessor, whose value a snapshot cannot restore. It only causes warnings, so
 * this lifts it, and leaves programs a plain property that has no effect.
 */
function disableListenerLimit(): void {
  Reflect.set(events, 'defaultMaxListeners', Infinity);
  Object.defineProperty(events, 'defaultMaxListeners', { value: 10, writable: true });
}
