/** Parses the values of `--join`. */

import { isIP } from 'node:net';
import { InputError, quoteInput } from '../../common/input-error';
import type { JoinTarget } from '../../node/cluster/cluster-host';
import { parseHostPort, parsePort } from './host-port';

const FLAG = '--join';
const RANGE_PORTS_MAX = 128;

/** Parses comma-separated lists of `host:port` and `host:first-last` entries. */
export function parseJoinList(lists: readonly string[]): JoinTarget[] {
  return lists.flatMap((list) => list.split(',')).map(parseTarget);
}

function parseTarget(text: string): JoinTarget {
  const [, first = text, last] = /^(.+:[0-9]+)-([0-9]+)$/.exec(text) ?? [];
  const { host, port } = parseHostPort(
    FLAG,
    first,
    'host:port or a range such as localhost:7001-7003',
  );
  const target = { host, port, isName: isIP(host) === 0 };
  if (last === undefined) return target;
  const lastPort = parsePort(FLAG, last);
  if (lastPort >= port && lastPort - port < RANGE_PORTS_MAX) return { ...target, lastPort };
  throw new InputError(
    FLAG,
    `a port range must be ascending and have at most ${RANGE_PORTS_MAX} ports, got ${quoteInput(text)}`,
  );
}
