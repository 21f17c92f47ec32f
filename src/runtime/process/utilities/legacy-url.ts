/** The package `url`, which on its own takes an invalid port for the start of the path. */

import { failure } from '../node-errors';

type Method = (this: { hostname: string | null }, ...args: unknown[]) => unknown;

export const legacyUrl = require('url') as {
  readonly Url: { prototype: Record<'parse' | 'parseHost', Method> };
} & Record<'parse' | 'format' | 'resolve', (...args: unknown[]) => unknown>;

const { prototype } = legacyUrl.Url;
const { parse, parseHost } = prototype;
let input: unknown;

prototype.parse = function (...args) {
  [input] = args;
  return parse.apply(this, args);
};
prototype.parseHost = function () {
  parseHost.call(this);
  if (!/^(?!\[.*]$).*:/.test(this.hostname ?? '')) return;
  const message = `The argument 'url' ${String(input)}. Received 'Invalid port in url'`;
  throw failure('ERR_INVALID_ARG_VALUE', message, TypeError);
};
