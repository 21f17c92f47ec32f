/** The network address at which a node accepts connections. */

export interface Contact {
  readonly host: string;
  /** The TCP port, or 0 if the address is unknown. */
  readonly port: number;
}

export function addressOf({ host, port }: Contact): string {
  return `${host}:${port}`;
}

/** The inverse of `addressOf`. */
export function parseContact(address: string): Contact {
  const colon = address.lastIndexOf(':');
  return { host: address.slice(0, colon), port: Number(address.slice(colon + 1)) };
}

export function contactOf({ host, port }: Contact): Contact {
  return { host, port };
}

export function isSameAddress(a: Contact, b: Contact): boolean {
  return a.port === b.port && a.host === b.host;
}
