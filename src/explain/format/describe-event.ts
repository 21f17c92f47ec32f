/** One-line descriptions of simulation events. */

import { describeWork } from '../../analysis/checks/store/goes-quiet';
import type {
  AnsweredEvent,
  CopiedEvent,
  OutcomeEvent,
  SimulationEvent,
} from '../../history/event';
import { isInternalClient } from '../../history/internal-client';
import type { DropReason } from '../../host/base/events';
import type { DiskOperation } from '../../host/host';
import { describeAppEvent, isAppEvent } from './describe-app-event';
import { describeFault } from './describe-fault';
import { joinWithAnd } from '../../common/join-with-and';
import { formatStepName, stepOf } from '../../analysis/state/fault-steps';
import { type IdStyle, idSuffix, durationOf, type TimedPlan, timeOf } from './times';
import { pluralize } from '../../common/pluralize';
import { describeMove, describeRejection } from '../../analysis/summary/describe-ring-change';
import { isPlanted, isPreload } from '../../hash-table/messages/request-numbers';
import { quoteValue } from '../../common/quote-value';
import { abbreviatePadding } from '../../scenario/values/value-padding';

/** Describes an event with its time and id: `n5 crashed at 8.3 s (event 281, step "crash")`. */
export function describeEventWithTime(event: SimulationEvent, plan: TimedPlan): string {
  return `${describeEvent(event, plan)} at ${formatOrigin(event, plan)}`;
}

/** Formats the first sentence of an explanation: `At 8.3 s (event 281), n5 removed n6.` */
export function formatHeadline(event: SimulationEvent, plan: TimedPlan): string {
  return `At ${formatOrigin(event, plan)}, ${describeEvent(event, plan)}.`;
}

/** Formats the time, ID and step of an event: `8.3 s (event 281, step "crash")`. */
export function formatOrigin(event: SimulationEvent, plan: TimedPlan): string {
  return (
    timeOf(event.time, plan) + idSuffix(`event ${event.id}${formatStepSuffix(event, plan)}`, plan)
  );
}

/** Returns a suffix such as `, step "crash"` if a fault step caused this lifecycle event. */
export function formatStepSuffix(event: SimulationEvent, plan: TimedPlan): string {
  const step = stepOf(event, plan);
  return step === undefined ? '' : `, ${formatStepName(step)}`;
}

/** Describes an event without its time or id: `n5 removed n6`. */
export function describeEvent(event: SimulationEvent, plan: TimedPlan): string {
  return splitDescription(event, plan).join('');
}

/** Describes an event without naming its host, if the host is the subject: `removed n6`. */
export function describeAction(event: SimulationEvent, plan: TimedPlan): string {
  const phrase = phraseOf(event, plan);
  return typeof phrase === 'string' && event.node ? phrase : describeEvent(event, plan);
}

/** A description in two parts: the words that name the host, if it starts with any, and the rest. */
type Description = readonly [host: string, rest: string];
/** A description, or only its predicate if the subject is the event's host. */
type Phrase = Description | string;

export function splitDescription(event: SimulationEvent, plan: TimedPlan): Description {
  const phrase = phraseOf(event, plan);
  return typeof phrase === 'string' ? [`${event.node ?? 'the scenario'} `, phrase] : phrase;
}

