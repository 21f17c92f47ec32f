/** The module `net`, over the host's simulated connections. */

import { privately, share } from '../built-in-changes';
import { integerOf } from '../node-errors';
import { Server } from './net-server';
import { Socket, targetOf } from './net-socket';

export { labelNextWrite, renewContext } from './net-socket';

const connect = (...args: unknown[]) => new Socket(targetOf(args)).connect(...args);
const createServer = (...args: ConstructorParameters<typeof Server>) => new Server(...args);
const isIPv4 = (text: string) => /^((25[0-5]|(2[0-4]|1\d|[1-9]?)\d)(\.(?!$)|$)){4}$/.test(text);
const isIPv6 = (text: string) => text.includes(':') && URL.canParse(`http://[${text}]`);
const isIP = (text: string) => (isIPv4(text) ? 4 : isIPv6(text) ? 6 : 0);

/** A name has only one address, so these settings have no effect. */
const selection = share(privately({ isEnabled: true, timeoutMs: 500 }), 'net');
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
