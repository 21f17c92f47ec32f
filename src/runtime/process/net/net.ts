/** The module `net`, over the host's simulated connections. */

import { integerOf } from '../node-errors';
import { isIP, isIPv4, isIPv6 } from './ip';
import { selection } from './lookup-option';
import { Server } from './net-server';
import { Socket, targetOf } from './net-socket';

export { labelNextWrite, renewContext } from './net-socket';

const connect = (...args: unknown[]) => new Socket(targetOf(args)).connect(...args);
const createServer = (...args: ConstructorParameters<typeof Server>) => new Server(...args);

const ATTEMPT_MIN_MS = 10;

export const net = {
  Socket,
  getDefaultAutoSelectFamily: () => selection.isEnabled,
  getDefaultAutoSelectFamilyAttemptTimeout: () => selection.timeoutMs,
  setDefaultAutoSelectFamily(isEnabled: boolean): void {
    selection.isEnabled = isEnabled;
  },
  setDefaultAutoSelectFamilyAttemptTimeout(timeoutMs: unknown): void {
    selection.timeoutMs = Math.max(integerOf(timeoutMs, 'value'), ATTEMPT_MIN_MS);
  },
  connect,
  createConnection: connect,
  isIP,
  isIPv4,
  isIPv6,
  Server,
  createServer,
};
