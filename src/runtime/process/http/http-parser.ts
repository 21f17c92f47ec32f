/** Splits bytes into HTTP/1 messages. It rejects what Node.js rejects, with the same codes. */

import { Buffer } from 'buffer';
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

/** What follows a head. After an upgrade, and the body of its request, the bytes are not HTTP. */
export type Next = 'body' | 'no body' | 'upgrade' | 'nothing';
export type Kind = 'request' | 'response';

interface Sink {
  onHead(head: Head): Next;
  onBody(bytes: Buffer): void;
  onComplete(rawTrailers: string[]): void;
}

type Line = Kind | 'header' | 'chunk size' | 'chunk end' | 'trailer' | 'closed';
type Problem = readonly [code: string, reason: string];
type Defect = readonly [pattern: Pick<RegExp, 'test'>, ...Problem];

const LINE_FEED = 10;

const startsWithNone = (words: string[]) => ({
  test: (line: string) => !words.some((word) => line.startsWith(word) || word.startsWith(line)),
});

const FIELD_DEFECTS: Defect[] = [
  [/^(?!\r)(:|[^:]*[^:\w^`!#$%&'*+.|~-])/, 'INVALID_HEADER_TOKEN', 'Invalid header token'],
  [/[^\t\r\n -~\x80-\xff]/, 'INVALID_HEADER_TOKEN', 'Invalid header value char'],
  [/[^\r]\n/, 'CR_EXPECTED', 'Missing expected CR after header value'],
  [/\r[^\n]/, 'LF_EXPECTED', 'Missing expected LF after header value'],
  [
    /^content-length:(?!\s*\d*[ \t]*$|\s*\d+\s*$)/i,
    'INVALID_CONTENT_LENGTH',
    'Invalid character in Content-Length',
  ],
];

/** The patterns also apply to incomplete lines, because stray bytes seldom end with a line break. */
const DEFECTS: Record<Line, Defect[]> = {
  request: [
    [
      startsWithNone(METHODS.map((method) => `${method} `)),
      'INVALID_METHOD',
      'Invalid method encountered',
    ],
    [/^(?!CONNECT)\S+ +(?![ /*]|[a-z]+:|[a-z]*$)/i, 'INVALID_URL', 'Invalid characters in url'],
    [/^\S+ +[^ ]+ +(?!HTTP\/|H?T?T?P?$| )/, 'INVALID_CONSTANT', 'Expected HTTP/, RTSP/ or ICE/'],
    [/^(?!.* HTTP\/(0\.9|1\.[01]|2\.0)\r\n)[^]*\n/, 'INVALID_VERSION', 'Invalid HTTP version'],
  ],
  response: [
    [startsWithNone(['HTTP/']), 'INVALID_CONSTANT', 'Expected HTTP/, RTSP/ or ICE/'],
    [/^HTTP\/(?!(0\.9|1\.[01]|2\.0)( |$)|(\d\.?)?$)/, 'INVALID_VERSION', 'Invalid HTTP version'],
    [/^\S+ (?!\d{3}\s|\d{0,3}$)/, 'INVALID_STATUS', 'Invalid status code'],
    [/[^\r]\n/, 'CR_EXPECTED', 'Missing expected CR after response line'],
  ],
  header: FIELD_DEFECTS,
  'chunk size': [
    [/^(?![\da-f]+(;|\r|$))/i, 'INVALID_CHUNK_SIZE', 'Invalid character in chunk size'],
  ],
  'chunk end': [[startsWithNone(['\r\n']), 'STRICT', 'Expected LF after chunk data']],
  trailer: FIELD_DEFECTS,
  closed: [[/./, 'CLOSED_CONNECTION', 'Data after `Connection: close`']],
};

export class Parser {
  state: Line | 'body' | 'chunk' | 'upgraded' | 'stopped';
  error: Error | undefined;
  #line = '';
  #start: string[] = [];
  #fields: string[] = [];
  #headBytes = 0;
  /** The bytes that remain of a body or a chunk. Infinity if the connection's end delimits them. */
  #remaining = 0;
  #keepsAlive = true;
  #isUpgrade = false;
  /** The chunks of one read are passed on together. */
  readonly #body: Buffer[] = [];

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
      if (state === 'upgraded' || state === 'stopped') break;
      if (state === 'body' || state === 'chunk') {
        end = Math.min(bytes.length, start + this.#remaining);
        this.#remaining -= end - start;
        this.#body.push(bytes.subarray(start, end));
        if (this.#remaining > 0) continue;
        if (state === 'body') this.#complete();
        else this.state = 'chunk end';
      } else {
        end = bytes.indexOf(LINE_FEED, start) + 1 || bytes.length;
        this.#readLine(state, this.#line + bytes.toString('latin1', start, end));
      }
    }
    this.#passBody();
    return end;
  }

  /** Handles the end of the connection. */
  finish(): void {
    if (this.state === 'body' && this.#remaining === Infinity) this.#complete();
    else if (this.incomplete && this.state !== 'stopped')
      this.#reject('INVALID_EOF_STATE', 'Invalid EOF state');
  }

  #isBetweenMessages(): boolean {
    return this.state === this.kind || this.state === 'closed';
  }

  #reject(...[code, reason]: Problem): void {
    this.error ??= Object.assign(failure(`HPE_${code}`, `Parse Error: ${reason}`), { reason });
  }

  #readLine(state: Line, line: string): void {
    if (this.#isBetweenMessages() && /^[\r\n]+$/.test(line)) return;
    const defect = DEFECTS[state].find(([pattern]) => pattern.test(line));
    const problem: Problem | undefined = defect ? [defect[1], defect[2]] : this.#conflictOf(line);
    this.#line = line.endsWith('\n') ? '' : line;
    if (problem) this.#reject(...problem);
    else if (this.#line === '') this.#onLine(line.slice(0, -2));
    if (this.#headBytes + this.#line.length >= this.maxHeaderSize)
      this.#reject('HEADER_OVERFLOW', 'Header overflow');
  }

  /** A message must say in only one way where its body ends. */
  #conflictOf(line: string): Problem | undefined {
    if (/^transfer-encoding:/i.test(line) && this.#field('content-length'))
      return [
        'INVALID_TRANSFER_ENCODING',
        "Transfer-Encoding can't be present with Content-Length",
      ];
    if (!/^content-length: *\d/i.test(line)) return undefined;
    if (this.#field('content-length'))
      return ['UNEXPECTED_CONTENT_LENGTH', 'Duplicate Content-Length'];
    return this.#field('transfer-encoding')
      ? ['INVALID_CONTENT_LENGTH', "Content-Length can't be present with Transfer-Encoding"]
      : undefined;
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
    this.#isUpgrade = next === 'upgrade';
    const mayHaveBody = this.#isUpgrade ? isRequest && start[0] !== 'CONNECT' : next === 'body';
    if (next === 'nothing') this.state = 'stopped';
    else if (!mayHaveBody || isEmpty || (length === 0 && !coding)) this.#complete();
    else if (isRequest && coding && !isChunked)
      this.#reject('INVALID_TRANSFER_ENCODING', 'Request has invalid `Transfer-Encoding`');
    else this.state = isChunked ? 'chunk size' : 'body';
  }

  #passBody(): void {
    const parts = this.#body.splice(0);
    if (parts.length > 0) this.sink.onBody(parts.length === 1 ? parts[0]! : Buffer.concat(parts));
  }

  #complete(): void {
    this.#passBody();
    this.state = this.#isUpgrade ? 'upgraded' : this.#keepsAlive ? this.kind : 'closed';
    this.sink.onComplete(this.#fields.splice(0));
  }
}
