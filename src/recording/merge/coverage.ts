/** Determines which nodes took part in the history, and which of their boots were not recorded. */

import type { Address } from '../../host/base/address';
import type { StoredIdentity } from '../../node/cluster/identity';
import { describeEnding, type Ending, type Step } from '../recording';
import type { Boot } from './boots';

export interface Gap {
  /** The affected node, or 0 if it is not known. */
  readonly node: Address;
  readonly text: string;
}

export class Coverage {
  /** The ID of each node, by address. */
  readonly ids = new Map<Address, string>();
  readonly endings = new Map<Boot, Ending>();
  /** The peers' sessions, known from their handshakes. */
  private readonly sessions = new Map<number, { node: Address; boot: number; isActive: boolean }>();

  constructor(private readonly boots: readonly Omit<Boot, 'clock'>[]) {
    for (const { node, recording } of boots)
      if (node !== 0) this.ids.set(node, recording.header.options.id);
  }

  onStep({ input, calls }: Step): void {
    if (input?.kind === 'greeting' || input?.kind === 'greetingReply') {
      const { id, session, member } = (input.kind === 'greeting' ? input.greeting : input.reply)
        .sender;
      if (member !== undefined) {
        const isActive = member.state === 'active' || this.sessions.get(session)?.isActive === true;
        this.sessions.set(session, { node: member.number, boot: member.boot, isActive });
        if (isActive && member.cluster === this.cluster) this.ids.set(member.number, id);
      }
    }
    for (const { name, args } of calls) {
      const identity = name === 'save' ? (args[0] as StoredIdentity) : undefined;
      if (identity === undefined || !('peers' in identity)) continue;
      for (const { number, id, hasLeft } of identity.peers)
        if (hasLeft !== true) this.ids.set(number, id);
    }
  }

  /** Returns the address of the peer that has this session. */
  nodeOf(session: number): Address {
    return this.sessions.get(session)?.node ?? 0;
  }

  /** Lists the nodes and boots without a recording. */
  missing(): Gap[] {
    const recorded = new Set(this.boots.map(({ identity }) => identity?.session));
    return [...this.ids].flatMap(([node, id]) => {
      if (!this.boots.some((boot) => boot.node === node))
        return [{ node, text: `There is no recording of ${id}.` }];
      return [...this.sessions]
        .filter(([session, peer]) => peer.node === node && peer.isActive && !recorded.has(session))
        .map(([, { boot }]) => ({ node, text: `There is no recording of boot ${boot} of ${id}.` }));
    });
  }

  /** Lists the missing recordings, and those that end early. */
  gaps(): Gap[] {
    const short = [...this.endings]
      .filter(([, ending]) => ending.kind !== 'complete')
      .map(([{ node, recording }, ending]) => ({
        node,
        text: `${recording.file.path} ${describeEnding(ending)}.`,
      }));
    return [...this.missing(), ...short];
  }

  private get cluster(): string | undefined {
    return this.boots.find(({ identity }) => identity !== undefined)?.identity!.cluster;
  }
}
