/** The IP addresses and host names of machines. */

export const LOOPBACK = /^(localhost|127(\.\d+){3}|0\.0\.0\.0|::1?)$/;
/** The addresses on which a socket is reachable only from its own machine. */
export const LOCAL_ONLY = /^(localhost|127(\.\d+){3}|::1)$/;
export const MULTICAST = /^2(2[4-9]|3\d)(\.\d+){3}$/;

export function ipOf(node: number): string {
  return `10.${node >> 16}.${(node >> 8) & 255}.${node & 255}`;
}

export function addressOf(ip: string): number | undefined {
  const [, high = 0, middle = 0, low] = /^(?:10\.(\d+)\.(\d+)\.|n)(\d+)(:\d+)?$/.exec(ip) ?? [];
  return Number(high) * 0x10000 + Number(middle) * 0x100 + Number(low) || undefined;
}
