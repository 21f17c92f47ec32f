/** `Headers`, `Request` and `Response`. */

import { Buffer } from 'buffer';
import { Readable } from 'stream';
import { AbortSignal } from '../utilities/abort';
import { validateHeaderName, validateHeaderValue } from './http-outgoing';
import { rejectApi, rejectOptions, withStandIns } from '../unsupported';

type HeadersInit = Iterable<readonly [string, unknown]> | Record<string, unknown>;

export class Headers {
  /** By the name in lowercase. A request is sent with the original names. */
  readonly #entries = new Map<string, [name: string, values: string[]]>();

  constructor(init: HeadersInit = []) {
    const pairs = init instanceof Headers ? Headers.asWritten(init) : init;
    for (const [name, value] of Symbol.iterator in pairs ? pairs : Object.entries(pairs))
      this.append(name, value);
  }

  static asWritten(headers: Headers): [string, string][] {
    return [...headers.#entries].flatMap(([key, [name, values]]) =>
      (key === 'set-cookie' ? values : [headers.get(key)!]).map((value): [string, string] => [
        name,
        value,
      ]),
    );
  }

  append(name: string, value: unknown): void {
    const text = String(value).trim();
    validateHeaderName(name);
    validateHeaderValue(name, text);
    const [first, values] = this.#entries.get(name.toLowerCase()) ?? [name, []];
    this.#entries.set(name.toLowerCase(), [first, [...values, text]]);
  }

  set(name: string, value: unknown): void {
    this.delete(name);
    this.append(name, value);
  }

  delete(name: string): void {
    this.#entries.delete(name.toLowerCase());
  }

  get(name: string): string | null {
    const separator = /^cookie$/i.test(name) ? '; ' : ', ';
    return this.#entries.get(name.toLowerCase())?.[1].join(separator) ?? null;
  }

  has(name: string): boolean {
    return this.#entries.has(name.toLowerCase());
  }

