/** `Headers`, `Request` and `Response`. */

import { Buffer } from 'buffer';
import { Readable, Stream } from 'stream';
import { defineFields, setFields } from '../read-only-fields';
import { consumers, web } from '../streams/stream';
import type { WebReadable } from '../streams/web-streams';
import { AbortSignal } from '../utilities/abort';
import { validateHeaderName, validateHeaderValue } from './http-outgoing';
import { rejectApi, rejectOptions } from '../unsupported';

type HeadersInit = Iterable<readonly [string, unknown]> | Record<string, unknown>;

/** The headers of a response that `fetch` has received. */
export const immutableHeaders = new WeakSet<Headers>();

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
    this.#requireMutable();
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
    this.#requireMutable();
    this.#entries.delete(name.toLowerCase());
  }

  #requireMutable(): void {
    if (immutableHeaders.has(this)) throw new TypeError('immutable');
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

type Source = Buffer | Readable | WebReadable | null;

const { isDisturbed } = Stream as unknown as { isDisturbed: (stream: unknown) => boolean };
const isWeb = (body: unknown): body is WebReadable => 'getReader' in Object(body);

/** Returns the bytes of a body, and the content type that its kind implies. */
function sourceOf(body: unknown): [Source, string?] {
  if (body === null || body === undefined) return [null];
  if (body instanceof Readable || isWeb(body)) return [body];
  if (body instanceof ArrayBuffer) return [Buffer.from(body.slice(0))];
  if (ArrayBuffer.isView(body))
    return [Buffer.from(new Uint8Array(body.buffer, body.byteOffset, body.byteLength))];
  if (Symbol.asyncIterator in Object(body)) return [Readable.from(body as AsyncIterable<unknown>)];
  const type = body instanceof URLSearchParams ? 'application/x-www-form-urlencoded' : 'text/plain';
  return [Buffer.from((body as { toString(): string }).toString()), `${type};charset=UTF-8`];
}

/** The signal of the request to which a response belongs. */
export const signalsOfResponses = new WeakMap<Body, AbortSignal>();

class Body {
  declare readonly headers: Headers;
  #source: Source;
  #isTaken = false;

  constructor(body: unknown, headers: HeadersInit | undefined) {
    const [source, type] = sourceOf(body);
    this.#source = source;
    setFields<Body>(this, { headers: new Headers(headers) });
    if (type && !this.headers.has('content-type')) this.headers.set('content-type', type);
  }

  /** Returns the body, which can be read only once. */
  static take(owner: Body): Buffer | Readable | null {
    const source = owner.#unread();
    owner.#isTaken = source !== null;
    return isWeb(source) ? web().conversions.Readable.fromWeb(source) : source;
  }

  /** Returns a copy of the body, and leaves it unread. */
  protected static copy(owner: Body): Source {
    const source = owner.#unread();
    if (source === null || Buffer.isBuffer(source)) return source;
    const [kept, copy] = owner.body!.tee();
    owner.#source = kept;
    return copy;
  }

