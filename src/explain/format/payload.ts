/** Makes the bytes of a socket or a file readable. A string of bytes has one in each character. */

import { strictTextOf } from '../../node/redis/protocol/byte-string';
import { shorten } from './describe-app-event';

/** What the HTTP head of a stream has announced for the bytes that follow it. */
export type Framing = 'chunked' | 'websocket' | undefined;

export interface Payload {
  /** Such as `POST /orders?id=4`, `201 POST /orders`, `WebSocket message` or `tcp data`. */
  readonly name: string;
  /** The lines of an HTTP head. */
  readonly head: readonly string[];
  readonly body: string;
}

/** Node.js and its frameworks add these by themselves. */
const ROUTINE_HEADER =
  /^(accept.*|sec-.*|content-(length|type)|host|connection|date|etag|keep-alive|transfer-encoding|upgrade|user-agent|vary|x-powered-by):/i;
const BYTES_MAX = 1 << 16;
/** An excerpt begins this many characters before the place that it shows. */
const LEAD = 12;
/** Nobody reads more than the first bytes of binary data. */
const LONG_HEX = /(<[\da-f]{2}(?: [\da-f]{2}){3})(?: [\da-f]{2}){5,}>/g;
const CONTROL_FRAMES: Readonly<Record<number, string>> = { 8: 'close', 9: 'ping', 10: 'pong' };

/** @param label the name that the writer gave to bytes that begin with an HTTP head */
export function decodePayload(bytes: string, label: string | undefined, framing: Framing): Payload {
  const end = label === undefined ? -1 : bytes.indexOf('\r\n\r\n');
  if (end < 0 && framing === 'websocket') return decodeFrames(bytes);
  const head = end < 0 ? [] : bytes.slice(0, end).split('\r\n');
  const rest = end < 0 ? bytes : bytes.slice(end + 4);
  const name = /^[A-Za-z-]+ \S+(?= HTTP)/.exec(head[0] ?? '')?.[0] ?? label ?? 'tcp data';
  return { name, head, body: readable(framing === 'chunked' ? joinChunks(rest) : rest) };
}

export function framingAfter(bytes: string): Framing {
  const [head = ''] = bytes.split('\r\n\r\n', 1);
  if (/^upgrade: *websocket/im.test(head)) return 'websocket';
  return /^transfer-encoding:.*chunked/im.test(head) ? 'chunked' : undefined;
}

/** Returns the headers that the program has chosen. */
export function ownHeaders({ head }: Payload): string[] {
  return head.slice(1).filter((line) => !ROUTINE_HEADER.test(line));
}

/** Returns text as it is. In other data, all but the longer runs of text are hex: `<00 1f>`. */
export function readable(whole: string): string {
  const bytes = whole.slice(0, BYTES_MAX);
  const text = strictTextOf(bytes);
  if (text !== undefined && !/[^\P{Cc}\t\r\n]/u.test(text)) return text;
  const hexOf = (byte: string) => byte.charCodeAt(0).toString(16).padStart(2, '0');
  return bytes
    .split(/([ -~]{6,}\n?)/)
    .map((run, i) => (i % 2 === 1 || run === '' ? run : `<${Array.from(run, hexOf).join(' ')}>`))
    .join('');
}

function joinChunks(bytes: string): string {
  let body = '';
  let at = 0;
  for (let size; (size = /^([\da-f]+)\r\n/i.exec(bytes.slice(at, at + 20))) !== null;) {
    const start = at + size[0].length;
    const length = parseInt(size[1]!, 16);
    body += bytes.slice(start, start + length);
    at = start + length + 2;
  }
  return body + bytes.slice(at);
}

/** Follows section 5.2 of RFC 6455. Compressed frames stay as they are. */
function decodeFrames(bytes: string): Payload {
  const numberAt = (at: number, length: number) =>
    Array.from(bytes.slice(at, at + length)).reduce((sum, c) => sum * 256 + c.charCodeAt(0), 0);
  const bodies: string[] = [];
  for (let at = 0; at < bytes.length;) {
    const second = numberAt(at + 1, 1);
    const extra = { 126: 2, 127: 8 }[second & 127] ?? 0;
    const length = extra === 0 ? second & 127 : numberAt(at + 2, extra);
    const start = at + 2 + extra + (second > 127 ? 4 : 0);
    const maskAt = (i: number) => (second > 127 ? bytes.charCodeAt(start - 4 + (i % 4)) : 0);
    const unmask = (byte: string, i: number) => String.fromCharCode(byte.charCodeAt(0) ^ maskAt(i));
    const data = bytes.slice(start, start + Math.min(length, BYTES_MAX));
    bodies.push(readable(Array.from(data, unmask).join('')));
    at = start + length;
  }
  const name = `WebSocket ${CONTROL_FRAMES[numberAt(0, 1) & 15] ?? 'message'}`;
  return { name, head: [], body: bodies.join('\n') };
}

