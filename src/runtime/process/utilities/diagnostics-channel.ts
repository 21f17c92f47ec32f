/** The module `diagnostics_channel`. Subscribing stops the run, so no channel has a subscriber. */

import { withStandIns } from '../unsupported';

type AnyFunction = (...args: unknown[]) => unknown;

const call = (work: AnyFunction, _context: unknown, self: unknown, ...args: unknown[]) =>
  work.apply(self, args);

const channel = (name: unknown) =>
  withStandIns('diagnostics_channel', {
    name,
    hasSubscribers: false,
    publish: () => undefined,
    runStores: (context: unknown, work: AnyFunction, self: unknown, ...args: unknown[]) =>
      call(work, context, self, ...args),
  });

const tracingChannel = (name: string) =>
  withStandIns('diagnostics_channel', {
    ...Object.fromEntries(
      ['start', 'end', 'asyncStart', 'asyncEnd', 'error'].map((event) => [
        event,
        channel(`tracing:${name}:${event}`),
      ]),
    ),
    hasSubscribers: false,
    traceSync: call,
    tracePromise: call,
    traceCallback: (work: AnyFunction, _position: number, ...rest: [unknown, unknown]) =>
      call(work, ...rest),
  });

export const diagnosticsChannel = { channel, tracingChannel, hasSubscribers: () => false };
