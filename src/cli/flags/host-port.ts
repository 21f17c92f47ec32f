/** Parses port and `host:port` flag values. */

import { splitHostPort } from '../../common/host-port';
import { InputError } from '../../common/input-error';
import { parseIntegerFlag } from './integer-flag';
import type { Contact } from '../../host/base/contact';

/** Parses a port number. Throws an InputError if the text is not a valid port. */
export function parsePort(flag: string, text: string): number {
  return parseIntegerFlag(flag, text, 1, 65_535);
}

/**
 * Parses `host:port`. An IPv6 address must be in brackets, as in `[::1]:7001`.
 * @param form how the error message describes the accepted values
 */
export function parseHostPort(flag: string, text: string, form = 'host:port'): Contact {
  const parts = splitHostPort(text);
  if (parts !== undefined) return { host: parts.host, port: parsePort(flag, parts.port) };
  throw new InputError(flag, `must be ${form}, got ${JSON.stringify(text)}`);
}

/** Parses `--metrics-addr`: `host:port`, or a port on localhost. */
export function parseMetricsAddress(text: string): Contact {
  return text.includes(':')
    ? parseHostPort('--metrics-addr', text)
    : { host: 'localhost', port: parsePort('--metrics-addr', text) };
}
