/** The modules `dns` and `dns/promises`. */

import { nextTick } from '../jobs';
import { systemCall } from '../system-call';

type Options = { readonly all?: boolean } | number | null | undefined;

/** Any other name is its own address, so that connecting to an unknown one stops the run. */
function entryOf(name: string) {
  const address =
    name === 'localhost' ? '127.0.0.1' : (systemCall((machine) => machine.resolve(name)) ?? name);
  return { address, family: /^[\da-f]*:[\da-f]*:/i.test(address) ? 6 : 4 };
}

const wantsAll = (options: Options) => typeof options === 'object' && options?.all === true;

export function lookup(name: string, ...args: unknown[]): void {
  const entry = entryOf(name);
  const result = wantsAll(args[0] as Options) ? [[entry]] : [entry.address, entry.family];
  nextTick(args.at(-1) as () => void, null, ...result);
}

export const dnsPromises = {
  lookup: (name: string, options?: Options) =>
    Promise.resolve(wantsAll(options) ? [entryOf(name)] : entryOf(name)),
};

Object.assign(lookup, { [Symbol.for('nodejs.util.promisify.custom')]: dnsPromises.lookup });
