/** The option `lookup` of `net.connect`, with which a program resolves a host name itself. */

import type { EventEmitter } from 'events';
import { privately, share } from '../built-in-changes';
import { noteDifference } from '../differences';
import { nextTick } from '../jobs';
import { failure, invalidType } from '../node-errors';
import { isIP } from './ip';

interface Entry {
  readonly address: string;
  readonly family: unknown;
}
type Answer = (error: Error | null, result: string | readonly Entry[], family?: unknown) => void;

export interface LookupOptions {
  readonly lookup?: ((name: string, options: object, answer: Answer) => void) | null;
  readonly family?: unknown;
  readonly hints?: number;
  readonly localAddress?: string;
  readonly autoSelectFamily?: boolean;
}

/** The value of `dns.ADDRCONFIG` on Linux. */
const ADDRCONFIG = 32;

/** The defaults of `autoSelectFamily`. Only one address is ever tried, so the timeout has no effect. */
export const selection = share(privately({ isEnabled: true, timeoutMs: 500 }), 'net');

/**
 * Calls `lookup`, and then either connects to its answer or destroys the socket.
 * @param isWaiting whether the socket still needs the answer
 */
export function connectAfterLookup(
  socket: EventEmitter & { destroy(error: Error): void },
  name: string,
  options: LookupOptions,
  isWaiting: () => boolean,
  connect: (address: string) => void,
): void {
  const { lookup, hints = 0, localAddress, autoSelectFamily } = options;
  if (typeof lookup !== 'function') throw invalidType('options.lookup', 'function');
  const family = options.family === 'IPv4' ? 4 : options.family;
  const wantsAll = family !== 4 && !localAddress && (autoSelectFamily ?? selection.isEnabled);
  const query = { family, hints: hints || (family === 4 ? 0 : ADDRCONFIG) };
  const fail = (error: Error) => {
    nextTick(socket.destroy.bind(socket, error));
  };
  lookup(name, wantsAll ? { ...query, all: true } : query, (error, result, found) => {
    if (!isWaiting()) return;
    const entries =
      wantsAll && !error
        ? [...(result as Entry[])]
        : [{ address: result as string, family: found }];
    for (const entry of entries) socket.emit('lookup', error, entry.address, entry.family, name);
    if (!isWaiting()) return;
    // `dns.lookup` returns an unknown name unchanged, so that connecting to it stops the run.
    const usable = entries.filter(
      ({ address }) => typeof address === 'string' && (isIP(address) !== 0 || address === name),
    );
    const first = usable.find(({ address }) => isIP(address) === 4) ?? usable[0];
    if (usable.length > 1) noteDifference('looks up several addresses, of which only one is tried');
    if (error) fail(error);
    else if (first !== undefined) connect(first.address);
    else {
      const message = `Invalid IP address: ${entries[0]?.address}`;
      fail(failure('ERR_INVALID_IP_ADDRESS', message, TypeError));
    }
  });
}