  #unread(): Source {
    const source = this.#source;
    if (!this.bodyUsed && !(isWeb(source) && source.locked)) return source;
    throw new TypeError('Body is unusable: Body has already been read');
  }

  get bodyUsed(): boolean {
    return this.#isTaken || (isWeb(this.#source) && isDisturbed(this.#source));
  }

  /** A body becomes a web stream only on demand, because that makes it much slower. */
  get body(): WebReadable | null {
    const source = this.#source;
    if (source === null || isWeb(source)) return source;
    const isStream = source instanceof Readable && !this.#isTaken;
    const stream = web().readableToWeb(
      isStream ? source : Readable.from(this.#isTaken ? [] : [source], { objectMode: false }),
    );
    if (this.#isTaken) stream.getReader();
    return (this.#source = stream);
  }

  async bytes(): Promise<Uint8Array> {
    if (!this.bodyUsed) signalsOfResponses.get(this)?.throwIfAborted();
    const source = Body.take(this) ?? Buffer.alloc(0);
    return new Uint8Array(source instanceof Readable ? await consumers.buffer(source) : source);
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

const REQUEST_DEFAULTS = {
  method: 'GET',
  redirect: 'follow',
  cache: 'default',
  mode: 'cors',
  credentials: 'same-origin',
  keepalive: false,
  duplex: 'half',
  integrity: '',
  referrer: 'about:client',
  referrerPolicy: '',
  destination: '',
};

export type RequestInit = Partial<typeof REQUEST_DEFAULTS> & {
  readonly headers?: HeadersInit;
  readonly body?: unknown;
  readonly signal?: AbortSignal;
};

export class Request extends Body {
  declare readonly url: string;
  declare readonly signal: AbortSignal;
  declare readonly method: string;
  declare readonly redirect: string;
  declare readonly cache: string;
  declare readonly mode: string;

  static {
    defineFields(this.prototype, ['headers', 'url', 'signal', ...Object.keys(REQUEST_DEFAULTS)]);
  }

  constructor(input: Request | URL | string, init?: RequestInit | null) {
    const base = input instanceof Request ? input : undefined;
    const given = init?.body ?? null;
    const body = given ?? (base && Body.take(base)) ?? null;
    super(body, init?.headers ?? base?.headers);
    const url = base?.url ?? (input as URL).toString();
    if (!URL.canParse(url)) throw new TypeError(`Failed to parse URL from ${url}`);
    const { href, username, password } = new URL(url);
    if (username + password !== '')
      throw new TypeError(
        `Request cannot be constructed from a URL that includes credentials: ${url}`,
      );
    const signal = init?.signal ?? base?.signal ?? new AbortSignal();
    const fields: Record<string, unknown> = { url: href, signal };
    for (const [name, value] of Object.entries(REQUEST_DEFAULTS))
      fields[name] = init?.[name as 'mode'] ?? base?.[name as 'mode'] ?? value;
    setFields<Request>(this, fields);
    // Any other method, even `patch`, is sent as it is written.
    if (/^(DELETE|GET|HEAD|OPTIONS|POST|PUT|QUERY)$/i.test(this.method))
      setFields<Request>(this, { method: this.method.toUpperCase() });
    if (/^(CONNECT|TRACE|TRACK)$/i.test(this.method))
      throw new TypeError(`'${this.method}' HTTP method is unsupported.`);
    rejectOptions('fetch', init, ['dispatcher', 'integrity']);
    if (String(init?.referrer).startsWith('http')) rejectApi('fetch with a referrer');
    if (body !== null && /^(GET|HEAD)$/.test(this.method))
      throw new TypeError('Request with GET/HEAD method cannot have body.');
    if (Symbol.asyncIterator in Object(given) && init?.duplex === undefined)
      throw new TypeError('RequestInit: duplex option is required when sending a body.');
  }

  clone(): Request {
    return new Request(this, { body: Body.copy(this), duplex: 'half' });
  }
}

export const NO_BODY_STATUSES = [101, 204, 205, 304];

interface ResponseInit {
  readonly status?: number;
  readonly statusText?: string;
  readonly headers?: HeadersInit;
}

export class Response extends Body {
  declare readonly status: number;
  declare readonly statusText: string;
  declare readonly ok: boolean;
  declare readonly type: string;
  declare readonly url: string;
  declare readonly redirected: boolean;

  static {
    defineFields(this.prototype, 'headers status statusText ok type url redirected'.split(' '));
  }

  constructor(body?: unknown, init?: ResponseInit | null) {
    const { status = 200, statusText = '', headers } = init ?? {};
    super(body, headers);
    if (!(status >= 200 && status <= 599))
      throw new RangeError('init["status"] must be in the range of 200 to 599, inclusive.');
    if (NO_BODY_STATUSES.includes(status) && (body ?? null) !== null)
      throw new TypeError(`Response constructor: Invalid response status code ${status}`);
    const origin = { type: 'default', url: '', redirected: false };
    setFields<Response>(this, { status, statusText, ok: status < 300, ...origin });
  }

  static json(value: unknown, init?: ResponseInit): Response {
    const response = new Response(Buffer.from(JSON.stringify(value)), init);
    if (!response.headers.has('content-type'))
      response.headers.set('content-type', 'application/json');
    return response;
  }

  static redirect(location: string | URL, status = 302): Response {
    return new Response(null, { status, headers: { location: new URL(location) } });
  }

  clone(): Response {
    const { type, url, redirected, status, statusText, ok } = this;
    const copy = new Response(Body.copy(this), { headers: this.headers });
    return setFields(copy, { type, url, redirected, status, statusText, ok });
  }
}
