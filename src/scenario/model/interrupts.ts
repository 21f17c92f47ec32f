/** Which calls an `interrupt` step can fall at. */

import { CALL_NAMES, type CallName, type SystemCall } from '../../runtime/machine/system-calls';
import type { Interrupt } from './fault-plan';

/** The faults that only some system calls can have. All but `reset` precede their call. */
export const CALLS_OF_FAULT: Partial<Record<Interrupt['interrupt'], readonly CallName[]>> = {
  reset: ['send', 'receive'],
  delay: ['connect', 'send'],
  hold: ['send'],
  'split-read': ['receive'],
  'disk-error': ['read', 'write', 'fsync', 'truncate', 'rename', 'unlink'],
  'full-disk': ['write'],
  'short-write': ['write'],
};

export function callsOf({
  interrupt,
  call,
}: Pick<Interrupt, 'interrupt' | 'call'>): readonly CallName[] {
  const possible = CALLS_OF_FAULT[interrupt] ?? CALL_NAMES;
  return call === 'any' ? possible : possible.filter((name) => name === call);
}

export function isBeforeCall({ before }: Interrupt): boolean {
  return before === 'send' || before === 'call';
}

export function isDiskError({ interrupt }: Interrupt): boolean {
  return interrupt === 'disk-error' || interrupt === 'full-disk' || interrupt === 'short-write';
}

/** Returns the first word of a call's name, such as the method of an HTTP request. */
export function methodOf({ label }: SystemCall): string | undefined {
  return label?.split(' ', 1)[0];
}
