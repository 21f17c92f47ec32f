/** Splits bytes into HTTP/1 messages. It rejects what Node.js rejects, with the same codes. */

import { NODE_API } from '../complete-api';
import { failure } from '../node-errors';

export const { METHODS, STATUS_CODES } = NODE_API['http']!.constants as {
  METHODS: string[];
  STATUS_CODES: Record<number, string>;
};

export interface Head {
  /** The method, URL and version of a request, or the version, status and text of a response. */
  readonly start: readonly string[];
  readonly rawHeaders: string[];
  readonly upgrade: boolean;
  readonly keepsAlive: boolean;
}

/** What follows a head. After an upgrade, the bytes are not HTTP. */
export type Next = 'body' | 'no body' | 'upgrade';
export type Kind = 'request' | 'response';

interface Sink {
  onHead(head: Head): Next;
  onBody(bytes: Buffer): void;
  onComplete(rawTrailers: string[]): void;
}

type Line = Kind | 'header' | 'chunk size' | 'chunk end' | 'trailer' | 'closed';
type Defect = readonly [pattern: Pick<RegExp, 'test'>, code: string];

const LINE_FEED = 10;

const startsWithNone = (words: string[]) => ({
  test: (line: string) => !words.some((word) => line.startsWith(word) || word.startsWith(line)),
});

