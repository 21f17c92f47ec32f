/** Converts between the synchronous interface of plug-ins and the async one. */

import type { Kinded } from '../../../node/base/message';
import type { AsyncHost, AsyncNode, RequestDeclarations } from '../../../node/plugin/async-api';
import type { StoreHost, StoreNode } from '../../../node/plugin/store-api';
import type { AsyncDeclarations } from '../../realm';
import { callHost } from '../execution';
import { VirtualPromise } from '../promise';
import type { Boot } from './boot';
import { copy } from './copy';
import { addressOf, type Datagram, ipOf } from './dgram';
import type { Envelope, Requests } from './requests';

export type Handlers = AsyncNode<StoreNode, RequestDeclarations>;

/** Errors of the host pass through `callHost`, so that a `catch` for timeouts cannot hide them. */
export function asyncHost(boot: Boot, requests: Requests): object {
  const host = boot.host as StoreHost;
  const { self, random, disk } = host;
  const forward =
    <Owner>(owner: Owner, name: keyof Owner) =>
    (...args: unknown[]) =>
      callHost(() => (owner[name] as (...args: unknown[]) => unknown)(...args.map(copy)));
  const sync = (callback: () => void) => {
    callHost(disk.sync.bind(disk, boot.asTurn(callback)));
  };
  const members: Record<keyof StoreHost | keyof AsyncHost, unknown> = {
    self,
    boot: host.boot,
    random,
    ipOf,
    addressOf,
    monotonicNow: forward(host, 'monotonicNow'),
    wallNow: forward(host, 'wallNow'),
    send: forward(host, 'send'),
    cancel: forward(host, 'cancel'),
    record: forward(host, 'record'),
    measure: forward(host, 'measure'),
    members: forward(host, 'members'),
    stateOf: forward(host, 'stateOf'),
    updateView: forward(host, 'updateView'),
    replicasOf: forward(host, 'replicasOf'),
    recordServed: forward(host, 'recordServed'),
    setTimer: boot.setTimer.bind(boot),
    call: requests.call.bind(requests),
    sleep: (ticks: number) => new VirtualPromise((resolve) => boot.setTimer(ticks, resolve)),
    disk: {
      recovered: copy(disk.recovered),
      append: forward(disk, 'append'),
      sync(callback?: () => void) {
        if (callback === undefined) return new VirtualPromise(sync);
        sync(callback);
        return undefined;
      },
    },
  };
  return members;
}

/** Each handler runs as one turn. If its promise rejects, the rejection is unhandled. */
export function synchronousNode(
  boot: Boot,
  requests: Requests,
  node: Handlers | undefined,
  { messages = {}, requests: declared = {} }: AsyncDeclarations,
): object {
  if (!node) throw new TypeError('create must return an object with the handlers');
  for (const kind in declared) requireHandler(node.onRequest?.[kind], `onRequest.${kind}`);
  if (Object.keys(messages).length > 0) requireHandler(node.onMessage, 'onMessage');
  const receive = (from: number, message: Kinded) => {
    if (Object.hasOwn(messages, message.kind)) node.onMessage!(from, copy(message));
    else if (Object.hasOwn(declared, message.kind))
      requests.onRequest(from, message as Envelope, node.onRequest!);
    else if ('call' in message) requests.onReply(message as Envelope);
    else boot.ports.get((message as Datagram).port)?.(from, message as never);
  };
  const handle = (work: () => unknown) => void boot.turn(work);
  const handlers: { [K in keyof StoreNode]: StoreNode[K] | undefined } & { wrapped: object } = {
    wrapped: node,
    onMessage: (from, message) => handle(() => receive(from, message)),
    onOperation:
      node.onOperation &&
      ((operation, respond) =>
        handle(() =>
          node.onOperation!(operation, (...result) => callHost(() => respond(...result))),
        )),
    onMembershipChange:
      node.onMembershipChange && ((change) => handle(() => node.onMembershipChange!(change))),
    onLeave: node.onLeave && (() => handle(() => node.onLeave!())),
    inspect: node.inspect && (() => boot.turn(() => requireState(node.inspect!()))),
  };
  return handlers;
}

function requireHandler(handler: unknown, name: string): void {
  if (typeof handler !== 'function')
    throw new TypeError(`create must return an object with ${name}`);
}

/** Properties would find no fields in a promise, and might pass. */
function requireState(state: unknown): unknown {
  if (state instanceof VirtualPromise) throw new TypeError('inspect must not be async');
  return state;
}
