/** The module `util`. The packages behind it are slow to evaluate, so they load on first use. */

import type * as NodeUtil from 'node:util';
import { privately, share } from '../built-in-changes';
import { realm } from '../current-realm';
import { noteInOwnCode } from '../differences';
import { asPackage } from '../unsupported-apis';
import { failure } from '../node-errors';
import { emitWarning, virtualProcess } from '../process';
import { rejectOptions } from '../unsupported';
import { parseEnv } from './env-file';
import { styleText } from './style-text';
import { format, inspect, inspected, promisify } from './util';

type AnyFunction = (this: unknown, ...args: unknown[]) => unknown;

const packaged = () => asPackage(() => require('util') as typeof NodeUtil);

const comparisons = () => require('./deep-equal') as typeof import('./deep-equal');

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
  isFloat16Array: hasTag('Float16Array'),
  isExternal: () => false,
});

function debuglog(section: string, onFirstUse?: (log: unknown) => void) {
  const patterns = (virtualProcess.env['NODE_DEBUG'] ?? '').split(',');
  const enabled = patterns.some((each) =>
    new RegExp(`^${each.replace(/[^\w*]/g, '\\$&').replaceAll('*', '.*')}$`, 'i').test(section),
  );
  const log = (...args: unknown[]) => {
    const callback = onFirstUse;
    onFirstUse = undefined;
    callback?.(log);
    if (!enabled) return;
    const prefix = `${section.toUpperCase()} ${virtualProcess.pid}`;
    virtualProcess.stderr.write(`${prefix}: ${format(...args)}\n`);
  };
  return Object.assign(log, { enabled });
}

/** The codes, or else the messages, that this boot has warned of. */
const warned = share(privately<Record<string, true>>({}), 'util.deprecate');

function deprecate(original: AnyFunction, message: string, code?: string): AnyFunction {
  function deprecated(this: unknown, ...args: unknown[]): unknown {
    if (!Object.hasOwn(warned, code ?? message)) {
      warned[code ?? message] = true;
      emitWarning(message, 'DeprecationWarning', code);
    }
    const target = new.target as AnyFunction | undefined;
    return target ? Reflect.construct(original, args, target) : original.apply(this, args);
  }
  deprecated.prototype = original.prototype as object;
  return Object.setPrototypeOf(deprecated, original) as AnyFunction;
}

/** Unlike what it prints, a program can depend on a text that it gets. */
function noted(name: string, show: (...args: never[]) => string) {
  return (...args: unknown[]) => {
    const before = inspected.objects;
    const text = show(...(args as never[]));
    if (inspected.objects > before)
      noteInOwnCode(`gives an object to util.${name}, whose notation differs`);
    return text;
  };
}

export const util = {
  promisify,
  deprecate,
  debuglog,
  debug: debuglog,
  TextDecoder,
  TextEncoder,
  parseEnv,
  styleText,
  format: noted('format', format),
  inspect: Object.assign(noted('inspect', inspect), { custom: inspect.custom }),
  callbackify: (original: () => Promise<unknown>) => packaged().callbackify(original),
  isArray: Array.isArray,
  formatWithOptions: (_options: object, ...args: unknown[]) =>
    noted('formatWithOptions', format)(...args),
  inherits(child: AnyFunction, parent: AnyFunction): void {
    Object.setPrototypeOf(child.prototype, parent.prototype as object);
    Object.assign(child, { super_: parent });
  },
  _extend: (target: object, source: unknown) =>
    typeof source === 'object' ? Object.assign(target, source) : target,
  isDeepStrictEqual: (actual: unknown, expected: unknown, skipPrototype?: unknown) =>
    comparisons().isDeepEqual(actual, expected, skipPrototype ? 'contents' : 'strict'),
  isPartialDeepStrictEqual: (actual: unknown, expected: unknown) =>
    comparisons().isDeepEqual(actual, expected, 'partial'),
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
