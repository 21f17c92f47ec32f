/**
 * Writes whose version is fixed before they are sent to the replicas. Repeating such a write has no
 * further effect, because it cannot overwrite a newer version.
 */

import { Digest } from '../../../host/base/fields';
import { expiryMode } from '../../data/change';
import { compareVersions, laterVersion, NO_VERSION, versionAt } from '../../data/record';
import type { HybridTime } from '../../../host/stored-record';
import {
  APPLIED,
  type Command,
  type Done,
  expiryTimeOf,
  failure,
  type Result,
  success,
} from '../command';
import { type RequestContext, stampFor } from '../request-context';
import type { WritePlan } from './dedupe-messages';
import { Deduplicator } from './deduplicator';

export class PlannedWrites {
  readonly deduplicator: Deduplicator;

  constructor(private readonly context: RequestContext) {
    this.deduplicator = new Deduplicator(context);
  }

  /**
   * Executes a write and reports the key's previous value, which concurrent writes may share. The
   * version exceeds the one that a quorum read found, so any newer version belongs to a concurrent or
   * later write, which may overwrite this one.
   * @param found the result of that read
   * @param write sends a write that has a stamp
   */
  execute(
    command: Command,
    found: Result,
    write: (stamped: Command, done: Done) => void,
    done: Done,
  ): void {
    const { operation, key, change, id, context } = command;
    const own: WritePlan = {
      version: stampFor(this.context, key, laterVersion(found.version, context?.version)),
      expiresAt: expiryTimeOf(change, this.context.host.wallNow()),
      previous: found.existed ? [operation === 'put' ? found.previous : ''] : [],
    };
    const follow = (plan: WritePlan | undefined) => {
      if (plan === undefined) {
        done(failure('fail', 'no quorum'));
        return;
      }
      const {
        version: stamp,
        expiresAt: time,
        previous: [previous],
      } = plan;
      const result = success(
        { ...APPLIED, existed: previous !== undefined, previous: previous ?? '' },
        stamp,
      );
      const isRetry = compareVersions(stamp, own.version) !== 0;
      const fixed = { ...change, expiry: expiryMode('at', time), time } as const;
      if (operation === 'delete' && !result.existed) done(result);
      else
        write({ operation, key, change: fixed, context, stamp, isRetry }, (written) => {
          done(written.outcome === 'ok' ? result : written);
        });
    };
    if (id === undefined) follow(own);
    // The ID covers the contents, so that two different values never share a version.
    else this.deduplicator.choose(`${id}/${hashOf(command)}`, key, own, follow);
  }
}

/** Gives a put or delete a timestamp from outside the cluster. */
export function withTimestamp(command: Command, time: HybridTime): Command {
  // The counter orders different writes with the same timestamp identically on all replicas.
  return { ...command, stamp: versionAt(time, NO_VERSION.storageId, hashOf(command)) };
}

/** Hashes a write and its TTL or expiry time to a positive integer of 52 bits. */
function hashOf({ operation, key, change }: Command): number {
  const digest = new Digest();
  digest.reset();
  for (const text of [operation, key, change.operand]) digest.addText(text);
  digest.addLong(change.time);
  return 1 + (digest.high >>> 12) * 0x1_0000_0000 + (digest.low >>> 0);
}
