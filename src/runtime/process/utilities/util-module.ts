/** The module `util`. The packages behind it are slow to evaluate, so they load on first use. */

import type * as NodeUtil from 'node:util';
import { realm } from '../current-realm';
import { failure } from '../node-errors';
import { rejectOptions } from '../unsupported';
import { format, inspect, promisify } from './util';

type AnyFunction = (this: unknown, ...args: unknown[]) => unknown;

const packaged = () => require('util') as typeof NodeUtil & Record<string, AnyFunction>;

const FROM_PACKAGE =
  `callbackify isArray isBoolean isDate isError isFunction isNull isNullOrUndefined
  isNumber isObject isPrimitive isRegExp isString isSymbol isUndefined`.split(/\s+/);

// eslint-disable-next-line no-control-regex -- a terminal's commands start with an escape
const CONTROL_SEQUENCE = /\x1b(\[[0-?]*[ -/]*[@-~]|\].*?(\x07|\x1b\\))/g;

const hasTag = (tag: string) => (value: unknown) =>
  Reflect.get(Object(value) as object, Symbol.toStringTag) === tag;

export const types = () => ({
  ...packaged().types,
  isPromise: (value: unknown) => value instanceof Promise,
  isProxy: (value: object) => realm.proxies.has(value),
  isKeyObject: hasTag('KeyObject'),
  isCryptoKey: hasTag('CryptoKey'),
  isExternal: () => false,
});

const debuglog = () => Object.assign(() => undefined, { enabled: false });

export const util = {
  ...{ format, inspect, promisify, debuglog, debug: debuglog, TextDecoder, TextEncoder },
  ...Object.fromEntries(
    FROM_PACKAGE.map((name) => [name, (value: unknown) => packaged()[name]!(value)]),
  ),
  formatWithOptions: (_options: object, ...args: unknown[]) => format(...args),
  inherits(child: AnyFunction, parent: AnyFunction): void {
    Object.setPrototypeOf(child.prototype, parent.prototype as object);
    Object.assign(child, { super_: parent });
  },
  deprecate: (original: unknown) => original,
  isBuffer: (value: unknown) => Buffer.isBuffer(value),
  isDeepStrictEqual(actual: unknown, expected: unknown): boolean {
    const { comparisons } = require('./assert') as typeof import('./assert');
    return comparisons.isDeepStrictEqual(actual, expected);
  },
  parseArgs(config?: NodeUtil.ParseArgsConfig): unknown {
    rejectOptions('util.parseArgs', config, ['allowNegative']);
    try {
      return (require('@pkgjs/parseargs') as typeof NodeUtil).parseArgs(config);
    } catch (error) {
      const { code, message } = error as { code?: string; message: string };
      throw code ? failure(code, message, TypeError) : error;
    }
  },
  stripVTControlCharacters: (text: string) => text.replace(CONTROL_SEQUENCE, ''),
  toUSVString: (value: unknown) => String(value).replace(/\p{Surrogate}/gu, '\uFFFD'),
};
