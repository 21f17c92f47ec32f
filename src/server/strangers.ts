/**
 * Limits the number and age of connections that are not yet identified. When full, closes the
 * oldest.
 */

import type { Socket } from 'node:net';

interface Stranger {
  readonly socket: Socket;
  readonly patience: NodeJS.Timeout;
}

export class Strangers {
  /**
   * Keyed by remote address and port, because TLS wraps the accepted socket in a different object.
   */
  private readonly waiting = new Map<string, Stranger>();

  constructor(
    private readonly most: number,
    private readonly patienceMs: number,
  ) {}

  add(socket: Socket): void {
    const [longest] = this.waiting;
    if (longest !== undefined && this.waiting.size >= this.most) {
      longest[1].socket.destroy();
      this.forget(longest[0]);
    }
    const name = nameOf(socket);
    const patience = setTimeout(() => socket.destroy(), this.patienceMs);
    this.waiting.set(name, { socket, patience });
    socket.on('close', () => {
      if (this.waiting.get(name)?.socket === socket) this.forget(name);
    });
  }

  /** Stops tracking a connection that has been identified. */
  known(socket: Socket): void {
    this.forget(nameOf(socket));
  }

  close(): void {
    for (const { socket } of this.waiting.values()) socket.destroy();
  }

  private forget(name: string): void {
    clearTimeout(this.waiting.get(name)?.patience);
    this.waiting.delete(name);
  }
}

function nameOf({ remoteAddress = '', remotePort = 0 }: Socket): string {
  return `${remoteAddress} ${remotePort}`;
}
