/** The global `WebSocket`: the interface of the WHATWG standard, on the client of `ws`. */

import { Buffer } from 'buffer';
import type { WebSocket as Client } from 'ws';
import { asPackage } from '../unsupported-apis';
import { rejectApi, rejectOptions } from '../unsupported';
import {
  CloseEvent,
  DOMException,
  ErrorEvent,
  Event,
  EventTarget,
  MessageEvent,
} from '../utilities/abort';
import { randomFunctions } from '../utilities/random';
import { Headers } from './fetch-types';

// In this bundle, `url` is the npm package, which lacks the class.
Object.assign(require('url') as object, { URL });
const WsClient = asPackage(() => require('ws') as typeof Client);

const STATES = { CONNECTING: 0, OPEN: 1, CLOSING: 2, CLOSED: 3 };
const NORMAL_CLOSURE = 1000;
const ABNORMAL_CLOSURE = 1006;
const REASON_BYTES_MAX = 123;

type Protocols = string | string[];
interface Init {
  protocols?: Protocols;
  headers?: Record<string, string>;
}

const blobContents = new WeakMap<object, Buffer>();

/** A program cannot create a `Blob`, but it can read or forward one that it has received. */
class ReceivedBlob {
  readonly size: number;
  readonly type = '';

  static {
    Object.setPrototypeOf(this.prototype, Blob.prototype);
    Object.defineProperty(this.prototype, Symbol.toStringTag, { value: 'Blob' });
  }

  constructor(content: Buffer) {
    this.size = content.length;
    blobContents.set(this, content);
  }

  arrayBuffer(): Promise<ArrayBuffer> {
    return Promise.resolve(new Uint8Array(blobContents.get(this)!).buffer);
  }

  bytes(): Promise<Uint8Array> {
    return Promise.resolve(new Uint8Array(blobContents.get(this)!));
  }

  text(): Promise<string> {
    return Promise.resolve(new TextDecoder().decode(blobContents.get(this)));
  }

  slice(): never {
    return rejectApi('Blob.slice');
  }

  stream(): never {
    return rejectApi('Blob.stream');
  }
}

function connect(address: string, init: Init): Client {
  rejectOptions('WebSocket', init, ['dispatcher']);
  if (/^(wss|https):/i.test(address)) rejectApi('wss in WebSocket');
  const headers = { 'user-agent': 'node', ...Object.fromEntries(new Headers(init.headers)) };
  try {
    return new WsClient(address, init.protocols, {
      headers,
      // The defaults keep a queue and a pool of random bytes, which a plug-in's boots would share.
      perMessageDeflate: false,
      generateMask: (mask) => void randomFunctions.getRandomValues(mask),
    });
  } catch (error) {
    throw error instanceof SyntaxError ? new DOMException(error.message, 'SyntaxError') : error;
  }
}

export class WebSocket extends EventTarget {
  readonly #client: Client;
  readonly #handlers = new Map<string, unknown>();
  #binaryType = 'blob';
  #bufferedAmount = 0;

  static {
    Object.assign(this, STATES);
    Object.assign(this.prototype, STATES);
    const define = Object.defineProperty.bind(undefined, this.prototype);
    define(Symbol.toStringTag, { value: 'WebSocket', configurable: true });
    for (const name of ['url', 'readyState', 'extensions', 'protocol'] as const)
      define(name, {
        configurable: true,
        get(this: WebSocket) {
          return this.#client[name];
        },
      });
    for (const type of ['open', 'message', 'error', 'close'])
      define(`on${type}`, {
        configurable: true,
        get(this: WebSocket) {
          return this.#handlers.get(type) ?? null;
        },
        set(this: WebSocket, handler: unknown) {
          this.removeEventListener(type, this.#callHandler);
          this.#handlers.set(type, typeof handler === 'function' ? handler : null);
          this.addEventListener(type, this.#callHandler);
        },
      });
  }

  constructor(url: string | URL, given: Protocols | Init | null = []) {
    super();
    const init = typeof given === 'string' || Array.isArray(given) ? { protocols: given } : given;
    const client = (this.#client = connect(String(url), init ?? {}));
    const { origin } = new URL(client.url);
    client.on('open', () => {
      // Code that awaits this event must run before a message that arrived with the handshake.
      client.pause();
      queueMicrotask(() => {
        client.resume();
      });
      this.dispatchEvent(new Event('open'));
    });
    client.on('message', (bytes: Buffer, isBinary) => {
      if (client.readyState !== STATES.OPEN) return;
      const data = isBinary ? this.#binary(bytes) : bytes.toString();
      this.dispatchEvent(new MessageEvent('message', { data, origin }));
    });
    // The standard hides the cause of a failure.
    client.on('error', () => undefined);
    client.on('close', (code, reason) => {
      const wasClean = code !== ABNORMAL_CLOSURE;
      if (!wasClean) this.dispatchEvent(new ErrorEvent('error', { error: new TypeError() }));
      this.dispatchEvent(new CloseEvent('close', { wasClean, code, reason: reason.toString() }));
    });
  }

  readonly #callHandler = (event: Event): void => {
    (this.#handlers.get(event.type) as ((event: Event) => void) | null)?.call(this, event);
  };

  #binary(bytes: Buffer): object {
    return this.#binaryType === 'blob' ? new ReceivedBlob(bytes) : new Uint8Array(bytes).buffer;
  }

  /** Unlike that of `ws`, it counts only payloads, and stays up until their writes have called back. */
  get bufferedAmount(): number {
    return this.#bufferedAmount;
  }

  get binaryType(): string {
    return this.#binaryType;
  }

  set binaryType(type: string) {
    this.#binaryType = type === 'arraybuffer' ? type : 'blob';
  }

  send(data: unknown): void {
    const { readyState } = this.#client;
    if (readyState === STATES.CONNECTING)
      throw new DOMException('Sent before connected.', 'InvalidStateError');
    if (readyState !== STATES.OPEN) return;
    const isBinary = ArrayBuffer.isView(data) || data instanceof ArrayBuffer;
    const payload = isBinary ? data : (blobContents.get(data as object) ?? String(data));
    const size = typeof payload === 'string' ? Buffer.byteLength(payload) : payload.byteLength;
    this.#bufferedAmount += size;
    this.#client.send(payload, () => (this.#bufferedAmount -= size));
  }

  close(code?: number, reason = ''): void {
    if (code !== undefined && code !== NORMAL_CLOSURE && !(code >= 3000 && code <= 4999))
      throw new DOMException('invalid code', 'InvalidAccessError');
    if (Buffer.byteLength(reason) > REASON_BYTES_MAX)
      throw new DOMException(`The reason exceeds ${REASON_BYTES_MAX} bytes`, 'SyntaxError');
    this.#client.close(code ?? (reason === '' ? undefined : NORMAL_CLOSURE), reason);
  }
}
