/** The invariants of hinted handoff. */

import { covers, laterVersion } from '../../../hash-table/data/record';
import type { ReplicatedStore } from '../../../hash-table/replicated-store';
import type { Address } from '../../../host/base/address';
import type { Audit } from '../../../host/base/audit';
import type { Version } from '../../../host/stored-record';
import type { Monitor } from './monitor';
import { mayBePastGrace } from './node-time';

interface Hint {
  readonly home: Address;
  readonly key: string;
  readonly version: Version;
}

export class HintMonitor implements Monitor {
  /** The hints that were stored and that their replicas still need, by `nameOf`. */
  private readonly owed = new Map<string, Hint>();
  /** The newest version that was acknowledged or refused. That can precede the `hinted` event. */
  private readonly released = new Map<string, Version>();

  constructor(
    private readonly audit: Audit,
    private readonly node: ReplicatedStore,
  ) {}

  readonly events: Monitor['events'] = {
    hinted: this.onHinted.bind(this),
    hintDelivered: this.requireKept.bind(this),
    hintExpired: this.requireKept.bind(this),
  };

  readonly received: Monitor['received'] = {
    held: ({ entries }, from) => {
      for (const { key, version } of entries) this.release(from, key, version);
    },
    // A replica refuses a hint by asking for the sender's own record instead.
    want: ({ keys, generation }, from) => {
      if (generation === undefined) return;
      for (const key of keys) if (this.node.replica.get(key) === undefined) this.release(from, key);
    },
  };

  checkRecords(): void {
    this.node.repairs.hints?.audit(this.audit);
    for (const hint of this.owed.values()) this.requireKept(hint);
  }

  private onHinted(hint: Hint): void {
    const name = nameOf(hint.home, hint.key);
    const released = this.released.get(name);
    if (released === undefined || !covers(released, hint.version)) this.owed.set(name, hint);
  }

  private release(home: Address, key: string, upTo?: Version): void {
    const hint = this.node.repairs.hints?.hintOf(home, key);
    if (hint === undefined || !covers(upTo ?? hint.version, hint.version)) return;
    const name = nameOf(home, key);
    this.released.set(name, laterVersion(hint.version, this.released.get(name)));
    this.owed.delete(name);
  }

  private requireKept({ home, key }: Pick<Hint, 'home' | 'key'>): void {
    const version = this.owed.get(nameOf(home, key))?.version;
    if (version === undefined) return;
    const { repairs, context } = this.node;
    const kept = repairs.hints!.hintOf(home, key);
    if (kept !== undefined && covers(kept.version, version)) return;
    const isObsolete = mayBePastGrace(this.node, version) || !context.ring().hasOwner(home);
    this.audit.require(isObsolete, 'hintStaysUntilAcknowledged', { key, members: [home] });
    this.owed.delete(nameOf(home, key));
  }
}

function nameOf(home: Address, key: string): string {
  return `${home} ${key}`;
}
