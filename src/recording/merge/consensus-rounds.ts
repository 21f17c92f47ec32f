/** Follows the recorded rounds of consensus, to find which write each value came from. */

import type {
  AtomicEvent,
  CommandEffect,
  KeyResponse,
} from '../../hash-table/requests/linearizable/messages';
import type { Version } from '../../host/stored-record';
import { versionKey } from '../../history/version-key';

/** The write that left a key in some state. */
export interface Source {
  /** The stamp of an atomic command, or else the same as `version`. */
  readonly stamp: Version;
  /** The version that the write was first stored with. The writes of one round share it. */
  readonly version: Version;
}

/** What an atomic change found and left. */
export interface Execution extends Pick<CommandEffect, 'before' | 'after'> {
  /** The write whose result the command found. */
  readonly source: Source;
  /** The time until the resulting value expires; undefined if it never does. */
  readonly ttlTicks?: number | undefined;
}

export class ConsensusRounds {
  /** The source of each round's record, by ballot. */
  private readonly sources = new Map<string, Source>();
  /** The executions without a response yet, by ballot and stamp. */
  private readonly executions = new Map<string, Execution>();

  /** @param wall the coordinator's wall clock */
  onProposed(
    { ballot, base, effects }: Extract<AtomicEvent, { readonly kind: 'proposed' }>,
    wall: number,
  ): void {
    let source = this.sourceOf(base);
    for (const { stamp, isApplied, before, after, expiresAt } of effects) {
      const ttlTicks = expiresAt === 0 ? undefined : expiresAt - wall;
      this.executions.set(nameOf(ballot, stamp), { source, before, after, ttlTicks });
      if (isApplied) source = { stamp, version: ballot };
    }
    this.sources.set(nameOf(ballot), source);
  }

  sourceOf(version: Version): Source {
    return this.sources.get(nameOf(version)) ?? { stamp: version, version };
  }

  /**
   * Returns the execution that a response reports. Returns undefined if the round was not recorded,
   * or only confirmed an earlier attempt, of which there may have been several.
   */
  takeExecution({ version, stamp }: KeyResponse): Execution | undefined {
    const name = nameOf(version, stamp);
    const execution = this.executions.get(name);
    this.executions.delete(name);
    return execution;
  }

  clear(): void {
    this.sources.clear();
    this.executions.clear();
  }
}

export function nameOf(...versions: Version[]): string {
  return versions.map(versionKey).join(' ');
}
