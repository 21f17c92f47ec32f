/** The fields of each kind of public event, at run time. */

import { DROP_REASONS } from '../../host/base/events';
import {
  address,
  counter,
  type Field,
  flag,
  listOf,
  maybe,
  oneOf,
  text,
} from '../../host/base/fields';
import { clusterNodeEvents } from '../../node/cluster/catalogs';
import { appEvents } from './app-events';

/** Fields by name. Nodes have the type of their address, not of their name. */
type EventFields = Readonly<Record<string, Field<unknown>>>;

const string = text(0xffff);
/** An object whose fields vary. */
const details = maybe(string);

const COMMON: EventFields = {
  kind: string,
  id: counter,
  time: counter,
  cause: counter,
  node: address,
};
const LIFECYCLE: EventFields = { boot: counter, ending: oneOf('exited', 'unrecorded') };
/** `served` and `completed` share a public type, which extends that of `invoked`. */
const OUTCOME: EventFields = { ...declaredFields('invoked'), ...declaredFields('completed') };

/** The fields that no catalog declares: those of the kernel's events, and those of recordings. */
const UNDECLARED: Readonly<Record<string, EventFields>> = {
  started: LIFECYCLE,
  crashed: LIFECYCLE,
  stopped: LIFECYCLE,
  paused: LIFECYCLE,
  resumed: LIFECYCLE,
  clientStarted: LIFECYCLE,
  clientCrashed: LIFECYCLE,
  note: { text: string },
  changed: {
    step: string,
    text: string,
    fault: oneOf('clock', 'disk', 'backup', 'restore', 'stop'),
    stepTicks: counter,
    driftPpm: counter,
    slowTicks: counter,
    slowSyncTicks: counter,
    stallTicks: counter,
    fails: listOf(oneOf('write', 'sync', 'read'), 3),
    full: flag,
    rot: oneOf('log', 'snapshot', 'table'),
  },
  acted: { name: string, value: counter },
  timer: { timer: string, number: counter },
  stored: { token: counter },
  sent: { to: address, type: string, bytes: counter, message: details },
  delivered: {
    from: address,
    type: string,
    waitTicks: counter,
    serviceTicks: counter,
    queued: counter,
  },
  lost: { to: address, type: string },
  dropped: { to: address, type: string, reason: oneOf(...DROP_REASONS) },
  command: {
    ...declaredFields('invoked'),
    move: string,
    member: address,
    replaced: address,
    members: listOf(address, 0xffff),
  },
  served: OUTCOME,
  completed: OUTCOME,
  storeEvent: { fields: details },
  measured: { sample: counter },
  asked: { change: details },
  answered: { change: details },
};

export function eventFieldsOf(kind: string): EventFields {
  return { ...COMMON, ...declaredFields(kind), ...UNDECLARED[kind] };
}

function declaredFields(kind: string): EventFields {
  const catalog = [clusterNodeEvents, appEvents].find((each) => each.has(kind));
  if (catalog === undefined) return {};
  const { fieldNames, fieldTypes } = catalog.kindOf({ kind });
  return Object.fromEntries(fieldNames.map((name, i) => [name, fieldTypes[i]!]));
}
