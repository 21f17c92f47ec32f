/** One-line descriptions of simulation events. */

import type { AnsweredEvent, OutcomeEvent, SimulationEvent } from '../../../history/event';
import { isInternalClient } from '../../../history/internal-client';
import type { DropReason } from '../../../node/base/events';
import type { DiskOperation } from '../../../node/host/host';
import { describeAppEvent, isAppEvent } from '../apps/describe-app-event';
import { describeFault } from './describe-fault';
import { joinWithAnd } from './join-with-and';
import { formatStepName, stepOf } from '../../state/fault-steps';
import { durationOf, type TimedPlan, timeOf } from './times';
import { pluralize } from '../../../common/pluralize';
import { describeRejection } from './describe-ring-change';

/** Describes an event with its time and id: `n5 crashed at 8.3 s (event 281, step "crash")`. */
export function describeEventWithTime(event: SimulationEvent, plan: TimedPlan): string {
  return `${describeEvent(event, plan)} at ${formatOrigin(event, plan)}`;
}

/** Formats the first sentence of an explanation: `At 8.3 s (event 281), n5 removed n6.` */
export function formatHeadline(event: SimulationEvent, plan: TimedPlan): string {
  return `At ${formatOrigin(event, plan)}, ${describeEvent(event, plan)}.`;
}

function formatOrigin(event: SimulationEvent, plan: TimedPlan): string {
  return `${timeOf(event.time, plan)} (event ${event.id}${formatStepSuffix(event, plan)})`;
}

/** Returns a suffix such as `, step "crash"` if a fault step caused this lifecycle event. */
export function formatStepSuffix(event: SimulationEvent, plan: TimedPlan): string {
  const step = stepOf(event, plan);
  return step === undefined ? '' : `, ${formatStepName(step)}`;
}

/** Describes an event without its time or id: `n5 removed n6`. */
export function describeEvent(event: SimulationEvent, plan: TimedPlan): string {
  const actor = event.node ?? 'the scenario';
  if (isAppEvent(event)) {
    const source = 'source' in event && event.source !== '' ? ` (${event.source})` : '';
    return `${actor} ${describeAppEvent(event, plan)}${source}`;
  }
  switch (event.kind) {
    case 'clientStarted':
    case 'started':
      return event.boot === 1 ? `${actor} started` : `${actor} restarted (boot ${event.boot})`;
    case 'clientCrashed':
    case 'crashed':
      if (event.ending === 'unrecorded') return `the recording of ${actor} ended`;
      return `${actor} ${event.ending ?? 'crashed'}`;
    case 'stopped':
      return `${actor} left the cluster`;
    case 'paused':
      return `${actor} was paused`;
    case 'resumed':
      return `${actor} resumed`;
    case 'changed':
      return describeStepEvent(event, plan);
    case 'note':
      return `${actor} logged ${event.text === '' ? 'a blank line' : quoteValue(event.text)}`;
    case 'timer':
      return `${actor}'s timer ${quoteValue(event.timer)} fired`;
    case 'stored':
      return `${actor}'s disk completed operation ${event.token}`;
    case 'sent':
    case 'delivered':
    case 'lost':
    case 'dropped':
      return describeMessageEvent(event);
    case 'groupStarted':
      return `${actor} started a new group`;
    case 'joinTried':
      return `${actor} tried to join through ${event.introducer}`;
    case 'knewAll':
      return `${actor} started in a converged group of ${event.members} nodes`;
    case 'clockSkewed':
      return `${actor} detected that its clock was ${durationOf(event.ticks, plan)} ${event.direction}`;
    default:
      return describeMemberOrOperationEvent(event, actor);
  }
}

function describeStepEvent(
  { step: id, text }: Extract<SimulationEvent, { readonly kind: 'changed' }>,
  { faults, tickMicros }: TimedPlan,
): string {
  const step = faults.find((fault) => fault.id === id);
  const description = step === undefined ? text : describeFault(step, tickMicros);
  return `${formatStepName({ id })} took effect (${description})`;
}

function describeMessageEvent(
  event: Extract<SimulationEvent, { readonly kind: 'sent' | 'delivered' | 'lost' | 'dropped' }>,
): string {
  switch (event.kind) {
    case 'sent':
      return `${event.node} sent ${messageName(event.type)} to ${event.to} (${event.bytes} bytes)`;
    case 'delivered':
      return `${event.node} received ${messageName(event.type)} from ${event.from}`;
    case 'lost':
      return `the ${event.type} message from ${event.node} to ${event.to} was lost`;
    case 'dropped':
      return `the ${event.type} message from ${event.node} to ${event.to} was dropped (${DROP_LABELS[event.reason] ?? event.reason})`;
  }
}

/** Returns the display name of a message type. */
function messageName(type: string): string {
  return type === 'answer' ? 'a response' : type;
}

/** Readable labels for the message drop reasons whose internal names are unclear. */
const DROP_LABELS: Readonly<Partial<Record<DropReason, string>>> = {
  'nobody there': 'receiver down',
  'unknown kind': 'unknown message type',
  cut: 'link cut',
};