  getSetCookie(): string[] {
    return [...(this.#entries.get('set-cookie')?.[1] ?? [])];
  }

  entries(): IterableIterator<[string, string]> {
    const pairs = Headers.asWritten(this).map(([name, value]): [string, string] => [
      name.toLowerCase(),
      value,
    ]);
    return pairs.sort(([a], [b]) => Number(a > b) - Number(a < b)).values();
  }

  keys(): IterableIterator<string> {
    return Array.from(this, ([name]) => name).values();
  }

  values(): IterableIterator<string> {
    return Array.from(this, ([, value]) => value).values();
  }

  forEach(visit: (value: string, name: string, headers: this) => void, self?: unknown): void {
    for (const [name, value] of this) visit.call(self, value, name, this);
  }

  [Symbol.iterator](): IterableIterator<[string, string]> {
    return this.entries();
  }
}

type Source = Buffer | Readable | null;

/** Returns the bytes of a body, and the content type that its kind implies. */
function sourceOf(body: unknown): [Source, string?] {
  if (body === null || body === undefined) return [null];
  if (body instanceof Readable) return [body];
  if (body instanceof ArrayBuffer) return [Buffer.from(body.slice(0))];
  if (ArrayBuffer.isView(body))
    return [Buffer.from(new Uint8Array(body.buffer, body.byteOffset, body.byteLength))];
  if (Symbol.asyncIterator in Object(body)) return [Readable.from(body as AsyncIterable<unknown>)];
  const type = body instanceof URLSearchParams ? 'application/x-www-form-urlencoded' : 'text/plain';
  return [Buffer.from((body as { toString(): string }).toString()), `${type};charset=UTF-8`];
}

class Body {
  readonly headers: Headers;
  bodyUsed = false;
  #source: Source;
  #stream: object | undefined;

  constructor(body: unknown, headers: HeadersInit | undefined) {
    const [source, type] = sourceOf(body);
    [this.#source, this.headers] = [source, new Headers(headers)];
    if (type && !this.headers.has('content-type')) this.headers.set('content-type', type);
  }

  /** Returns the body, which can be read only once. */
  static take(owner: Body): Source {
    if (owner.bodyUsed) throw new TypeError('Body is unusable: Body has already been read');
    owner.bodyUsed = owner.#source !== null;
    return owner.#source;
  }

  /** Returns a copy of the body, and leaves it unread. */
  protected static copy(owner: Body): Source {
    const source = Body.take(owner);
    owner.bodyUsed = false;
    if (!(source instanceof Readable)) return source;
    const all = source.toArray();
    const replay = async function* () {
      yield* (await all) as Buffer[];
    };
    all.catch(() => undefined);
    owner.#source = Readable.from(replay());
    return Readable.from(replay());
  }

  /** Has the members of a `ReadableStream` that read or discard it. */
  get body(): object | null {
    const source = this.#source;
    if (source === null) return null;
    const open = () =>
      Body.take(this) instanceof Readable ? (this.#source as Readable) : Readable.from([source]);
    const cancel = () => {
      if (source instanceof Readable) source.destroy();
      return Promise.resolve();
    };
    const values = () => open()[Symbol.asyncIterator]();
    const getReader = (chunks = values()) =>
      withStandIns('ReadableStreamDefaultReader', {
        read: () => chunks.next(),
        cancel,
        releaseLock: () => undefined,
      });
    return (this.#stream ??= withStandIns('ReadableStream', {
      cancel,
      getReader,
      values,
      [Symbol.asyncIterator]: values,
    }));
  }

  async bytes(): Promise<Uint8Array> {
    const source = Body.take(this) ?? Buffer.alloc(0);
    const chunks = source instanceof Readable ? ((await source.toArray()) as Buffer[]) : [source];
    return new Uint8Array(Buffer.concat(chunks.map((chunk) => Buffer.from(chunk))));
  }

  async arrayBuffer(): Promise<ArrayBufferLike> {
    return (await this.bytes()).buffer;
  }

  async text(): Promise<string> {
    return new TextDecoder().decode(await this.bytes());
  }

  async json(): Promise<unknown> {
    return JSON.parse(await this.text());
  }

  blob(): never {
    rejectApi('Blob');
  }

  formData(): never {
    rejectApi('FormData');
  }
}

export type RequestInit = Partial<
  Pick<Request, 'method' | 'redirect' | 'signal' | 'cache' | 'mode'>
> & {
  readonly headers?: HeadersInit;
  readonly body?: unknown;
  readonly referrer?: string;
};

export class Request extends Body {
  readonly url: string;
  readonly method: string;
  readonly redirect: string;
  readonly cache: string;
  readonly mode: string;
  readonly signal: AbortSignal;

  constructor(input: Request | URL | string, init?: RequestInit | null) {
    const base = input instanceof Request ? input : undefined;
    const body = init?.body ?? (base && Body.take(base));
    super(body, init?.headers ?? base?.headers);
    const url = base?.url ?? (input as URL).toString();
    if (!URL.canParse(url)) throw new TypeError(`Failed to parse URL from ${url}`);
    this.url = new URL(url).href;
    this.method = (init?.method ?? base?.method ?? 'GET').toUpperCase();
    this.redirect = init?.redirect ?? base?.redirect ?? 'follow';
    this.cache = init?.cache ?? base?.cache ?? 'default';
    this.mode = init?.mode ?? base?.mode ?? 'cors';
    rejectOptions('fetch', init, ['dispatcher', 'integrity']);
    if (String(init?.referrer).startsWith('http')) rejectApi('fetch with a referrer');
    this.signal = init?.signal ?? base?.signal ?? new AbortSignal();
    if (body !== undefined && body !== null && /^(GET|HEAD)$/.test(this.method))
      throw new TypeError('Request with GET/HEAD method cannot have body.');
  }

  clone(): Request {
    return new Request(this, { body: Body.copy(this) });
  }
}

interface ResponseInit {
  readonly status?: number;
  readonly statusText?: string;
  readonly headers?: HeadersInit;
}

export class Response extends Body {
  readonly status: number;
  readonly statusText: string;
  readonly ok: boolean;
  readonly type: string = 'default';
  readonly url: string = '';
  readonly redirected: boolean = false;

  constructor(body?: unknown, { status = 200, statusText = '', headers }: ResponseInit = {}) {
    super(body, headers);
    [this.status, this.statusText, this.ok] = [status, statusText, status >= 200 && status < 300];
  }

  static json(value: unknown, init?: ResponseInit): Response {
    const response = new Response(Buffer.from(JSON.stringify(value)), init);
    if (!response.headers.has('content-type'))
      response.headers.set('content-type', 'application/json');
    return response;
  }

  static error(): never {
    rejectApi('Response.error');
  }

  static redirect(location: string | URL, status = 302): Response {
    return new Response(null, { status, headers: { location: new URL(location) } });
  }

  clone(): Response {
    const { type, url, redirected } = this;
    return Object.assign(new Response(Body.copy(this), this), { type, url, redirected });
  }
}
