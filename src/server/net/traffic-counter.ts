import { Socket } from 'node:net';
import type { Duplex } from 'node:stream';

/** Counts open client or peer connections, and the total bytes that they have transferred. */
export class TrafficCounter {
  private readonly open = new Set<Socket>();
  private receivedByClosed = 0;
  private sentByClosed = 0;

  /** Tracks a connection until it closes. Ignores streams that are not sockets. */
  add(socket: Duplex): void {
    if (!(socket instanceof Socket)) return;
    this.open.add(socket);
    socket.once('close', () => {
      this.open.delete(socket);
      this.receivedByClosed += socket.bytesRead;
      this.sentByClosed += socket.bytesWritten;
    });
  }

  get connections(): number {
    return this.open.size;
  }

  get received(): number {
    return [...this.open].reduce((sum, { bytesRead }) => sum + bytesRead, this.receivedByClosed);
  }

  get sent(): number {
    return [...this.open].reduce((sum, { bytesWritten }) => sum + bytesWritten, this.sentByClosed);
  }
}
