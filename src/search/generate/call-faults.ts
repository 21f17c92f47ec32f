/** The faults that a search injects at the system calls of programs and plug-ins. */

import type { FaultKindName } from '../../common/fault-kinds';
import type { CallName } from '../../runtime/machine/system-calls';
import type { Interrupt } from '../../scenario/model/fault-plan';

export type Fault = Pick<Interrupt, 'interrupt' | 'unsynced'>;

/** Where a search of programs tries a fault. That of a plug-in picks any call that can have it. */
export interface Place {
  /** A report appends the call, as in `crash after write`. */
  readonly title: string;
  readonly before: 'call' | 'return';
  /** `idle` stands for a `receive` that waits on an idle connection. */
  readonly calls: readonly (CallName | 'idle')[];
  /** What the line or its machine must be. */
  readonly needs?: 'broadcast' | 'request' | 'server' | 'disk';
  /** Whether the fault hits every call of the line for a time, and so outlasts its retries. */
  readonly isLasting?: true;
  /** Whether the other end of the connection stays half open. */
  readonly isHalfOpen?: true;
}

interface Row {
  readonly name: FaultKindName;
  readonly fault: Fault;
  readonly places: readonly Place[];
}

type Options = Omit<Place, 'title' | 'before' | 'calls'>;

const place =
  (before: Place['before']) =>
  (title: string, calls: Place['calls'], options?: Options): Place => ({
    title,
    before,
    calls,
    ...options,
  });
const at = place('call');
const after = place('return');

/**
 * The faults that find the most bugs come first. A crash before a call is the same as one after the
 * previous call that had an effect, except that `open` may empty a file just before its `write`.
 */
export const CALL_FAULTS: readonly Row[] = [
  {
    name: 'restart',
    fault: { interrupt: 'crash' },
    places: [
      after('crash after', ['send', 'write', 'rename', 'truncate', 'unlink'], { needs: 'server' }),
      at('crash before', ['write'], { needs: 'server' }),
    ],
  },
  {
    name: 'delay',
    fault: { interrupt: 'delay' },
    places: [
      at('all but one delayed', ['send'], { needs: 'broadcast' }),
      at('delayed', ['send', 'connect']),
      at('repeatedly delayed', ['send'], { needs: 'request', isLasting: true }),
    ],
  },
  {
    name: 'delay',
    fault: { interrupt: 'hold' },
    places: [at('held', ['send'], { needs: 'request' })],
  },
  {
    name: 'power-failure',
    fault: { interrupt: 'crash', unsynced: 'lost' },
    places: [
      after('power failure after', ['send', 'rename'], { needs: 'disk' }),
      after('power failure after', ['receive'], { needs: 'server', isHalfOpen: true }),
      after('half-open connection after', ['send'], { needs: 'server', isHalfOpen: true }),
      at('power failure during', ['idle'], { needs: 'server', isHalfOpen: true }),
    ],
  },
  {
    name: 'power-failure',
    fault: { interrupt: 'crash', unsynced: 'torn' },
    places: [after('power failure after', ['write'], { needs: 'disk' })],
  },
  {
    name: 'reset',
    fault: { interrupt: 'reset' },
    places: [
      at('reset before', ['send', 'receive']),
      at('reset during', ['idle']),
      at('repeated reset before', ['send'], { needs: 'request', isLasting: true }),
    ],
  },
  {
    name: 'disk-error',
    fault: { interrupt: 'disk-error' },
    places: [
      at('EIO from', ['write', 'fsync', 'rename', 'read', 'truncate', 'unlink'], {
        needs: 'server',
      }),
    ],
  },
  {
    name: 'full-disk',
    fault: { interrupt: 'short-write' },
    places: [at('short', ['write'], { needs: 'disk' })],
  },
  // In programs, the write that follows a short one has this fault.
  { name: 'full-disk', fault: { interrupt: 'full-disk' }, places: [] },
  { name: 'split-read', fault: { interrupt: 'split-read' }, places: [at('split', ['receive'])] },
];