function phraseOf(event: SimulationEvent, plan: TimedPlan): Phrase {
  const actor = event.node ?? 'the scenario';
  if (isAppEvent(event)) {
    const source = 'source' in event && event.source !== '' ? ` (${event.source})` : '';
    return `${describeAppEvent(event, plan)}${source}`;
  }
  switch (event.kind) {
    case 'clientStarted':
    case 'started':
      return event.boot === 1 ? 'started' : `restarted (boot ${event.boot})`;
    case 'clientCrashed':
    case 'crashed':
      if (event.ending === 'unrecorded') return ['', `the recording of ${actor} ended`];
      return event.ending ?? 'crashed';
    case 'stopped':
      return 'stopped';
    case 'paused':
      return 'was paused';
    case 'resumed':
      return 'resumed';
    case 'changed':
      return ['', describeStepEvent(event, plan)];
    case 'note':
      return `logged ${event.text === '' ? 'a blank line' : quoteValue(event.text)}`;
    case 'timer':
      return [`${actor}'s `, `timer ${quoteValue(event.timer)} fired`];
    case 'stored':
      return [`${actor}'s `, `disk completed operation ${event.token}`];
    case 'sent':
      return `sent ${messageName(event.type)} to ${event.to} (${event.bytes} bytes)`;
    case 'delivered':
      return `received ${messageName(event.type)} from ${event.from}`;
    case 'lost':
      return ['', `the ${event.type} message from ${event.node} to ${event.to} was lost`];
    case 'dropped':
      return [
        '',
        `the ${event.type} message from ${event.node} to ${event.to} was dropped (${DROP_LABELS[event.reason] ?? event.reason})`,
      ];
    case 'groupStarted':
      return 'started a new group';
    case 'joinTried':
      return `tried to join through ${event.introducer}`;
    case 'knewAll':
      return `started in a converged group of ${event.members} nodes`;
    case 'clockSkewed':
      return `detected that its clock was ${durationOf(event.ticks, plan)} ${event.direction}`;
    default:
      return describeMemberOrOperationEvent(event, actor, plan);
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

function describeMemberOrOperationEvent(
  event: SimulationEvent,
  actor: string,
  style: TimedPlan,
): Phrase {
  switch (event.kind) {
    case 'joined':
      return `added ${event.member} to its view`;
    case 'returned':
      return `saw ${event.member} rejoin (incarnation ${event.incarnation})`;
    case 'removed':
      return `removed ${event.member}`;
    case 'left':
      return `learned that ${event.member} is leaving`;
    case 'suspected':
      return `suspected ${event.member}`;
    case 'aliveAgain':
      return `cleared its suspicion of ${event.member}`;
    case 'asked':
      return ['', `client ${event.client} issued the ${describeOperation(event, style)}`];
    case 'answered':
      return [
        '',
        `client ${event.client}'s ${describeOperation(event, style)} ${describeResult(event)}`,
      ];
    case 'retried':
      return ['', `client ${event.client} sent request ${event.request} again`];
    case 'command':
      if ('move' in event) {
        const { move, member, replaced } = event;
        const prefix = 'received a command to';
        if (move === 'forceRemove') return `${prefix} force-remove ${joinWithAnd(event.members!)}`;
        if (move === 'replaceOwner') return `${prefix} replace ${replaced} with ${member}`;
        return `${prefix} ${move === 'addOwner' ? 'add' : 'remove'} ${member}`;
      }
      return `received a command to run the ${describeOperation(event, style)}`;
    case 'ringChanged': {
      const change = { ...event, added: listOf(event.added), taken: listOf(event.taken) };
      const moves = listOf(event.moving).map((node) => describeMove(node, change, style.scenario));
      return `switched to ring epoch ${event.epoch}${moves.length === 0 ? '' : ` (${moves.join(', then ')})`}`;
    }
    case 'moveRefused':
      return `rejected the ring change for ${event.member} (${describeRejection(event.reason)})`;
    case 'invoked':
      return `began coordinating the ${describeOperation(event, style)}`;
    case 'served':
      return `executed the ${describeOperation(event, style)}, which ${describeResult(event)}`;
    case 'completed':
      return [
        `${actor}'s `,
        `${describeOperation(event, style)} ${describeResult(event)}${describeReplacedValue(event)}`,
      ];
    default:
      return describeStorageEvent(event, actor);
  }
}

function describeStorageEvent(event: SimulationEvent, actor: string): Phrase {
  switch (event.kind) {
    case 'copied':
      if (isPlantedCopy(event))
        return `stored the preloaded or planted record of ${quoteValue(event.key)}`;
      return event.from === event.node
        ? `stored a new version of ${quoteValue(event.key)}`
        : `stored a copy of ${quoteValue(event.key)} from ${event.from}`;
    case 'handedOff':
      return `dropped ${quoteValue(event.key)} after handing it off to its new owners`;
    case 'clockRecovered':
      return [`${actor}'s `, 'clock was back in sync'];
    case 'cacheRead':
      return `had a cache ${event.result === 'miss' ? 'miss' : 'hit'} for ${quoteValue(event.key)}`;
    case 'cacheFilled':
      return `cached ${quoteValue(event.key)} from ${event.from}`;
    case 'cacheInvalidated':
      return `received an invalidation of ${quoteValue(event.key)} from ${event.from}`;
    case 'prefetching':
      return `began to prefetch ${quoteValue(event.key)}`;
    case 'memoryFull':
      return 'reached its memory limit';
    case 'replyForgotten':
      return `evicted its cached reply to request ${event.request} from client ${event.client}`;
    case 'requestIdsEvicted':
      return 'evicted its oldest request IDs for lack of memory';
    case 'receiptEvicted':
      return `evicted the receipt of a write of ${quoteValue(event.key)} for lack of memory`;
    case 'prepared':
      return `started to replicate a write of ${quoteValue(event.key)} that one replica had stored`;
    case 'promised':
      return `promised to reject older writes of ${quoteValue(event.key)}`;
    case 'proposed':
      return `proposed ${pluralize(event.changes, 'change')} of ${quoteValue(event.key)}`;
    case 'roundEnded':
      return [
        `${actor}'s `,
        `round of consensus on ${quoteValue(event.key)} ${event.reason === '' ? 'succeeded' : `failed (${event.reason})`}`,
      ];
    case 'hinted':
      return `stored ${quoteValue(event.key)} as a hint for ${event.home}`;
    case 'hintDelivered':
      return `delivered its hint for ${quoteValue(event.key)} to ${event.home}`;
    case 'hintExpired':
      return `discarded the hint for ${quoteValue(event.key)} that it held for ${event.home}`;
    case 'repairing':
      return `sent a read repair for ${quoteValue(event.key)} to ${event.to}`;
    case 'tombstoned':
      return `stored a tombstone for ${quoteValue(event.key)}`;
    case 'retentionShortened':
      return `began to purge tombstones early, because ${event.member} was short of memory`;
    case 'purgeBlocked':
      return `could not purge tombstones without ${event.member}`;
    case 'purged':
      return `purged the tombstone for ${quoteValue(event.key)}`;
    case 'synced': {
      const keys = event.differing === 1 ? '1 key differs' : `${event.differing} keys differ`;
      return `ran anti-entropy with ${event.with} (${keys})`;
    }
    case 'startup':
      return [`${actor}: `, event.text];
    case 'diskStalled':
      return 'reported that its disk has stalled';
    case 'diskResumed':
      return 'reported that its disk works again';
    case 'rebuildBlocked':
      return 'reported that too few replicas are intact to rebuild its damaged data';
    case 'keyBlocked':
      return `reported that commands for ${event.key} keep failing (${event.reason})`;
    case 'keyUnblocked':
      return `reported that commands for ${event.key} succeed again`;
    case 'peerFailed':
      return `could not connect to ${event.address} (${event.rejection || 'no response'})`;
    case 'ringChangeStalled':
      return 'reported that the ring change had stalled';
    case 'workPending':
      return describeWork(event);
    case 'scanned':
      return [
        `${actor}'s `,
        `scan ${event.error === '' ? 'succeeded' : `failed (${event.error})`}`,
      ];
    case 'rebuilt':
      return 'rebuilt its data from the other replicas';
    case 'recovered':
      return `recovered ${pluralize(event.records, 'record')}`;
    case 'recalled':
      return `recovered ${quoteValue(event.key)} from disk`;
    case 'removing':
      return `began deleting ${quoteValue(event.key)} from disk`;
    case 'tornTail':
      return `truncated a torn write of ${event.bytes} bytes from its WAL`;
    case 'storageDamaged':
      if (event.file === 'table') return 'found that its table is missing or outdated';
      return `found corruption in ${event.file} at byte ${event.offset}`;
    case 'tableDamaged':
      return 'found corruption in its table and restarted';
    case 'storageNewer':
      return `exited because its ${event.file} has unsupported format version ${event.version}`;
    case 'diskFailed':
      return `exited because its disk failed to ${describeDiskOperation(event.operation, event.file)}`;
    case 'storeEvent':
      return `recorded ${describeStoreEvent(event)}`;
    case 'invariantViolated':
      return `violated the invariant ${event.name}${event.detail === '' ? '' : `: ${event.detail}`}`;
    case 'propertyChanged': {
      const detail = event.detail === '' ? '' : `: ${event.detail}`;
      return ['', `the property ${event.name} ${event.holds ? 'held' : 'did not hold'}${detail}`];
    }
    case 'acted':
      return `ran the action ${event.name}(${event.value})`;
    case 'measured':
      return `measured ${event.name} ${event.sample}`;
    case 'snapshotBegun':
      return 'began writing a snapshot';
    case 'snapshotTaken':
      return 'compacted its WAL into a snapshot';
    default:
      return [`${actor}: `, event.kind];
  }
}

/** Describes an event of a custom store: `elected (term 2)`. */
export function describeStoreEvent(
  event: Extract<SimulationEvent, { kind: 'storeEvent' }>,
): string {
  const fields = Object.entries(event.fields).filter(([, value]) => value !== undefined);
  const listed = fields
    .map(([name, value]) => `${name} ${abbreviatePadding(JSON.stringify(value))}`)
    .join(', ');
  return `${event.name}${listed === '' ? '' : ` (${listed})`}`;
}

/** Names an operation: `read of "k1" (request 7)`, or `internal read of "k1"`. */
export function describeOperation(
  {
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
  },
  style: IdStyle = {},
): string {
  if (isPlanted({ client, request })) return `planted ${operation} of ${quoteValue(key)}`;
  if (isPreload({ client, request })) return `preload of ${quoteValue(key)}`;
  const name = `${command?.name ?? operation} of ${quoteValue(key)}`;
  return isInternalClient(client)
    ? `internal ${name}`
    : name + idSuffix(`request ${request}`, style);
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
function listOf<T extends string>(value: readonly T[] | undefined): readonly T[] {
  return Array.isArray(value) ? (value as T[]) : [];
}

/** Describes a disk operation as a verb phrase, such as `write a record`. */
function describeDiskOperation(operation: DiskOperation['kind'], file: string): string {
  if (operation === 'fsync' || operation === 'fsyncNames')
    return `sync ${file || 'the data directory'}`;
  if (operation === 'readFile' || operation === 'scan') return `read ${file || 'stored data'}`;
  return `write ${file || 'a record'}`;
}

/**
 * No node has the storage ID 0. An event from a damaged log can lack fields.
 */
function isPlantedCopy({ version, from, node }: Partial<CopiedEvent>): boolean {
  return version?.storageId === 0 && from === node;
}
