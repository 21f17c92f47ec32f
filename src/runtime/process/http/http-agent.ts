/** `http.Agent`: a pool of connections for each host and port. */

import type { Socket } from 'node:net';
import { EventEmitter } from 'events';
import type { IncomingMessage } from './http-incoming';
import type { HttpSocket, OutgoingMessage } from './http-outgoing';
import { KEEP_ALIVE_MARGIN_MS } from './http-server';
import { net } from '../net/net';
import { timers } from '../timers';
import { rejectOptions } from '../unsupported';

export interface Target {
  readonly host?: string | undefined;
  readonly port?: number | string | undefined;
  readonly path?: string | undefined;
  readonly timeout?: number | undefined;
  readonly highWaterMark?: number | undefined;
}

/** What an agent needs of a `ClientRequest`. */
interface Request extends OutgoingMessage {
  readonly res: IncomingMessage | null;
  reusedSocket: boolean;
  onSocket(socket: Socket | undefined, error?: Error | null): void;
}

export type Connect = (
  target: Target,
  done: (error: Error | null, socket?: Socket) => void,
) => Socket | undefined;

type Lists<T> = Record<string, T[] | undefined>;

function remove<T>(lists: Lists<T>, name: string, item: T | undefined): T | undefined {
  lists[name] = lists[name]?.filter((each) => each !== item);
  if (!lists[name]?.length) Reflect.deleteProperty(lists, name);
  return item;
}

/** `connect` may return its socket or pass it to a callback. */
export function connectWith(connect: Connect, target: Target, done: Parameters<Connect>[1]): void {
  let isDone = false;
  const once: typeof done = (error, socket) => {
    if (!isDone) done(error, socket);
    isDone = true;
  };
  const socket = connect(target, once);
  if (socket) once(null, socket);
}

/** Bytes that arrive on a free connection would pass for the response to its next request. */
function rejectStrayBytes(this: Socket): void {
  this.destroy();
}

/** Returns how long the server has said that it keeps an idle connection open. */
export function keepAliveHintMs({ _httpMessage: request }: HttpSocket): number | undefined {
  const header = (request as Request | undefined)?.res?.headers['keep-alive'];
  const seconds = /^timeout=(\d+)/.exec(header ?? '')?.[1];
  return seconds === undefined ? undefined : Number(seconds) * 1000;
}

export class Agent extends EventEmitter {
  defaultPort: number;
  protocol: string;
  keepAlive: boolean;
  maxSockets: number;
  maxFreeSockets: number;
  maxTotalSockets: number;
  keepAliveMsecs: number;
  agentKeepAliveTimeoutBuffer: number;
  readonly sockets: Lists<Socket> = {};
  readonly freeSockets: Lists<Socket> = {};
  readonly requests: Lists<[Request, Target]> = {};

  constructor(
    readonly options: Partial<Agent & Target> & { scheduling?: string; proxyEnv?: object } = {},
  ) {
    super();
    this.defaultPort = options.defaultPort ?? 80;
    this.protocol = options.protocol ?? 'http:';
    this.keepAlive = options.keepAlive ?? false;
    // Zero also means the default.
    this.maxSockets = Number(options.maxSockets) || Infinity;
    this.maxFreeSockets = Number(options.maxFreeSockets) || 256;
    this.maxTotalSockets = options.maxTotalSockets ?? Infinity;
    this.keepAliveMsecs = Number(options.keepAliveMsecs) || 1000;
    const { agentKeepAliveTimeoutBuffer: marginMs = NaN } = options;
    const isValid = Number.isFinite(marginMs) && marginMs >= 0;
    this.agentKeepAliveTimeoutBuffer = isValid ? marginMs : KEEP_ALIVE_MARGIN_MS;
    rejectOptions('proxyEnv', options.proxyEnv, ['HTTP_PROXY', 'http_proxy']);
  }

  get totalSocketCount(): number {
    return [this.sockets, this.freeSockets].flatMap((lists) => Object.values(lists).flat()).length;
  }

  keepSocketAlive(socket: Socket): boolean {
    const limitMs = (keepAliveHintMs(socket) ?? Infinity) - this.agentKeepAliveTimeoutBuffer;
    if (limitMs <= 0) return false;
    socket.setKeepAlive(true, this.keepAliveMsecs);
    socket.setTimeout(Math.min(this.options.timeout ?? 0, limitMs));
    return true;
  }

  reuseSocket(_socket: Socket, request: Request): void {
    request.reusedSocket = true;
  }