function describeMemberOrOperationEvent(event: SimulationEvent, actor: string): string {
  switch (event.kind) {
    case 'joined':
      return `${actor} added ${event.member} to its view`;
    case 'returned':
      return `${actor} saw ${event.member} rejoin (incarnation ${event.incarnation})`;
    case 'removed':
      return `${actor} removed ${event.member}`;
    case 'left':
      return `${actor} learned that ${event.member} is leaving`;
    case 'suspected':
      return `${actor} suspected ${event.member}`;
    case 'aliveAgain':
      return `${actor} cleared its suspicion of ${event.member}`;
    case 'asked':
      return `client ${event.client} issued the ${describeOperation(event)}`;
    case 'answered':
      return `client ${event.client}'s ${describeOperation(event)} ${describeResult(event)}`;
    case 'retried':
      return `client ${event.client} sent request ${event.request} again`;
    case 'command':
      if ('move' in event) {
        const { move, member, replaced } = event;
        const prefix = `${actor} received a command to`;
        if (move === 'forceRemove') return `${prefix} force-remove ${joinWithAnd(event.members!)}`;
        if (move === 'replaceOwner') return `${prefix} replace ${replaced} with ${member}`;
        return `${prefix} ${move === 'addOwner' ? 'add' : 'remove'} ${member}`;
      }
      return `${actor} received a command to run the ${describeOperation(event)}`;
    case 'ringChanged': {
      const [moving, ...waiting] = listOf(event.moving);
      const next = waiting.length === 0 ? '' : `, then ${joinWithAnd(waiting)}`;
      const change = moving === undefined ? '' : ` (adding or removing ${moving}${next})`;
      return `${actor} switched to ring epoch ${event.epoch}${change}`;
    }
    case 'moveRefused':
      return `${actor} rejected the ring change for ${event.member} (${describeRejection(event.reason)})`;
    case 'invoked':
      return `${actor} began coordinating the ${describeOperation(event)}`;
    case 'served':
      return `${actor} executed the ${describeOperation(event)}, which ${describeResult(event)}`;
    case 'completed':
      return `${actor}'s ${describeOperation(event)} ${describeResult(event)}${describeReplacedValue(event)}`;
    default:
      return describeStorageEvent(event, actor);
  }
}

function describeStorageEvent(event: SimulationEvent, actor: string): string {
  switch (event.kind) {
    case 'copied':
      return `${actor} stored a copy of ${quoteValue(event.key)} from ${event.from}`;
    case 'handedOff':
      return `${actor} dropped ${quoteValue(event.key)} after handing it off to its new owners`;
    case 'clockRecovered':
      return `${actor}'s clock was back in sync`;
    case 'cacheRead':
      return `${actor} had a cache ${event.result === 'miss' ? 'miss' : 'hit'} for ${quoteValue(event.key)}`;
    case 'cacheFilled':
      return `${actor} cached ${quoteValue(event.key)} from ${event.from}`;
    case 'cacheInvalidated':
      return `${actor} received an invalidation of ${quoteValue(event.key)} from ${event.from}`;
    case 'prefetching':
      return `${actor} began to prefetch ${quoteValue(event.key)}`;
    case 'memoryFull':
      return `${actor} reached its memory limit`;
    case 'replyForgotten':
      return `${actor} evicted its cached reply to request ${event.request} from client ${event.client}`;
    case 'prepared':
      return `${actor} started to replicate a write of ${quoteValue(event.key)} that one replica had stored`;
    case 'promised':
      return `${actor} promised to reject older writes of ${quoteValue(event.key)}`;
    case 'proposed':
      return `${actor} proposed ${pluralize(event.changes, 'change')} of ${quoteValue(event.key)}`;
    case 'roundEnded':
      return `${actor}'s round of consensus on ${quoteValue(event.key)} ${event.reason === '' ? 'succeeded' : `failed (${event.reason})`}`;
    case 'hinted':
      return `${actor} stored ${quoteValue(event.key)} as a hint for ${event.home}`;
    case 'hintDelivered':
      return `${actor} delivered its hint for ${quoteValue(event.key)} to ${event.home}`;
    case 'hintExpired':
      return `${actor} discarded the hint for ${quoteValue(event.key)} that it held for ${event.home}`;
    case 'repairing':
      return `${actor} sent a read repair for ${quoteValue(event.key)} to ${event.to}`;
    case 'tombstoned':
      return `${actor} stored a tombstone for ${quoteValue(event.key)}`;
    case 'retentionShortened':
      return `${actor} began to purge tombstones early, because ${event.member} was short of memory`;
    case 'purgeBlocked':
      return `${actor} could not purge tombstones without ${event.member}`;
    case 'purged':
      return `${actor} purged the tombstone for ${quoteValue(event.key)}`;
    case 'synced': {
      const keys = event.differing === 1 ? '1 key differs' : `${event.differing} keys differ`;
      return `${actor} ran anti-entropy with ${event.with} (${keys})`;
    }
    case 'startup':
      return `${actor}: ${event.text}`;
    case 'diskStalled':
      return `${actor} reported that its disk has stalled`;
    case 'diskResumed':
      return `${actor} reported that its disk works again`;
    case 'keyBlocked':
      return `${actor} reported that commands for ${event.key} keep failing (${event.reason})`;
    case 'keyUnblocked':
      return `${actor} reported that commands for ${event.key} succeed again`;
    case 'peerFailed':
      return `${actor} could not connect to ${event.address} (${event.rejection || 'no response'})`;
    case 'ringChangeStalled':
      return `${actor} reported that the ring change had stalled`;
    case 'scanned':
      return `${actor}'s scan ${event.error === '' ? 'succeeded' : `failed (${event.error})`}`;
    case 'rebuilt':
      return `${actor} rebuilt its data from the other replicas`;
    case 'recovered':
      return `${actor} recovered ${pluralize(event.records, 'record')}`;
    case 'recalled':
      return `${actor} recovered ${quoteValue(event.key)} from disk`;
    case 'removing':
      return `${actor} began deleting ${quoteValue(event.key)} from disk`;
    case 'tornTail':
      return `${actor} truncated a torn write of ${event.bytes} bytes from its WAL`;
    case 'storageDamaged':
      if (event.file === 'table') return `${actor} found that its table is missing or outdated`;
      return `${actor} found corruption in ${event.file} at byte ${event.offset}`;
    case 'tableDamaged':
      return `${actor} found corruption in its table and restarted`;
    case 'storageNewer':
      return `${actor} exited because its ${event.file} has unsupported format version ${event.version}`;
    case 'diskFailed':
      return `${actor} exited because its disk failed to ${describeDiskOperation(event.operation, event.file)}`;
    case 'storeEvent': {
      const fields = Object.entries(event.fields).filter(([, value]) => value !== undefined);
      const listed = fields.map(([name, value]) => `${name} ${JSON.stringify(value)}`).join(', ');
      return `${actor} recorded ${event.name}${listed === '' ? '' : ` (${listed})`}`;
    }
    case 'invariantViolated':
      return `${actor} violated the invariant ${event.name}${event.detail === '' ? '' : `: ${event.detail}`}`;
    case 'snapshotBegun':
      return `${actor} began writing a snapshot`;
    case 'snapshotTaken':
      return `${actor} compacted its WAL into a snapshot`;
    default:
      return `${actor}: ${event.kind}`;
  }
}

