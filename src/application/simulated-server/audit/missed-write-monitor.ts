/** The invariant that a coordinator stores a hint for each replica that stays silent about a write. */

import { covers } from '../../../hash-table/data/record';
import type { ReplicaReply, RequestId } from '../../../hash-table/messages/store-messages';
import type { ReplicatedStore } from '../../../hash-table/replicated-store';
import type { Address } from '../../../host/base/address';
import type { Audit } from '../../../host/base/audit';
import type { Version } from '../../../host/stored-record';
import type { SimulatedDisk } from '../../../simulation/disk';
import type { Monitor } from './monitor';

interface Write {
  readonly key: string;
  readonly version: Version;
  /** With vector clocks, the version of the record that this attempt replicates. */
  readonly replicated: Version | undefined;
  readonly endsAt: number;
  /** The replicas that have neither replied nor been given a hint. */
  readonly silent: Set<Address>;
  isApplied: boolean;
}

export class MissedWriteMonitor implements Monitor {
  private readonly writes = new Map<string, Write>();
  private readonly startedAt: number;

  constructor(
    private readonly audit: Audit,
    private readonly node: ReplicatedStore,
    private readonly disk: SimulatedDisk,
  ) {
    this.startedAt = this.now();
  }

  readonly sent: Monitor['sent'] = {
    replicaRequest: (request, to) => {
      const { host, options } = this.node.context;
      if (request.operation !== 'put' || to === host.self) return;
      const { key, version } = request;
      const known = this.writes.get(idOf(request));
      const endsAt = this.now() + options.operationTimeoutTicks;
      // A retry has the same ID, but is a new call.
      if (known?.endsAt === endsAt) known.silent.add(to);
      else
        this.writes.set(idOf(request), {
          key,
          version,
          replicated: request.options?.record?.version,
          endsAt,
          silent: new Set([to]),
          isApplied: false,
        });
    },
  };

  readonly received: Monitor['received'] = {
    replicaReply: (reply, from) => {
      const write = this.writes.get(idOf(reply));
      if (write === undefined || isForEarlierAttempt(write, reply)) return;
      if (write.silent.delete(from) && reply.ok && this.now() < write.endsAt)
        write.isApplied = true;
      if (write.silent.size === 0) this.writes.delete(idOf(reply));
    },
  };

  readonly events: Monitor['events'] = {
    // With vector clocks, the call's time begins before it is sent, so it can time out before `endsAt`.
    completed: (completion) => {
      const write = this.writes.get(idOf(completion));
      if (write?.isApplied === false && completion.reason === 'no quorum')
        this.writes.delete(idOf(completion));
    },
    // A hint can be gone again before the next audit.
    hintDelivered: this.release.bind(this),
    hintExpired: this.release.bind(this),
    // A former owner gets no hint, and can be an owner again before the next audit.
    ringChanged: () => {
      const ring = this.node.context.ring();
      for (const { silent } of this.writes.values())
        for (const home of silent) if (!ring.hasOwner(home)) silent.delete(home);
    },
  };

  check(): void {
    const { repairs, context } = this.node;
    for (const [id, write] of this.writes) {
      const { key, version, silent } = write;
      for (const home of silent) {
        const hint = repairs.hints?.hintOf(home, key);
        const isHinted = hint !== undefined && covers(hint.version, version);
        if (isHinted || !context.ring().hasOwner(home)) silent.delete(home);
      }
      if (this.now() <= write.endsAt) continue;
      if (silent.size === 0 || !write.isApplied || this.mayDropHints()) this.writes.delete(id);
      else this.audit.requireEnd(0, 'missedWriteGetsHint', write, { key, members: [...silent] });
    }
  }

  private release({ key, home }: { readonly key: string; readonly home: Address }): void {
    for (const write of this.writes.values()) if (write.key === key) write.silent.delete(home);
  }

  /** Whether memory or the disk may have had no room, or a replica may be past the hint window. */
  private mayDropHints(): boolean {
    const { repairs, context } = this.node;
    const windowTicks = context.options.hints?.windowTicks ?? 0;
    return (
      repairs.hints?.dropped !== 0 ||
      this.disk.wasFaulty ||
      this.now() - this.startedAt >= windowTicks
    );
  }

  private now(): number {
    return this.node.context.host.monotonicNow();
  }
}

/** Attempts share an ID, but may replicate different records. */
function isForEarlierAttempt({ replicated }: Write, { ok, found }: ReplicaReply): boolean {
  return ok && replicated !== undefined && !covers(found[0]!.version, replicated);
}

function idOf({ client, request }: RequestId): string {
  return `${client} ${request}`;
}