  getName({ host = 'localhost', port = '' }: Target = {}): string {
    return `${host}:${port}:`;
  }

  createConnection(target: Target): Socket | undefined {
    return net.connect(target) as unknown as Socket;
  }

  addRequest(request: Request, target: Target): void {
    const name = this.getName(target);
    const free = this.freeSockets[name]?.filter(({ writable }) => writable);
    const reused = free?.at(this.options.scheduling === 'fifo' ? 0 : -1);
    if (reused) {
      const { highWaterMark = reused.writableHighWaterMark } = { ...target, ...this.options };
      Object.assign(Reflect.get(reused, '_writableState') as object, { highWaterMark });
      this.reuseSocket(reused.off('data', rejectStrayBytes), request);
      this.#lend(remove(this.freeSockets, name, reused)!, request, target);
    } else if (
      (this.sockets[name]?.length ?? 0) >= this.maxSockets ||
      this.totalSocketCount >= this.maxTotalSockets
    )
      (this.requests[name] ??= []).push([request, target]);
    else this.#connect(request, target);
  }

  createSocket(_request: Request, target: Target, done: Parameters<Connect>[1]): void {
    connectWith(this.createConnection.bind(this), target, done);
  }

  #connect(request: Request, target: Target): void {
    // The agent's options override those of the request.
    const options = { ...target, ...this.options, path: target.path };
    if (this.keepAlive)
      Object.assign(options, { keepAlive: true, keepAliveInitialDelay: this.keepAliveMsecs });
    this.createSocket(request, options, (error, socket) => {
      if (socket) this.#lend(this.#watch(socket, this.getName(target)), request, target);
      else request.onSocket(undefined, error);
    });
  }

  #lend(socket: Socket, request: Request, target: Target): void {
    (this.sockets[this.getName(target)] ??= []).push(socket);
    request.onSocket(socket.ref().setTimeout(target.timeout ?? this.options.timeout ?? 0));
  }

  /** A request emits `free` when it is done with a socket, and `agentRemove` after an upgrade. */
  #watch(socket: HttpSocket, name: string): Socket {
    const release = (isReusable: boolean) => {
      remove(this.sockets, name, remove(this.freeSockets, name, socket));
      if (isReusable) (this.freeSockets[name] ??= []).push(socket.unref());
      // A request to another host may be waiting for `maxTotalSockets`. As in Node.js, it then
      // gets a connection even if a free one keeps the total at the limit.
      const starved = Object.keys(this.requests).find((each) => !this.sockets[each]);
      const queue = this.requests[name] ? name : (starved ?? name);
      const next = remove(this.requests, queue, this.requests[queue]?.[0]);
      if (next && queue !== name) this.#connect(...next);
      else if (next) this.addRequest(...next);
    };
    const dropIfFree = () => this.freeSockets[name]?.includes(socket) && socket.destroy();
    const listeners = Object.entries({
      timeout: dropIfFree,
      error: dropIfFree,
      close: release.bind(undefined, false),
      free: () => {
        const next = socket.writable && remove(this.requests, name, this.requests[name]?.[0]);
        const hasRoom = this.keepAlive && !this.freeSockets[name]?.[this.maxFreeSockets - 1];
        if (next) this.#lend(remove(this.sockets, name, socket)!, ...next);
        else if (
          hasRoom &&
          socket.writable &&
          socket._httpMessage &&
          this.keepSocketAlive(socket)
        ) {
          socket.on('data', rejectStrayBytes)._httpMessage = null;
          release(true);
        } else socket.destroy();
      },
      agentRemove: () => {
        for (const [event, listener] of listeners) socket.off(event, listener);
        release(false);
      },
    });
    for (const [event, listener] of listeners) socket.on(event, listener);
    return socket;
  }

  destroy(): void {
    for (const lists of [this.freeSockets, this.sockets])
      for (const socket of Object.values(lists).flat()) socket!.destroy();
  }
}

/** The boots of a plug-in share this module, but each has its own timers and connections. */
export function agentPerBoot(create: () => Agent): { get(): Agent; set(agent: Agent): void } {
  const agents = new WeakMap<object, Agent>();
  const set = (agent: Agent) => agents.set(timers.queue, agent);
  return { get: () => agents.get(timers.queue) ?? set(create()).get(timers.queue)!, set };
}

export const globalAgent = agentPerBoot(() => new Agent({ keepAlive: true, timeout: 5000 }));
