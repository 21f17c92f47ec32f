/** Requests and replies, as pairs of messages. */

import {
  REPLY_SUFFIX,
  type RequestDeclarations,
  type RequestHandlers,
} from '../../../node/plugin/async-api';
import { callHost } from '../execution';
import { VirtualPromise } from '../promise';
import type { Boot } from './boot';
import { copy } from './copy';

export interface Envelope {
  readonly kind: string;
  readonly call: number;
  readonly body?: object;
  readonly value?: unknown;
}

const TIMEOUT_TICKS = 1000;
/** Each boot has its own range of call numbers, so a late reply matches no call of a later one. */
const CALLS_PER_BOOT = 1e9;

export class Requests {
  private readonly waiting = new Map<number, (value: unknown) => void>();
  private lastCall: number;

  constructor(
    private readonly boot: Boot,
    private readonly declared: RequestDeclarations,
  ) {
    this.lastCall = (boot.host.boot - 1) * CALLS_PER_BOOT;
  }

  call(peer: number, request: { readonly kind: string }, timeout = TIMEOUT_TICKS): VirtualPromise {
    const { boot, declared, waiting } = this;
    const call = ++this.lastCall;
    callHost(() => {
      const { kind, ...body } = request;
      if (!Object.hasOwn(declared, kind))
        throw new TypeError(`the request kind ${kind} is not declared; add it to \`requests\``);
      boot.host.send(
        peer,
        copy(declared[kind]!.fields ? { kind, ...body, call } : { kind, call, body }),
      );
    });
    return new VirtualPromise((resolve, reject) => {
      const expire = () => {
        waiting.delete(call);
        const error = new Error(`n${peer} did not reply to ${request.kind} in ${timeout} ticks`);
        reject(Object.assign(error, { name: 'TimeoutError' }));
      };
      const timer = timeout === Infinity ? undefined : boot.setTimer(timeout, expire);
      waiting.set(call, (value) => {
        waiting.delete(call);
        if (timer !== undefined) boot.host.cancel(timer);
        resolve(value);
      });
    });
  }

  onRequest(from: number, message: Envelope, handlers: RequestHandlers<RequestDeclarations>): void {
    const { call, ...request } = copy(message);
    const { kind, body } = request;
    const reply = (value: unknown) => {
      callHost(() => {
        this.boot.host.send(from, { kind: kind + REPLY_SUFFIX, call, value: copy(value) });
      });
    };
    const result: unknown = handlers[kind]!(
      from,
      this.declared[kind]!.fields ? request : { kind, ...body },
    );
    if (typeof (result as Partial<VirtualPromise> | null)?.then !== 'function') reply(result);
    else VirtualPromise.resolve(result).then(reply);
  }

  onReply({ call, value }: Envelope): void {
    this.waiting.get(call)?.(copy(value));
  }
}
