import { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import type { ByteStream, StreamListener } from '../../node/redis/environment';

/** Adapts a TCP or TLS socket to the Redis layer. */
export class SocketStream implements ByteStream {
  readonly remoteAddress: string = '';
  readonly localAddress: string = '';

  constructor(private readonly socket: Duplex) {
    // A 'close' event always follows, and its handler cleans up.
    socket.on('error', () => undefined);
    if (!(socket instanceof Socket)) return;
    const { remoteAddress = '', remotePort = 0, localAddress = '', localPort = 0 } = socket;
    this.remoteAddress = `${remoteAddress}:${remotePort}`;
    this.localAddress = `${localAddress}:${localPort}`;
  }

  attach(listener: StreamListener): void {
    this.socket
      .on('data', listener.onData.bind(listener))
      .on('end', listener.onEnd.bind(listener))
      .on('drain', listener.onDrain.bind(listener))
      .on('close', listener.onClose.bind(listener));
  }

  get isWritable(): boolean {
    return this.socket.writable;
  }

  get isDestroyed(): boolean {
    return this.socket.destroyed;
  }

  get needsDrain(): boolean {
    return this.socket.writableNeedDrain;
  }

  get unsentBytes(): number {
    return this.socket.writableLength;
  }

  write(bytes: string): void {
    this.socket.write(bytes, 'latin1');
  }

  end(): void {
    this.socket.end(() => {
      this.socket.destroy();
    });
  }

  destroy(): void {
    this.socket.destroy();
  }

  pause(): void {
    this.socket.pause();
  }

  resume(): void {
    if (this.socket.isPaused()) this.socket.resume();
  }
}
