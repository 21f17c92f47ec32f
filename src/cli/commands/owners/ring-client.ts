/** A client for the RING command. */

import { InputError, escapeControlCharacters } from '../../../common/input-error';
import { toByteString } from '../../../node/redis/protocol/byte-string';
import { type ClientCredentials, RespClient } from '../../../server/client/resp-client';
import type { Contact } from '../../../host/base/contact';
import { type OwnersStatus, parseOwnersStatus } from './owners-status';

/** Thrown when it is not yet known whether a requested ring change was accepted. */
export class UndecidedError extends InputError {}

export class RingClient {
  private readonly address: string;

  private constructor(
    { host, port }: Contact,
    private readonly client: RespClient,
  ) {
    this.address = `${host}:${port}`;
  }

  /** Connects to a node. Rejects with ConnectionError if the node is unreachable. */
  static async connect(server: Contact, access: ClientCredentials): Promise<RingClient> {
    return new RingClient(server, await RespClient.connect(server, access));
  }

  async status(): Promise<OwnersStatus> {
    return parseOwnersStatus(await this.send('STATUS'));
  }

  /**
   * Requests a ring change and resolves once the ring owners accept it. Rejects with UndecidedError
   * if the outcome is unknown, or with InputError if the change is rejected.
   */
  async startChange(change: string, ...ids: readonly string[]): Promise<void> {
    await this.send(change, ...ids);
  }

  /** Performs a dry run of a forced ring change, and returns its warnings as paragraphs. */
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
