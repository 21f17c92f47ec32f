/** Resolves the names in `--join`, and opens connections to peers. */

import type { LookupAddress } from 'node:dns';
import type { LookupFunction, Socket } from 'node:net';
import { sharedLookup } from './shared-lookup';
import { type Certificates, connectToPeer, type Contact } from './tls';

export class Dialer {
  /** The latest addresses of each name. */
  private readonly answers = new Map<string, readonly string[]>();
  private readonly lookup: LookupFunction;

  constructor(
    private readonly certificates: Certificates | undefined,
    lookup?: LookupFunction,
  ) {
    this.lookup = sharedLookup(lookup);
  }

  /** Returns the IP addresses of a name, or an empty list if the lookup fails. */
  async resolve(name: string): Promise<readonly string[]> {
    const found = await new Promise<LookupAddress[]>((resolve) => {
      this.lookup(name, { all: true }, (error, addresses) => {
        resolve(error === null ? (addresses as LookupAddress[]) : []);
      });
    });
    const answer = found.map(({ address }) => address);
    this.answers.set(name, answer);
    return answer;
  }

  connect(contact: Contact): Socket {
    const names = [...this.answers].filter(([, answer]) => answer.includes(contact.host));
    const aliases = names.map(([name]) => name);
    return connectToPeer(contact, this.certificates, { lookup: this.lookup, aliases });
  }
}
