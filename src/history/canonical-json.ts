/** Canonical JSON and digests, which do not depend on the order of object keys. */

import { Digest } from '../host/base/fields';

/** Serializes a value as JSON with sorted object keys. */
export function canonicalJson(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(canonicalJson).join(',')}]`;
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  const fields = Object.entries(value).filter(([, each]) => each !== undefined);
  const sorted = fields.sort(([a], [b]) => (a < b ? -1 : 1));
  return `{${sorted.map(([name, each]) => `${JSON.stringify(name)}:${canonicalJson(each)}`).join(',')}}`;
}

/** A 64-bit hash of the value's canonical JSON, as 16 hexadecimal digits. */
export function digestOf(value: unknown): string {
  const digest = new Digest();
  digest.reset();
  digest.addText(canonicalJson(value));
  const hex = (word: number) => (word >>> 0).toString(16).padStart(8, '0');
  return hex(digest.high) + hex(digest.low);
}
