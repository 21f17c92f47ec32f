/** Describes what took a version of a key away from a node. */

import { hasWal, type StorageOptions } from '../../hash-table/storage/storage-options';
import type { Address } from '../../host/base/address';
import type { Version } from '../../host/stored-record';
import type { ResolvedFault } from '../../scenario/model/fault-plan';
import { hasEffect, targetOf } from '../../scenario/model/fault-traits';
import { formatStepName, nodesIn, stepOf } from '../../analysis/state/fault-steps';
import type { KeyHistory, RecordChange } from '../../analysis/state/key-history';
import { describeAction, describeOperation, formatOrigin } from '../format/describe-event';
import { quoteValue } from '../../common/quote-value';
import { eventTimeOf, type Moment } from '../format/times';
import type { ExplainContext } from '../model/types';

/** Returns a predicate that fits one node or several: `purged the tombstone at 9 s (event 7)`. */
export function describeLoss(
  change: RecordChange,
  history: KeyHistory,
  context: ExplainContext,
): string {
  const when = eventTimeOf(change, context);
  switch (change.kind) {
    case 'started':
      return describeNewDisk(change.node, change, context);
    case 'recovered':
    case 'recalled':
      return `did not recover it at ${when}${describeRecovery(change, context)}`;
    case 'purged':
      return isValue(change, history)
        ? `purged that value at ${when}, which is meant only for tombstones and expired values`
        : `purged the tombstone at ${when}, when the grace period expired`;
    case 'handedOff':
      return `dropped the key after a handoff at ${when}`;
    default:
      return `overwrote it with ${describeValue(change.version!, history)} at ${when}`;
  }
}

/** Whether the node held a value before a change, and not a tombstone. */
function isValue({ node, id }: RecordChange, history: KeyHistory): boolean {
  const { version } = history.of(node).findLast((each) => each.id < id) ?? {};
  const write = version && history.writes.of(version);
  return write !== undefined && write.result.operation !== 'delete';
}

/** Describes a version's value and origin: `"new" from the update of "k" (request 2)`. */
export function describeValue(version: Version, { writes }: KeyHistory): string {
  const write = writes.of(version)?.result;
  if (write === undefined) return 'a value of unknown origin';
  const what = write.operation === 'delete' ? 'a tombstone' : quoteValue(write.value);
  return `${what} from the ${describeOperation(write)}`;
}

/** Describes a start with a wiped or restored disk, and names the step that replaced the disk. */
export function describeNewDisk(node: Address, start: Moment, context: ExplainContext): string {
  const outage = context.trace.lifecycles.outageAt(node, start.id - 1);
  const restarted = `restarted at ${eventTimeOf(start, context)}`;
  // The replay may have ended before the start.
  if (outage?.end?.id !== start.id) return `${restarted} with a wiped or restored disk`;
  const isRestored = outage.disk === 'restored';
  const found = stepsOn(node, start.time, context).find(
    (each) =>
      each.at >= outage.start.time &&
      (isRestored ? 'restore' in each : 'wipe' in each && each.wipe),
  );
  // A crash with `restartAfter` leaves the wipe to its restart, but the user wrote it on the crash.
  const crash = stepOf(outage.start, context);
  const step = crash && found?.id === `${crash.id} restart` ? crash : found;
  const how = isRestored ? 'from a backup' : 'with an empty disk';
  const by = step && `, ${isRestored ? 'restored' : 'wiped'} by ${formatStepName(step)}`;
  return `${restarted} ${how}${by ?? ''}`;
}

/** Returns a clause on what had happened to the files that a node replayed, if anything had. */
export function describeRecovery(change: RecordChange, context: ExplainContext): string {
  const { node, id, time, damage } = change;
  const events = context.trace.lifecycles.of(node);
  const exit = events.findLast(
    (each) => each.id < id && ['crashed', 'stopped'].includes(each.kind),
  );
  if (exit === undefined) return '';
  const isPowerFailure = 'unsynced' in (stepOf(exit, context) ?? {});
  const rot = stepsOn(node, time, context).findLast(
    (step) => 'rot' in step && context.innocent?.has(step.id) !== true,
  );
  const found = damage ? `, and ${describeAction(damage, context)}` : '';
  if (rot !== undefined && (damage?.kind === 'storageDamaged' || !isPowerFailure))
    return `${found}, after ${formatStepName(rot)} had corrupted the disk`;
  const how = isPowerFailure ? 'losing power' : 'going down';
  const setting = unsafeSetting(context.scenario.cluster.storage, isPowerFailure);
  return `${found}, after ${how} at ${formatOrigin(exit, context)}${setting ? ` with \`${setting}\`` : ''}`;
}

/** Returns the setting that lets a crash destroy acknowledged writes, if there is one. */
function unsafeSetting(
  storage: StorageOptions | undefined,
  isPowerFailure: boolean,
): string | undefined {
  if (!hasWal(storage)) return undefined;
  if (isPowerFailure && storage.fsync === 'never') return 'fsync: never';
  return storage.renameBeforeTruncate ? undefined : 'renameBeforeTruncate: false';
}

/** Returns the steps until a tick that acted on a node's process, disk or clock. */
function stepsOn(node: Address, until: number, { faults }: ExplainContext): ResolvedFault[] {
  return faults.filter(
    (step) =>
      step.at <= until &&
      hasEffect(step, 'down', 'up', 'device', 'admin') &&
      nodesIn(targetOf(step)).includes(node),
  );
}
