/** A client for the RING command. */

import { InputError, onOneLine } from '../scenario/input-error';
import { utf8Characters } from '../server/resp/reply';
import { type Access, RespClient } from '../server/resp/resp-client';
import type { Contact } from '../node/cluster/identity';
import { type OwnersStatus, ownersStatusIn } from './owners-status';

/** The outcome of a ring change is not known yet. */
export class Undecided extends InputError {}

export class RingClient {
  private readonly place: string;

  private constructor(
    { host, port }: Contact,
    private readonly client: RespClient,
  ) {
    this.place = `${host}:${port}`;
  }

  /** Rejects with ConnectionError if the node is unreachable. */
  static async connect(server: Contact, access: Access): Promise<RingClient> {
    return new RingClient(server, await RespClient.connect(server, access));
  }

  async status(): Promise<OwnersStatus> {
    return ownersStatusIn(await this.ask('STATUS'));
  }

  /**
   * Resolves once the owners accept the change. Rejects with UndecidedError if the outcome is
   * unknown, or with InputError if the change is rejected.
   */
  async begin(change: string, ...ids: readonly string[]): Promise<void> {
    await this.ask(change, ...ids);
  }

  /** The warnings for a forced change, in paragraphs. Changes nothing. */
  async plan(change: string, ...ids: readonly string[]): Promise<string[]> {
    return (await this.ask(change, 'PLAN', ...ids)).split('\r\n');
  }

  close(): void {
    this.client.close();
  }

  private async ask(...words: readonly string[]): Promise<string> {
    const { isError, bytes } = await this.client.ask('RING', ...words.map(utf8Characters));
    const text = String(bytes);
    if (!isError) return text;
    const [, code, reason] = /^([A-Z]+) (.*)$/.exec(onOneLine(text)) ?? [];
    if (code === 'UNKNOWN') throw new Undecided(this.place, reason!);
    throw new InputError(this.place, reason ?? onOneLine(text));
  }
}