/** Names an operation: `read of "k1" (request 7)`, or `internal read of "k1"`. */
export function describeOperation({
  client,
  operation,
  key,
  request,
  command,
}: {
  readonly client: number;
  readonly operation: string;
  readonly key: string;
  readonly request: number;
  readonly command?: { readonly name: string } | undefined;
}): string {
  const name = `${command?.name ?? operation} of ${quoteValue(key)}`;
  return isInternalClient(client) ? `internal ${name}` : `${name} (request ${request})`;
}

/** Describes an operation's result as a verb phrase: `returned "v0"`, `succeeded`, `failed`. */
export function describeResult({
  operation,
  outcome,
  reason,
  value,
}: AnsweredEvent | OutcomeEvent): string {
  const isRead = operation === 'read';
  if (outcome === 'ok')
    return isRead || operation === 'increment' ? `returned ${quoteValue(value)}` : 'succeeded';
  if (outcome !== 'fail') return `ended with outcome ${outcome}`;
  return isRead && reason === 'no such key' ? 'found no value' : 'failed';
}

/** Describes the previous value that a put overwrote, if any. */
function describeReplacedValue({ replaced }: { readonly replaced?: readonly string[] }): string {
  const values = listOf(replaced);
  return values.map((value) => `, replacing ${quoteValue(value)}`).join('');
}

/** Reads a list field defensively: in a hand-edited event file it may be missing or malformed. */
function listOf(value: unknown): readonly string[] {
  return Array.isArray(value) ? (value as string[]) : [];
}

/** Matches a run of ten or more identical characters in a JSON string, including escapes. */
const REPEATED = /(\\u[0-9a-f]{4}|\\.|[^\\])\1{9,}/g;
const QUOTED_MAX = 200;
const QUOTED_START = 100;
const QUOTED_END = 40;

/**
 * Quotes a string, abbreviating long values and runs of one character. Accepts undefined because a
 * field may be missing from a hand-edited event file.
 */
export function quoteValue(text: string | undefined): string {
  if (text === undefined) return 'undefined';
  const abbreviated = JSON.stringify(text).replace(REPEATED, (run, one: string) => {
    return `${one}(${run.length / one.length} times)`;
  });
  if (abbreviated.length <= QUOTED_MAX) return abbreviated;
  return `${abbreviated.slice(0, QUOTED_START)}... (${abbreviated.length} characters) ...${abbreviated.slice(-QUOTED_END)}`;
}

/** Describes a disk operation as a verb phrase, such as `write a record`. */
function describeDiskOperation(operation: DiskOperation['kind'], file: string): string {
  if (operation === 'fsync' || operation === 'fsyncNames')
    return `sync ${file || 'the data directory'}`;
  if (operation === 'readFile' || operation === 'scan') return `read ${file || 'stored data'}`;
  return `write ${file || 'a record'}`;
}
