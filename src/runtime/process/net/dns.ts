/** The modules `dns` and `dns/promises`. */

import { nextTick } from '../jobs';
import { failure } from '../node-errors';
import { systemCall } from '../system-call';
import { rejectApi } from '../unsupported';

type Options = { readonly all?: boolean; readonly family?: unknown } | number | null | undefined;

/** Any other name is its own address, so that connecting to an unknown one stops the run. */
function entryOf(name: string, options?: Options) {
  if (!name) {
    const message = "The argument 'hostname' must be a non-empty string. Received ''";
    throw failure('ERR_INVALID_ARG_VALUE', message, TypeError);
  }
  const family = typeof options === 'object' ? options?.family : options;
  if ((family === 6 || family === 'IPv6') && !name.includes(':')) rejectApi('dns.lookup for IPv6');
  const address =
    name === 'localhost' ? '127.0.0.1' : (systemCall((machine) => machine.resolve(name)) ?? name);
  return { address, family: /^[\da-f]*:[\da-f]*:/i.test(address) ? 6 : 4 };
}

const wantsAll = (options: Options) => typeof options === 'object' && options?.all === true;

export function lookup(name: string, ...args: unknown[]): void {
  const entry = entryOf(name, args[0] as Options);
  const result = wantsAll(args[0] as Options) ? [[entry]] : [entry.address, entry.family];
  nextTick(args.at(-1) as () => void, null, ...result);
}

export const dnsPromises = {
  lookup: (name: string, options?: Options) =>
    new Promise((resolve) => {
      const entry = entryOf(name, options);
      resolve(wantsAll(options) ? [entry] : entry);
    }),
};

Object.assign(lookup, { [Symbol.for('nodejs.util.promisify.custom')]: dnsPromises.lookup });
