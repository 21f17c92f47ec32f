/** The module `querystring`. The package `url` also gets it, in place of `qs`. */

import { Buffer } from 'buffer';

export function unescape(text: string): string {
  return text.replace(/(%[\da-f]{2})+/gi, (run) =>
    Buffer.from(run.replaceAll('%', ''), 'hex').toString(),
  );
}

export function parse(
  text: unknown,
  separator?: string | null,
  equals?: string | null,
  { maxKeys = 1000, decodeURIComponent: decode = unescape } = {},
): object {
  const query = Object.create(null) as Record<string, string | string[]>;
  const pairs = typeof text === 'string' ? text.split(separator ?? '&', maxKeys || undefined) : [];
  for (const pair of pairs.filter(Boolean)) {
    const [first, ...rest] = pair.replaceAll('+', ' ').split(equals ?? '=');
    const key = decode(first!);
    const value = decode(rest.join(equals ?? '='));
    query[key] = key in query ? [query[key]!, value].flat() : value;
  }
  return query;
}

export function stringify(
  query?: object | null,
  separator?: unknown,
  equals?: string | null,
  { encodeURIComponent: encode = encodeURIComponent } = {},
): string {
  const textOf = (value: unknown) =>
    /^(string|bigint|boolean)$/.test(typeof value) || Number.isFinite(value) ? String(value) : '';
  const pairs = Object.entries(query ?? {}).flatMap(([key, values]) =>
    [values].flat().map((value) => encode(key) + (equals ?? '=') + encode(textOf(value))),
  );
  return pairs.join(typeof separator === 'string' ? separator : '&');
}

export const querystring = {
  parse,
  stringify,
  unescape,
  decode: parse,
  encode: stringify,
  escape: encodeURIComponent,
};
