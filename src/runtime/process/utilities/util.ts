/** The functions of `util` that the runtime itself needs. */

import { isObject } from '../execution';
import { invalidType } from '../node-errors';

type AnyFunction = (this: unknown, ...args: unknown[]) => unknown;

const CUSTOM_PROMISIFY = Symbol.for('nodejs.util.promisify.custom');

/** Counts the objects that were shown in a notation other than that of Node.js. */
export const inspected = { objects: 0 };

/** Prints on one line, and with less detail than Node.js does. */
export function inspect(value: unknown, options?: { depth?: number | null }): string {
  if (value instanceof Date && !Number.isNaN(value.getTime())) return value.toISOString();
  if (isObject(value)) inspected.objects++;
  const depth = options?.depth === null ? Infinity : (options?.depth ?? 2) + 1;
  return (require('object-inspect') as (value: unknown, options: object) => string)(value, {
    depth,
  });
}

function show(value: unknown): string {
  return typeof value === 'string' ? value : inspect(value);
}

/** Whether an object's `toString` is not one of those that the language defines. */
function hasOwnText(value: unknown): boolean {
  if (typeof value !== 'object' || value === null || value instanceof Date) return false;
  const method = (value as { toString?: unknown }).toString;
  const isStandard = [{}, [], Error.prototype].some(
    (each) => Reflect.get(each, 'toString') === method,
  );
  return typeof method === 'function' && !isStandard;
}

const PLACEHOLDERS: Record<string, (value: unknown) => unknown> = {
  '%s': (value) => (hasOwnText(value) ? String(value) : show(value)),
  '%d': (value) => inspect(typeof value === 'bigint' ? value : Number(value)),
  '%f': (value) => parseFloat(String(value)),
  '%i': (value) => inspect(typeof value === 'bigint' ? value : parseInt(String(value))),
  '%j': JSON.stringify,
  '%o': inspect,
  '%O': inspect,
  '%c': () => '',
};

export function format(...args: unknown[]): string {
  if (typeof args[0] !== 'string' || args.length === 1) return args.map(show).join(' ');
  const text = (args.shift() as string).replace(/%[sdfijoOc%]/g, (placeholder) => {
    if (placeholder === '%%') return '%';
    return args.length === 0 ? placeholder : String(PLACEHOLDERS[placeholder]!(args.shift()));
  });
  return [text, ...args.map(show)].join(' ');
}

export function promisify(
  original: AnyFunction & { [CUSTOM_PROMISIFY]?: AnyFunction },
): AnyFunction {
  if (typeof original !== 'function') throw invalidType('original', 'function');
  return (
    original[CUSTOM_PROMISIFY] ??
    function (...args) {
      return new Promise((resolve, reject) => {
        original.call(this, ...args, (error: Error | null, value: unknown) => {
          if (error) reject(error);
          else resolve(value);
        });
      });
    }
  );
}

promisify.custom = CUSTOM_PROMISIFY;
inspect.custom = Symbol.for('nodejs.util.inspect.custom');
