/** Adds the encoding `base64url`, which the package `buffer` lacks and random tokens often use. */

import { Buffer } from 'buffer';

type Method = (this: unknown, ...args: unknown[]) => unknown;

export function addBase64Url(): void {
  const statics = Buffer as unknown as { from: Method };
  const prototype = Buffer.prototype as { toString: Method };
  const [{ from }, { toString }] = [statics, prototype];
  // The decoder of `base64` accepts both alphabets.
  statics.from = (value, encoding, length) =>
    from(value, encoding === 'base64url' ? 'base64' : encoding, length);
  prototype.toString = function (...args) {
    if (args[0] !== 'base64url') return toString.apply(this, args);
    const text = toString.call(this, 'base64', args[1], args[2]) as string;
    return text.replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '');
  };
}
