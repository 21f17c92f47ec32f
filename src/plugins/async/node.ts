/** Converts between the synchronous interface of plug-ins and the async one. */

import type { Kinded } from '../../host/base/message';
import type { Datagram } from '../../host/base/segment';
import type { AsyncHost, AsyncNode, RequestDeclarations } from '../running/async-api';
import type { PluginTime } from '../running/plugin-time';
import type {
  AtomicResult,
  Respond,
  StoreHost,
  StoreNode,
  StoreOperation,
  TransparentNode,
} from '../running/store-api';
import {
  callHost,
  currentFrame,
  execution,
  siteWithCallers,
} from '../../runtime/process/execution';
import { VirtualPromise } from '../../runtime/process/language/promise';
import { addressOf, ipOf } from '../../runtime/machine/addresses';
import { type Boot, current } from './boot';
import { copy } from './copy';
import type { ActingNode } from './loader';
import { call, type Envelope, onReply, onRequest } from './requests';
import type { VariableWatch } from './variable-watch';
import type { PluginHost } from '../running/plugin-api';

export type Handlers = AsyncNode<StoreNode, RequestDeclarations> & Partial<TransparentNode>;

export interface Definition {
  create(host: object, options: object): unknown;
  readonly actions: Readonly<Record<string, (node: Handlers, value: number) => unknown>>;
}

/** Errors of the host pass through `callHost`, so that a `catch` for timeouts cannot hide them. */
const forward =
  (name: keyof StoreHost) =>
  (...args: unknown[]) =>
    callHost(() =>
      ((current.host as PluginHost as StoreHost)[name] as (...args: unknown[]) => unknown)(
        ...args.map(copy),
      ),
    );

function sync(callback?: () => void): unknown {
  if (callback === undefined) return new VirtualPromise(sync);
  callHost(() => current.host.disk.sync(current.asTurn(callback)));
  return undefined;
}

const append = (record: Kinded) => callHost(() => current.host.disk.append(copy(record)));

/**
 * Like the globals, these follow the running boot. V8 keeps the variables of an async function
 * until a full garbage collection, so a reference to the host would keep its whole cluster.
 */
const MEMBERS: Record<keyof StoreHost | keyof AsyncHost, unknown> = {
  self: 0,
  boot: 0,
  disk: {},
  ipOf,
  addressOf,
  random: { below: (bound: number) => current.host.random.below(bound) },
  monotonicNow: forward('monotonicNow'),
  wallNow: forward('wallNow'),
  send: forward('send'),
  cancel: forward('cancel'),
  record: forward('record'),
  measure: forward('measure'),
  members: forward('members'),
  stateOf: forward('stateOf'),
  updateView: forward('updateView'),
  replicasOf: forward('replicasOf'),
  recordServed: forward('recordServed'),
  setTimer: (delay: PluginTime, callback: () => void) => current.setTimer(delay, callback),
  call,
  sleep: (time: PluginTime) => new VirtualPromise((resolve) => current.setTimer(time, resolve)),
};

export function asyncHost(): object {
  const { self, boot, disk } = current.host;
  return { ...MEMBERS, self, boot, disk: { recovered: copy(disk.recovered), append, sync } };
}

const answered = new WeakSet<object>();

/** Holds `respond` only through the boot, for the same reason as `MEMBERS`. */
function responder(respond: Respond<AtomicResult>): typeof respond {
  const wrapper: typeof respond = (result, value) => {
    answered.add(wrapper);
    callHost(() => current.responders.get(wrapper)!(result, value));
  };
  current.responders.set(wrapper, respond);
  return wrapper;
}

/** An operation that ends in a timeout may have taken effect. Any other error fails the run. */
function operate(node: Handlers, operation: StoreOperation, respond: Respond<AtomicResult>): void {
  const result = node.onOperation!(operation, respond);
  if (!(result instanceof VirtualPromise)) return;
  result.then(undefined, (error: unknown) => {
    if ((error as Error | undefined)?.name !== 'TimeoutError' || answered.has(respond)) throw error;
    respond('unknown');
  });
}

type Members = StoreNode & TransparentNode;

/** Each handler runs as one turn. If its promise rejects, the rejection is unhandled. */
export function synchronousNode(
  boot: Boot,
  node: Handlers | undefined,
  watch: VariableWatch,
  actions: Definition['actions'],
): object {
  const { messages = {}, requests: declared = {} } = boot.declared;
  if (!node) throw new TypeError('create must return an object with the handlers');
  for (const kind in declared) requireHandler(node.onRequest?.[kind], `onRequest.${kind}`);
  if (Object.keys(messages).length > 0) requireHandler(node.onMessage, 'onMessage');
  const receive = (from: number, message: Kinded) => {
    if (Object.hasOwn(messages, message.kind)) node.onMessage!(from, copy(message));
    else if (Object.hasOwn(declared, message.kind))
      onRequest(from, message as Envelope, node.onRequest!);
    else onReply(message as Envelope);
  };
  const inspect = () => {
    execution.onLine = execution.onBranch = undefined;
    return node.inspect?.();
  };
  const handle = (work: () => unknown) => void boot.turn(work);
  const look = (work: () => unknown) =>
    boot.turn(() => {
      execution.onLine = execution.onBranch = undefined;
      const result = work();
      if (result instanceof VirtualPromise)
        throw new TypeError('`stored` and `replicasOf` must not be async');
      // An iterator runs the plug-in's code, so it must end within the turn.
      return Symbol.iterator in Object(result) && typeof result === 'object'
        ? [...(result as Iterable<never>)]
        : result;
    }) as never[];
  const handlers: { [K in keyof Members]: Members[K] | undefined } & ActingNode & {
      wrapped: object;
    } = {
    wrapped: node,
    act: (name, value) => handle(() => actions[name]!(node, value)),
    onMessage: (from, message) =>
      Object.hasOwn(messages, message.kind) || 'call' in message
        ? handle(() => receive(from, message))
        : boot.machine.receive(from, message as Datagram),
    onOperation:
      node.onOperation &&
      ((operation, respond) => handle(() => operate(node, operation, responder(respond)))),
    onMembershipChange:
      node.onMembershipChange && ((change) => handle(() => node.onMembershipChange!(change))),
    onLeave: node.onLeave && (() => handle(() => node.onLeave!())),
    inspect: node.inspect && (() => boot.turn(() => requireState(inspect(), watch))),
    stored: node.stored && (() => look(() => node.stored!())),
    replicasOf: node.replicasOf && ((key) => look(() => node.replicasOf!(key))),
    plant: node.plant && ((key, value) => handle(() => node.plant!(key, value))),
  };
  const { onLine } = boot.host;
  if (onLine !== undefined)
    boot.onLine = () => {
      const before = { ...execution };
      onLine(siteWithCallers(), currentFrame(), inspect);
      Object.assign(execution, before);
    };
  return handlers;
}

function requireHandler(handler: unknown, name: string): void {
  if (typeof handler !== 'function')
    throw new TypeError(`create must return an object with ${name}`);
}

/** Properties would find no fields in a promise, and might pass. */
function requireState(state: unknown, watch: VariableWatch): unknown {
  if (state instanceof VirtualPromise) throw new TypeError('inspect must not be async');
  watch.inspected(current, state);
  return state;
}
