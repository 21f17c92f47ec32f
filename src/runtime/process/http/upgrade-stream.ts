/** Stands for the socket in an `upgrade` event if the body of the request has yet to arrive. */

import type { Socket } from 'node:net';
import { Duplex } from 'stream';
import type { IncomingMessage } from './http-incoming';

type Done = (error?: Error | null) => void;

export class UpgradeStream extends Duplex {
  readonly #socket: Socket;
  readonly #request: IncomingMessage;

  constructor(socket: Socket, request: IncomingMessage) {
    super({ allowHalfOpen: socket.allowHalfOpen });
    this.#socket = socket;
    this.#request = request;
    socket.on('error', (error) => this.destroy(error)).on('close', () => this.destroy());
    socket.on('end', () => {
      this.push(null);
      if (this.readableLength === 0) this.resume();
    });
  }

  /** Starts to pass on what follows the body. */
  _forward(first: Buffer): void {
    const forward = (bytes: Buffer) => {
      if (!this.push(bytes)) this.#socket.pause();
    };
    if (first.length > 0) forward(first);
    this.#socket.on('data', forward);
  }

  /** A program that reads only this stream skips the body. */
  override _read(): void {
    if (!this.#request.complete) this.#request.resume();
    this.#socket.resume();
  }

  override _write(chunk: Buffer, encoding: BufferEncoding, done: Done): void {
    this.#socket.write(chunk, encoding, done);
  }

  override _final(done: Done): void {
    this.#socket.end(done);
  }

  override _destroy(error: Error | null, done: Done): void {
    this.#socket.destroy(error ?? undefined);
    done(error);
  }
}
