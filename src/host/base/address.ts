/**
 * A node's address: an integer id from 1 to 2^31 - 1. Logs and the wire format add a port, which is
 * always 0, to match the course's six-byte addresses.
 */
export type Address = number;

export const ADDRESS_MAX = 0x7fffffff;

/** The highest client number. Simulated clients are named `c0` to `c1000`. */
export const CLIENTS_MAX = 1000;
/**
 * The address of the first client, `c0`. It is higher than the address of every simulated node, so
 * client addresses do not depend on the cluster size.
 */
const FIRST_CLIENT = 0x80_0000;

/** The name of a cluster node, such as `n3` for address 3. */
export type MemberName = `n${number}`;

/** The name of a cluster node (`n3`) or a client (`c1`). */
export type NodeName = MemberName | `c${number}`;

/** Formats an address as a node name (`n3`) or a client name (`c1`). */
export function nodeName(address: Address): NodeName {
  return isClient(address) ? `c${clientNumber(address)}` : `n${address}`;
}

/** Returns the address of a client. Client numbers start at 0. */
export function clientAddress(number: number): Address {
  return FIRST_CLIENT + number;
}

export function clientNumber(address: Address): number {
  return address - FIRST_CLIENT;
}

export function isClient(address: Address): boolean {
  return address >= FIRST_CLIENT && address <= FIRST_CLIENT + CLIENTS_MAX;
}

/** Formats an address as id and port, such as `3:0`, for the course-compatible output. */
export function formatIdAndPort(address: Address): string {
  return `${address}:0`;
}

/**
 * Formats an address for the course's logs, as the little-endian bytes of its id: 257 is
 * `1.1.0.0:0`.
 */
export function formatDottedAddress(address: Address): string {
  return `${address & 255}.${(address >>> 8) & 255}.${(address >>> 16) & 255}.${address >>> 24}:0`;
}

/**
 * Parses a node address (`n3`, `3:0` or `3.0.0.0:0`) or a client name (`c1`). Returns undefined for
 * invalid input, including an id out of range or a nonzero port.
 */
export function parseAddress(text: string): Address | undefined {
  const client = /^c(0|[1-9][0-9]{0,3})$/.exec(text);
  if (client !== null) {
    const number = Number(client[1]);
    return number <= CLIENTS_MAX ? clientAddress(number) : undefined;
  }
  const named = /^n([1-9][0-9]{0,9})$/.exec(text) ?? /^([1-9][0-9]{0,9}):0$/.exec(text);
  if (named !== null) return inRange(Number(named[1]));
  const dotted = /^([0-9]{1,3})\.([0-9]{1,3})\.([0-9]{1,3})\.([0-9]{1,3}):0$/.exec(text);
  if (dotted === null) return undefined;
  const bytes = dotted.slice(1).map(Number);
  if (bytes.some((byte) => byte > 255)) return undefined;
  return inRange(bytes.reduceRight((id, byte) => id * 256 + byte, 0));
}

/**
 * Like `parseAddress`, but ignores the port, because logs of other programs may use nonzero ports.
 */
export function parseLoggedAddress(text: string): Address | undefined {
  return parseAddress(text.replace(/:-?[0-9]{1,5}$/, ':0'));
}

function inRange(id: number): Address | undefined {
  return id >= 1 && id <= ADDRESS_MAX ? id : undefined;
}

export function allNodes(nodes: number): Address[] {
  const all = [];
  for (let node = 1; node <= nodes; node++) all.push(node);
  return all;
}
