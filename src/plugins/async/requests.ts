/** Requests and replies, as pairs of messages. */

import { REPLY_SUFFIX, type RequestDeclarations, type RequestHandlers } from '../running/async-api';
import type { PluginTime } from '../running/plugin-time';
import { callHost, currentSite } from '../../runtime/process/execution';
import { VirtualPromise } from '../../runtime/process/language/promise';
import { current } from './boot';
import { copy, copyInto } from './copy';

export interface Envelope {
  readonly kind: string;
  readonly call: number;
  readonly body?: object;
  readonly value?: unknown;
}

const TIMEOUT_TICKS = 1000;
/** Each boot has its own range of call numbers, so a late reply matches no call of a later one. */
const CALLS_PER_BOOT = 1e9;

export function call(
  peer: number,
  request: { readonly kind: string },
  timeout: PluginTime = TIMEOUT_TICKS,
): VirtualPromise {
  const id = (current.host.boot - 1) * CALLS_PER_BOOT + ++current.calls;
  const { kind } = request;
  callHost(() => {
    const declared = current.declared.requests?.[kind];
    if (!declared)
      throw new TypeError(`the request kind ${kind} is not declared; add it to \`requests\``);
    // A call to a name such as 'n1' would only time out, which the caller expects and catches.
    if (typeof peer !== 'number' || !['number', 'string'].includes(typeof timeout))
      throw new TypeError("host.call needs an address such as 1, and a timeout such as '500ms'");
    const message = declared.fields
      ? copyInto({ kind, call: id }, request, 'call')
      : { kind, call: id, body: copyInto({}, request, 'kind') };
    current.host.send(peer, message);
  });
  const onEnd = current.host.onCall?.(peer, kind, currentSite());
  return new VirtualPromise((resolve, reject) => {
    const expire = () => {
      onEnd?.('timed out');
      current.waiting.delete(id);
      const time = typeof timeout === 'number' ? `${timeout} ticks` : timeout;
      const error = new Error(`n${peer} did not reply to ${kind} in ${time}`);
      reject(Object.assign(error, { name: 'TimeoutError' }));
    };
    const timer = timeout === Infinity ? undefined : current.setTimer(timeout, expire);
    current.waiting.set(id, { resolve, timer, onEnd });
  });
}

export function onRequest(
  from: number,
  message: Envelope,
  handlers: RequestHandlers<RequestDeclarations>,
): void {
  const { kind, call, body } = message;
  const reply = (value: unknown) => {
    callHost(() => {
      current.host.send(from, { kind: kind + REPLY_SUFFIX, call, value: copy(value) });
    });
  };
  const { fields } = current.declared.requests![kind]!;
  const request = fields ? copyInto({ kind }, message, 'call') : copyInto({ kind }, body!);
  const result: unknown = handlers[kind]!(from, request);
  if (typeof (result as Partial<VirtualPromise> | null)?.then !== 'function') reply(result);
  else VirtualPromise.resolve(result).then(reply);
}

export function onReply({ call, value }: Envelope): void {
  const { resolve, timer, onEnd } = current.waiting.get(call) ?? {};
  onEnd?.();
  current.waiting.delete(call);
  if (timer !== undefined) current.host.cancel(timer);
  resolve?.(copy(value));
}