/** Splits text into words, of which `user:7`, `ring-1` and `2.5` are one each. */
export function wordsIn(text: string): string[] {
  return text.match(/\w+(?:[.:@-]\w+)*/g) ?? [];
}

/**
 * Returns the whole values of a payload: the leaves of JSON, or of lines of JSON, and otherwise the
 * words. A key of an object is a value only if it has a digit, because the others name fields.
 */
export function valuesIn(text: string): string[] {
  const leavesOf = (json: unknown): string[] =>
    typeof json === 'object' && json !== null
      ? Object.entries(json).flatMap(([key, value]) => [
          ...(!Array.isArray(json) && /\d/.test(key) ? [key] : []),
          ...leavesOf(value),
        ])
      : [String(json)];
  const whole = parseJson(text);
  if (whole !== undefined) return leavesOf(whole);
  return text.split('\n').flatMap((line) => {
    const json = parseJson(line);
    return json === undefined ? wordsIn(line.replace(/"\w+":/g, ' ')) : leavesOf(json);
  });
}

/**
 * Formats text on one line. If it is too long, this keeps the parts that have the first of `values`,
 * and then those that differ from `other`.
 */
export function excerpt(text: string, width: number, other = '', values: readonly string[] = []) {
  const json = parseJson(text);
  if (json !== undefined) return excerptOfJson(json, width, parseJson(other), values, true);
  const abbreviate = (run: string, start: string) => `${start} ... ${(run.length - 1) / 3} bytes>`;
  const quote = (each: string) => {
    const short = each.replace(LONG_HEX, abbreviate);
    return /^<[\da-f]{2}[ >]/.test(each) ? short : JSON.stringify(short);
  };
  return text === '' ? '' : cutAround(quote(text), width, quote(other), values);
}

/** Returns undefined unless the text is an object or an array that can be formatted. */
function parseJson(text: string): object | undefined {
  try {
    const parsed = /^\s*[[{]/.test(text) ? (JSON.parse(text) as object) : undefined;
    return parsed && formatJson(parsed).length > 0 ? parsed : undefined;
  } catch {
    return undefined;
  }
}

function excerptOfJson(
  json: unknown,
  width: number,
  other: unknown,
  values: readonly string[],
  isOutermost = false,
): string {
  const whole = formatJson(json);
  if (whole.length <= width || width < LEAD || typeof json !== 'object' || json === null)
    return cutAround(whole, width, formatJson(other ?? ''), values);
  const isArray = Array.isArray(json);
  const before = Object(other) as Record<string, unknown>;
  const entries = Object.entries(json).map(([key, value]: [string, unknown], index) => {
    const name = isArray ? '' : `${formatJson(key).replace(/^"(\w+)"$/, '$1')}: `;
    const text = formatJson(value);
    const isCited = wordsIn(JSON.stringify(isArray ? value : [key, value])).includes(values[0]!);
    const isNew = !Object.hasOwn(before, key) || text !== formatJson(before[key]);
    return {
      index,
      key,
      value,
      name,
      text,
      isCited,
      rank: Number(isCited) + 2 * Number(isNew && other !== undefined),
    };
  });
  let room = width;
  const kept = entries
    .toSorted((a, b) => (isArray ? Number(b.isCited) - Number(a.isCited) : 0) || b.rank - a.rank)
    .filter(({ name, text }, n) => (room -= name.length + text.length + 2) >= 0 || n === 0)
    .sort((a, b) => a.index - b.index)
    .map(
      ({ key, value, name }) =>
        cutAround(name, width, '', []) +
        excerptOfJson(value, Math.max(LEAD - 1, width - name.length - 2), before[key], values),
    );
  const left = entries.length - kept.length;
  if (!isArray) return `{${[...kept, ...(left > 0 ? ['...'] : [])].join(', ')}}`;
  const cited = entries.filter(({ isCited }) => isCited).length;
  const count =
    isOutermost && values.length > 0 && left > 0 && cited !== 1
      ? ` (${cited} with ${values[0]!})`
      : '';
  return `[${[...kept, ...(left > 0 ? [`${left} more`] : [])].join(', ')}]${count}`;
}

/** Formats JSON as JavaScript does, and with only the start of each long ID. */
function formatJson(json: unknown): string {
  const respace = (all: string, key?: string, mark?: string) => key ?? (mark ? `${mark} ` : all);
  const text = JSON.stringify(json).replace(/"(\w+)"(?=:)|"(?:[^"\\]|\\.)*"|([,:])/g, respace);
  return shorten(text, Infinity);
}

function cutAround(text: string, width: number, other: string, values: readonly string[]): string {
  if (text.length <= width) return text;
  let place = values.length > 0 ? text.lastIndexOf(values[0]!) : -1;
  if (place < 0) for (place = 0; place < text.length && text[place] === other[place];) place++;
  const start = Math.min(place < width - LEAD ? 0 : place - LEAD, text.length - width);
  const end = start + width;
  return `${start > 0 ? '...' : ''}${text.slice(start, end)}${end < text.length ? '...' : ''}`;
}
