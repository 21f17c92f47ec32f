/** A client for the RING command. */

import { InputError, escapeControlCharacters } from '../../../common/input-error';
import { toByteString } from '../../../server/resp/reply';
import { type ClientCredentials, RespClient } from '../../../server/client/resp-client';
import type { Contact } from '../../../node/cluster/identity';
import { type OwnersStatus, parseOwnersStatus } from './owners-status';

/** The outcome of a ring change is not known yet. */
export class UndecidedError extends InputError {}

export class RingClient {
  private readonly address: string;

  private constructor(
    { host, port }: Contact,
    private readonly client: RespClient,
  ) {
    this.address = `${host}:${port}`;
  }

  /** Rejects with ConnectionError if the node is unreachable. */
  static async connect(server: Contact, access: ClientCredentials): Promise<RingClient> {
    return new RingClient(server, await RespClient.connect(server, access));
  }

  async status(): Promise<OwnersStatus> {
    return parseOwnersStatus(await this.send('STATUS'));
  }

  /**
   * Resolves once the owners accept the change. Rejects with UndecidedError if the outcome is
   * unknown, or with InputError if the change is rejected.
   */
  async startChange(change: string, ...ids: readonly string[]): Promise<void> {
    await this.send(change, ...ids);
  }

  /** The warnings for a forced change, in paragraphs. Changes nothing. */
  async plan(change: string, ...ids: readonly string[]): Promise<string[]> {
    return (await this.send(change, 'PLAN', ...ids)).split('\r\n');
  }

  close(): void {
    this.client.close();
  }

  private async send(...words: readonly string[]): Promise<string> {
    const { isError, bytes } = await this.client.send('RING', ...words.map(toByteString));
    const text = String(bytes);
    if (!isError) return text;
    const [, code, reason] = /^([A-Z]+) (.*)$/.exec(escapeControlCharacters(text)) ?? [];
    if (code === 'UNKNOWN') throw new UndecidedError(this.address, reason!);
    throw new InputError(this.address, reason ?? escapeControlCharacters(text));
  }
}
