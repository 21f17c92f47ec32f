/** `http.Agent`: a pool of connections for each host and port. */

import type { Socket } from 'node:net';
import { EventEmitter } from 'events';
import { net } from '../net/net';
import { timers } from '../timers';

export interface Target {
  readonly host?: string | undefined;
  readonly port?: number | string | undefined;
  readonly path?: string | undefined;
  readonly timeout?: number | undefined;
}

interface Waiter {
  onSocket(socket: Socket | undefined, error?: Error | null): void;
  reusedSocket: boolean;
  readonly destroyed: boolean;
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

export class Agent extends EventEmitter {
  defaultPort = 80;
  protocol = 'http:';
  keepAlive: boolean;
  maxSockets: number;
  maxFreeSockets: number;
  maxTotalSockets: number;
  keepAliveMsecs: number | undefined;
  readonly sockets: Lists<Socket> = {};
  readonly freeSockets: Lists<Socket> = {};
  readonly requests: Lists<[Waiter, Target]> = {};

  constructor(readonly options: Partial<Agent & Target> & { scheduling?: string } = {}) {
    super();
    this.keepAlive = options.keepAlive ?? false;
    // Zero also means the default.
    this.maxSockets = Number(options.maxSockets) || Infinity;
    this.maxFreeSockets = Number(options.maxFreeSockets) || 256;
    this.maxTotalSockets = options.maxTotalSockets ?? Infinity;
    this.keepAliveMsecs = options.keepAliveMsecs;
  }

  get totalSocketCount(): number {
    return [this.sockets, this.freeSockets].flatMap((lists) => Object.values(lists).flat()).length;
  }

  /** Probes are sent only on request: one a second for each idle connection would slow a search. */
  keepSocketAlive(socket: Socket): boolean {
    if (this.keepAliveMsecs !== undefined) socket.setKeepAlive(true, this.keepAliveMsecs);
    return true;
  }

  reuseSocket(_socket: Socket, request: Waiter): void {
    request.reusedSocket = true;
  }

  getName({ host = 'localhost', port = '' }: Target = {}): string {
    return `${host}:${port}:`;
  }

  createConnection(target: Target): Socket | undefined {
    return net.connect(target) as unknown as Socket;
  }

  addRequest(request: Waiter, target: Target): void {
    const name = this.getName(target);
    const free = this.freeSockets[name]?.filter(({ writable }) => writable);
    const reused = free?.at(this.options.scheduling === 'fifo' ? 0 : -1);
    if (reused) {
      this.reuseSocket(reused, request);
      this.#lend(remove(this.freeSockets, name, reused)!, request, target);
    } else if (
      (this.sockets[name]?.length ?? 0) >= this.maxSockets ||
      this.totalSocketCount >= this.maxTotalSockets
    )
      (this.requests[name] ??= []).push([request, target]);
    else this.#connect(request, target);
  }

  createSocket(_request: Waiter, target: Target, done: Parameters<Connect>[1]): void {
    connectWith(this.createConnection.bind(this), target, done);
  }

  #connect(request: Waiter, target: Target): void {
    // The agent's options override those of the request.
    const options = { ...target, ...this.options, path: target.path };
    this.createSocket(request, options, (error, socket) => {
      if (socket) this.#lend(this.#watch(socket, this.getName(target)), request, target);
      else request.onSocket(undefined, error);
    });
  }

  #lend(socket: Socket, request: Waiter, target: Target): void {
    (this.sockets[this.getName(target)] ??= []).push(socket);
    request.onSocket(socket.ref().setTimeout(target.timeout ?? this.options.timeout ?? 0));
  }

  /** A request emits `free` when it is done with a socket, and `agentRemove` after an upgrade. */
  #watch(socket: Socket, name: string): Socket {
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
      data: dropIfFree,
      close: release.bind(undefined, false),
      free: () => {
        release(true);
        const hasRoom = this.keepAlive && !this.freeSockets[name]?.[this.maxFreeSockets];
        if (!hasRoom || !this.keepSocketAlive(socket)) dropIfFree();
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
export function agentPerBoot(options: Agent['options']): { get(): Agent; set(agent: Agent): void } {
  const agents = new WeakMap<object, Agent>();
  const set = (agent: Agent) => agents.set(timers.queue, agent);
  return { get: () => agents.get(timers.queue) ?? set(new Agent(options)).get(timers.queue)!, set };
}

export const globalAgent = agentPerBoot({ keepAlive: true, timeout: 5000 });
