/**
 * Limits the number and age of new connections that are not yet identified as a client or a peer.
 * At the limit, closes the oldest one.
 */

import type { Socket } from 'node:net';

interface PendingConnection {
  readonly socket: Socket;
  timer?: NodeJS.Timeout;
}

export class PendingConnections {
  /**
   * The pending connections, keyed by their addresses because TLS wraps the accepted socket
   * in a different object.
   */
  private readonly waiting = new Map<string, PendingConnection>();

  constructor(
    private readonly limit: number,
    private readonly timeoutMs: number,
  ) {}

  add(socket: Socket): void {
    const name = keyOf(socket);
    // Only a dead connection can have the same key: one that was reset has no remote address.
    this.evict(name);
    const [oldest] = this.waiting.keys();
    if (oldest !== undefined && this.waiting.size >= this.limit) this.evict(oldest);
    this.waiting.set(name, { socket });
    socket.on('close', () => {
      if (this.waiting.get(name)?.socket === socket) this.remove(name);
    });
  }

  /** Starts a connection's time limit, unless it is already running. */
  startTimeout(socket: Socket): void {
    const pending = this.waiting.get(keyOf(socket));
    if (pending === undefined) return;
    pending.timer ??= setTimeout(() => pending.socket.destroy(), this.timeoutMs);
  }

  /** Stops tracking a connection once it has been accepted as a client or a peer. */
  release(socket: Socket): void {
    this.remove(keyOf(socket));
  }

  close(): void {
    for (const { socket } of this.waiting.values()) socket.destroy();
  }

  private evict(name: string): void {
    this.waiting.get(name)?.socket.destroy();
    this.remove(name);
  }

  private remove(name: string): void {
    clearTimeout(this.waiting.get(name)?.timer);
    this.waiting.delete(name);
  }
}

function keyOf({ localAddress = '', remoteAddress = '', remotePort = 0 }: Socket): string {
  return `${localAddress} ${remoteAddress} ${remotePort}`;
}
