/**
 * The dump format: JSON Lines with a header, one line per key, and a trailer that holds the number
 * of keys and the checksum of the other lines. A file without the trailer is incomplete.
 *
 * Unknown fields of the header and the trailer are ignored, so they can be added without a new
 * version. Unknown fields of an entry are rejected, because ignoring them would lose data; adding
 * one needs a new version.
 */

import { isUtf8 } from 'node:buffer';
import { createHash } from 'node:crypto';
import { quoteInput } from '../../../common/input-error';
import {
  KEY_BYTES_MAX,
  INTERNAL_KEY_PREFIX,
  RECORD_BYTES_MAX,
  VALUE_BYTES_MAX,
} from '../../../hash-table/data/record';

const FORMAT = 'ringsim-dump';
const VERSION = 1;
export const CHECKSUM = 'sha256';

/** The longest line of a dump. JSON needs up to six bytes for each byte of a key or value. */
export const LINE_BYTES_MAX = 6 * RECORD_BYTES_MAX;

export interface DumpValue {
  readonly value: Buffer;
  /** The expiry time in Unix milliseconds; undefined if the key has no TTL. */
  readonly expiresAt?: number | undefined;
}

export interface DumpEntry extends DumpValue {
  readonly key: string;
  /** With vector clocks, the key's other concurrent values, newest first. */
  readonly siblings?: readonly DumpValue[];
}

/** Creates the entry of a key from its values, newest first. There must be at least one. */
export function entryOf(key: string, [newest, ...siblings]: readonly DumpValue[]): DumpEntry {
  return siblings.length === 0 ? { key, ...newest! } : { key, ...newest!, siblings };
}

/** Returns the values of an entry, newest first. */
export function valuesOf({ value, expiresAt, siblings = [] }: DumpEntry): DumpValue[] {
  return [{ value, expiresAt }, ...siblings];
}

/** Invalid content in a file. The reader adds the file name and the line number. */
export class FormatError extends Error {}

type Fields = Readonly<Record<string, unknown>>;

export interface Header {
  /** The checksum is optional, so the header announces it. Otherwise, damage could remove it. */
  readonly hasChecksum: boolean;
}

export interface Trailer {
  readonly keys: number;
  readonly checksum: unknown;
}

export class DumpWriter {
  keys = 0;
  private readonly hash = createHash(CHECKSUM);

  constructor(private readonly append: (line: string) => void) {}

  /** @param source `cluster` for all keys, or `node` for the keys that one node stores */
  begin(source: 'cluster' | 'node', startedAt: Date): void {
    this.writeLine({ format: FORMAT, version: VERSION, source, startedAt, checksum: CHECKSUM });
  }

  add(entry: DumpEntry): void {
    this.writeLine({ key: entry.key, ...fieldsOf(entry), siblings: entry.siblings?.map(fieldsOf) });
    this.keys++;
  }

  end(): void {
    this.append(toLine({ end: true, keys: this.keys, [CHECKSUM]: this.hash.digest('hex') }));
  }

  private writeLine(fields: Fields): void {
    const line = toLine(fields);
    this.hash.update(line);
    this.append(line);
  }
}

function fieldsOf({ value, expiresAt }: DumpValue): Fields {
  return isUtf8(value)
    ? { value: value.toString(), expiresAt }
    : { valueBase64: value.toString('base64'), expiresAt };
}

function toLine(fields: Fields): string {
  return `${JSON.stringify(fields)}\n`;
}

/**
 * Returns undefined if the line is not the header of a dump.
 * @throws FormatError if the dump has a version that this release cannot read
 */
export function parseHeader(line: string): Header | undefined {
  const { format, version, checksum } = parseObject(line) ?? {};
  if (format !== FORMAT || typeof version !== 'number') return undefined;
  if (version === VERSION) return { hasChecksum: checksum !== undefined };
  throw new FormatError(
    `the dump has format version ${version}, but this release reads only version ${VERSION}; upgrade ringsim`,
  );
}

/** Whether a line has exactly the fields of an entry or of the trailer. */
export function isBodyLine(line: string): boolean {
  const names = Object.keys(parseObject(line) ?? {}).sort();
  return /^(?:(?:expiresAt,)?key,(?:siblings,)?value(?:Base64)?|end,keys(?:,sha256)?)$/.test(
    names.join(),
  );
}

/** Parses a line after the header. */
export function parseLine(line: string): DumpEntry | Trailer {
  const fields = parseObject(line);
  if (fields === undefined)
    throw new FormatError('the line is not a JSON object; the file is truncated or damaged');
  const { end, keys, [CHECKSUM]: checksum } = fields;
  return end === true && typeof keys === 'number' ? { keys, checksum } : parseEntry(fields);
}

/** Validates the fields of an entry against the limits of the store. */
export function parseEntry({ key, siblings = [], ...newest }: Fields): DumpEntry {
  const isFields = (item: unknown): item is Fields => typeof item === 'object' && item !== null;
  if (!Array.isArray(siblings) || !siblings.every(isFields))
    throw new FormatError('"siblings" must be a list of objects');
  const values = [newest, ...siblings].map(parseValue);
  requireKey(key);
  return entryOf(key, values);
}

function parseValue({ value, valueBase64, expiresAt, ...others }: Fields): DumpValue {
  const [unknown] = Object.keys(others);
  if (unknown !== undefined) {
    throw new FormatError(
      `unknown field ${quoteInput(unknown)}; expected key, value, valueBase64 or expiresAt`,
    );
  }
  const bytes = decodeValue(value, valueBase64);
  if (bytes.length > VALUE_BYTES_MAX)
    throw new FormatError(
      `the value is ${bytes.length} bytes long; the limit is ${VALUE_BYTES_MAX} bytes`,
    );
  if (expiresAt === undefined) return { value: bytes };
  if (typeof expiresAt === 'number' && Number.isSafeInteger(expiresAt) && expiresAt > 0)
    return { value: bytes, expiresAt };
  throw new FormatError('"expiresAt" must be a Unix time in whole milliseconds');
}

function requireKey(key: unknown): asserts key is string {
  if (typeof key !== 'string') throw new FormatError('"key" must be a string');
  const { length } = encodeText(key);
  if (length === 0 || length > KEY_BYTES_MAX)
    throw new FormatError(
      `the key is ${length} bytes long; keys must be 1 to ${KEY_BYTES_MAX} bytes`,
    );
  if (key.startsWith(INTERNAL_KEY_PREFIX))
    throw new FormatError('the key must not start with U+0000');
}

function decodeValue(text: unknown, base64: unknown): Buffer {
  if (typeof text === 'string' && base64 === undefined) return encodeText(text);
  if (typeof base64 !== 'string' || text !== undefined)
    throw new FormatError(
      'the entry must have exactly one of the string fields "value" and "valueBase64"',
    );
  const bytes = Buffer.from(base64, 'base64');
  // Node.js skips invalid characters when it decodes, so compare with the canonical encoding.
  if (bytes.toString('base64') === base64) return bytes;
  throw new FormatError('"valueBase64" is not valid padded Base64');
}

function encodeText(text: string): Buffer {
  if (!/\p{Surrogate}/u.test(text)) return Buffer.from(text);
  throw new FormatError('a string has an unpaired surrogate, which UTF-8 cannot represent');
}

function parseObject(line: string): Fields | undefined {
  try {
    return line.startsWith('{') ? (JSON.parse(line) as Fields) : undefined;
  } catch {
    return undefined;
  }
}