const FIELD_DEFECTS: Defect[] = [
  [/^(?!\r)(:|[^:]*[^:\w^`!#$%&'*+.|~-])|[^\t\r\n -~\x80-\xff]/, 'INVALID_HEADER_TOKEN'],
  [/[^\r]\n/, 'CR_EXPECTED'],
  [/\r[^\n]/, 'LF_EXPECTED'],
  [/^content-length:(?!\s*\d*[ \t]*$|\s*\d+\s*$)/i, 'INVALID_CONTENT_LENGTH'],
];

/** The patterns also apply to incomplete lines, because stray bytes seldom end with a line break. */
const DEFECTS: Record<Line, Defect[]> = {
  request: [
    [startsWithNone(METHODS.map((method) => `${method} `)), 'INVALID_METHOD'],
    [/^(?!CONNECT)\S+ +(?![ /*]|[a-z]+:|[a-z]*$)/i, 'INVALID_URL'],
    [/^\S+ +[^ ]+ +(?!HTTP\/|H?T?T?P?$| )/, 'INVALID_CONSTANT'],
    [/^(?!.* HTTP\/(0\.9|1\.[01]|2\.0)\r\n)[^]*\n/, 'INVALID_VERSION'],
  ],
  response: [
    [startsWithNone(['HTTP/']), 'INVALID_CONSTANT'],
    [/^HTTP\/(?!(0\.9|1\.[01]|2\.0)( |$)|(\d\.?)?$)/, 'INVALID_VERSION'],
    [/^\S+ (?!\d{3}\s|\d{0,3}$)/, 'INVALID_STATUS'],
    [/[^\r]\n/, 'CR_EXPECTED'],
  ],
  header: FIELD_DEFECTS,
  'chunk size': [[/^(?![\da-f]+(;|\r|$))/i, 'INVALID_CHUNK_SIZE']],
  'chunk end': [[startsWithNone(['\r\n']), 'STRICT']],
  trailer: FIELD_DEFECTS,
  closed: [[/./, 'CLOSED_CONNECTION']],
};

export class Parser {
  state: Line | 'body' | 'chunk' | 'upgraded';
  error: Error | undefined;
  #line = '';
  #start: string[] = [];
  #fields: string[] = [];
  #headBytes = 0;
  /** The bytes that remain of a body or a chunk. Infinity if the connection's end delimits them. */
  #remaining = 0;
  #keepsAlive = true;

  constructor(
    private readonly kind: Kind,
    private readonly maxHeaderSize: number,
    private readonly sink: Sink,
  ) {
    this.state = kind;
  }

  /** The part of a message that has begun and not ended. */
  get incomplete(): 'head' | 'body' | undefined {
    if (this.#isBetweenMessages()) return this.#line === '' ? undefined : 'head';
    return this.state === 'header' ? 'head' : 'body';
  }

  /** Returns the number of bytes used, which is all of them except after an error or an upgrade. */
  read(bytes: Buffer): number {
    let end = 0;
    for (let start = 0; end < bytes.length && !this.error; start = end) {
      const { state } = this;
      if (state === 'upgraded') break;
      if (state === 'body' || state === 'chunk') {
        end = Math.min(bytes.length, start + this.#remaining);
        this.#remaining -= end - start;
        this.sink.onBody(bytes.subarray(start, end));
        if (this.#remaining > 0) continue;
        if (state === 'body') this.#complete();
        else this.state = 'chunk end';
      } else {
        end = bytes.indexOf(LINE_FEED, start) + 1 || bytes.length;
        this.#readLine(state, this.#line + bytes.toString('latin1', start, end));
      }
    }
    return end;
  }

  /** Handles the end of the connection. */
  finish(): void {
    if (this.state === 'body' && this.#remaining === Infinity) this.#complete();
    else if (this.incomplete) this.#reject('INVALID_EOF_STATE');
  }

  #isBetweenMessages(): boolean {
    return this.state === this.kind || this.state === 'closed';
  }

  #reject(code: string): void {
    const reason = code[0]! + code.slice(1).toLowerCase().replaceAll('_', ' ');
    this.error ??= failure(`HPE_${code}`, `Parse Error: ${reason}`);
  }

  #readLine(state: Line, line: string): void {
    if (this.#isBetweenMessages() && /^[\r\n]+$/.test(line)) return;
    const defect =
      DEFECTS[state].find(([pattern]) => pattern.test(line))?.[1] ?? this.#conflictOf(line);
    this.#line = line.endsWith('\n') ? '' : line;
    if (defect) this.#reject(defect);
    else if (this.#line === '') this.#onLine(line.slice(0, -2));
    if (this.#headBytes + this.#line.length >= this.maxHeaderSize) this.#reject('HEADER_OVERFLOW');
  }

  /** A message must say in only one way where its body ends. */
  #conflictOf(line: string): string | undefined {
    if (/^transfer-encoding:/i.test(line) && this.#field('content-length'))
      return 'INVALID_TRANSFER_ENCODING';
    if (!/^content-length: *\d/i.test(line)) return undefined;
    if (this.#field('content-length')) return 'UNEXPECTED_CONTENT_LENGTH';
    return this.#field('transfer-encoding') ? 'INVALID_CONTENT_LENGTH' : undefined;
  }

  #onLine(line: string): void {
    if (this.state === this.kind) {
      this.#start = /^(\S+) +([^ ]+) *(.*)/.exec(line)!.slice(1);
      this.#headBytes = this.#start[this.kind === 'request' ? 1 : 2]!.length;
      this.state = 'header';
    } else if (this.state === 'chunk size') {
      this.#remaining = parseInt(line, 16);
      this.state = this.#remaining > 0 ? 'chunk' : 'trailer';
    } else if (this.state === 'chunk end') this.state = 'chunk size';
    else if (line !== '') this.#onField(line);
    else if (this.state === 'header') this.#onHead();
    else this.#complete();
  }

  #onField(line: string): void {
    const [, name = '', value = ''] = /^([^:]+):[ \t]*(.*[^ \t])?/.exec(line)!;
    this.#fields.push(name, value);
    this.#headBytes += name.length + value.length;
  }

  #field(name: string): string {
    return this.#fields.filter((_, i, all) => i % 2 && all[i - 1]!.toLowerCase() === name).join();
  }

  #onHead(): void {
    const start = this.#start;
    const isRequest = this.kind === 'request';
    const connection = this.#field('connection');
    const coding = this.#field('transfer-encoding');
    const isEmpty = !isRequest && /^(1..|204|304)/.test(start[1]!);
    const isChunked = /(^|,) *chunked$/i.test(coding);
    const length = Number(this.#field('content-length') || (isRequest ? 0 : Infinity));
    const isOffer = /\bupgrade\b/i.test(connection) && this.#field('upgrade') !== '';
    this.#keepsAlive = start.includes('HTTP/1.1')
      ? !/\bclose\b/i.test(connection)
      : /\bkeep-alive\b/i.test(connection);
    this.#remaining = length;
    this.#headBytes = 0;
    const next = this.sink.onHead({
      start,
      rawHeaders: this.#fields.splice(0),
      upgrade: start[0] === 'CONNECT' || (isOffer && (isRequest || start[1] === '101')),
      keepsAlive: this.#keepsAlive && (isEmpty || isChunked || length < Infinity),
    });
    if (next !== 'body' || isEmpty || (length === 0 && !coding)) this.#complete();
    else if (isRequest && coding && !isChunked) this.#reject('INVALID_TRANSFER_ENCODING');
    else this.state = isChunked ? 'chunk size' : 'body';
    if (next === 'upgrade') this.state = 'upgraded';
  }

  #complete(): void {
    this.state = this.#keepsAlive ? this.kind : 'closed';
    this.sink.onComplete(this.#fields.splice(0));
  }
}
