/** One-line descriptions of simulation events. */

import type { AnsweredEvent, OutcomeEvent, SimulationEvent } from '../../history/event';
import type { DropReason } from '../../node/events';
import type { DiskOperation } from '../../node/host';
import { changeInWords } from './change-words';
import { listed } from './listed';
import { named, stepOf } from './steps';
import { durationOf, type TimedPlan, timeOf } from './times';

/** Describes an event with its time and id: `n5 crashed at 8.3 s (event 281, step "crash")`. */
export function inWords(event: SimulationEvent, plan: TimedPlan): string {
  return `${whatHappened(event, plan)} at ${formatOrigin(event, plan)}`;
}

/** Formats the first sentence of an explanation: `At 8.3 s (event 281), n5 removed n6.` */
export function formatHeadline(event: SimulationEvent, plan: TimedPlan): string {
  return `At ${formatOrigin(event, plan)}, ${whatHappened(event, plan)}.`;
}

function formatOrigin(event: SimulationEvent, plan: TimedPlan): string {
  return `${timeOf(event.time, plan)} (event ${event.id}${byStep(event, plan)})`;
}

/** Returns a suffix such as `, step "crash"` if a fault step caused this lifecycle event. */
export function byStep(event: SimulationEvent, plan: TimedPlan): string {
  const step = stepOf(event, plan);
  return step === undefined ? '' : `, ${named(step)}`;
}

/** Describes an event without its time or id: `n5 removed n6`. */
export function whatHappened(event: SimulationEvent, plan: TimedPlan): string {
  const who = event.node ?? 'the scenario';
  switch (event.kind) {
    case 'clientStarted':
    case 'started':
      return event.boot === 1 ? `${who} started` : `${who} restarted (boot ${event.boot})`;
    case 'clientCrashed':
    case 'crashed':
      return `${who} crashed`;
    case 'stopped':
      return `${who} left the cluster`;
    case 'paused':
      return `${who} was paused`;
    case 'resumed':
      return `${who} resumed`;
    case 'changed':
      return changed(event, plan);
    case 'note':
      return `${who} logged ${quoted(event.text)}`;
    case 'timer':
      return `${who}'s timer ${quoted(event.timer)} fired`;
    case 'stored':
      return `${who}'s disk completed operation ${event.token}`;
    case 'sent':
    case 'delivered':
    case 'lost':
    case 'dropped':
      return messageInWords(event);
    case 'groupStarted':
      return `${who} started a new group`;
    case 'joinTried':
      return `${who} tried to join through ${event.introducer}`;
    case 'knewAll':
      return `${who} started in a converged group of ${event.members} nodes`;
    case 'clockSkewed':
      return `${who} detected that its clock was ${durationOf(event.ticks, plan)} ${event.direction}`;
    default:
      return ofMembersAndOperations(event, who);
  }
}

function changed(
  { step: id, text }: Extract<SimulationEvent, { readonly kind: 'changed' }>,
  { faults, tickMicros }: TimedPlan,
): string {
  const step = faults.find((fault) => fault.id === id);
  const description = step === undefined ? text : changeInWords(step, tickMicros);
  return `${named({ id })} took effect (${description})`;
}

function messageInWords(
  event: Extract<SimulationEvent, { readonly kind: 'sent' | 'delivered' | 'lost' | 'dropped' }>,
): string {
  switch (event.kind) {
    case 'sent':
      return `${event.node} sent ${event.type} to ${event.to} (${event.bytes} bytes)`;
    case 'delivered':
      return `${event.node} received ${event.type} from ${event.from}`;
    case 'lost':
      return `the ${event.type} message from ${event.node} to ${event.to} was lost`;
    case 'dropped':
      return `the ${event.type} message from ${event.node} to ${event.to} was dropped (${DROP_LABELS[event.reason] ?? event.reason})`;
  }
}

/** Display text for the stored drop reasons that are not self-explanatory. */
const DROP_LABELS: Readonly<Partial<Record<DropReason, string>>> = {
  'nobody there': 'receiver down',
  'unknown kind': 'unknown message type',
  cut: 'link cut',
};

/** Display text for the stored reasons for rejecting a ring change. */
const RING_REJECTION_LABELS: Readonly<Record<string, string>> = {
  'a movement is under way': 'another ring change is in progress',
  'it is on the ring': 'already a ring owner',
  'it is not on the ring': 'not a ring owner',
  'too few owners would be left': 'too few owners would remain',
  'the ring would not fit a message': 'the ring would exceed the message size limit',
  'it was down for too long': 'the node was down for too long',
  'it is up': 'the node is up',
  'it is down and was not named': 'the node is down but was not listed in the command',
  'it did not agree in time': 'timed out waiting for the node to agree',
  'too many have come and gone': 'too many past ring changes',
  'another version was newer': 'superseded by a newer ring version',
  'its storage is not read back': 'storage recovery has not finished',
  'its disk is full': 'disk full',
};

function ofMembersAndOperations(event: SimulationEvent, who: string): string {
  switch (event.kind) {
    case 'joined':
      return `${who} added ${event.member} to its view`;
    case 'returned':
      return `${who} saw ${event.member} rejoin (incarnation ${event.incarnation})`;
    case 'removed':
      return `${who} removed ${event.member}`;
    case 'left':
      return `${who} learned that ${event.member} is leaving`;
    case 'suspected':
      return `${who} suspected ${event.member}`;
    case 'aliveAgain':
      return `${who} cleared its suspicion of ${event.member}`;
    case 'asked':
      return `client ${event.client} issued the ${operationOf(event)}`;
    case 'answered':
      return `client ${event.client}'s ${operationOf(event)} ${foundBy(event)}`;
    case 'command':
      if ('move' in event) {
        const { move, member, replaced } = event;
        const prefix = `${who} received a command to`;
        if (move === 'forceRemove') return `${prefix} force-remove ${listed(event.members!)}`;
        if (move === 'replaceOwner') return `${prefix} replace ${replaced} with ${member}`;
        return `${prefix} ${move === 'addOwner' ? 'add' : 'remove'} ${member}`;
      }
      return `${who} was asked to run the ${operationOf(event)}`;
    case 'ringChanged': {
      const [moving, ...waiting] = listOf(event.moving);
      const next = waiting.length === 0 ? '' : `, then ${listed(waiting)}`;
      const change = moving === undefined ? '' : ` (adding or removing ${moving}${next})`;
      return `${who} switched to ring epoch ${event.epoch}${change}`;
    }
    case 'moveRefused':
      return `${who} rejected the ring change for ${event.member} (${RING_REJECTION_LABELS[event.reason] ?? event.reason})`;
    case 'invoked':
      return `${who} began coordinating the ${operationOf(event)}`;
    case 'served':
      return `${who} executed the ${operationOf(event)}, which ${foundBy(event)}`;
    case 'completed':
      return `${who}'s ${operationOf(event)} ${foundBy(event)}${replacedBy(event)}`;
    default:
      return ofCopies(event, who);
  }
}

function ofCopies(event: SimulationEvent, who: string): string {
  switch (event.kind) {
    case 'copied':
      return `${who} stored a copy of ${quoted(event.key)} from ${event.from}`;
    case 'handedOff':
      return `${who} dropped ${quoted(event.key)} after handing it off to its new owners`;
    case 'clockRecovered':
      return `${who}'s clock was back in sync`;
    case 'memoryFull':
      return `${who} reached its memory limit`;
    case 'replyForgotten':
      return `${who} evicted its cached reply to request ${event.request} from client ${event.client}`;
    case 'hinted':
      return `${who} stored ${quoted(event.key)} as a hint for ${event.home}`;
    case 'hintDelivered':
      return `${who} delivered its hint for ${quoted(event.key)} to ${event.home}`;
    case 'hintExpired':
      return `${who} discarded the hint for ${quoted(event.key)} that it held for ${event.home}`;
    case 'repairing':
      return `${who} sent a read repair for ${quoted(event.key)} to ${event.to}`;
    case 'purged':
      return `${who} purged the tombstone for ${quoted(event.key)}`;
    case 'synced': {
      const keys = event.differing === 1 ? '1 key differs' : `${event.differing} keys differ`;
      return `${who} ran anti-entropy with ${event.with} (${keys})`;
    }
    case 'startup':
      return `${who}: ${event.text}`;
    case 'peerFailed':
      return `${who} could not connect to ${event.address} (${event.rejection || 'no response'})`;
    case 'rebuilt':
      return `${who} rebuilt its data from the other replicas`;
    case 'recovered':
      return `${who} recovered ${event.records} record${event.records === 1 ? '' : 's'}`;
    case 'recalled':
      return `${who} recovered ${quoted(event.key)} from disk`;
    case 'removing':
      return `${who} began deleting ${quoted(event.key)} from disk`;
    case 'tornTail':
      return `${who} truncated a torn write of ${event.bytes} bytes from its WAL`;
    case 'storageDamaged':
      return `${who} found corruption in ${event.file} at byte ${event.offset}`;
    case 'storageNewer':
      return `${who} exited because its ${event.file} has unsupported format version ${event.version}`;
    case 'diskFailed':
      return `${who} exited because its disk failed to ${diskWork(event.operation, event.file)}`;
    case 'snapshotBegun':
      return `${who} began writing a snapshot`;
    case 'snapshotTaken':
      return `${who} compacted its WAL into a snapshot`;
    default:
      return `${who}: ${event.kind}`;
  }
}

/** Names an operation: `read of "k1" (request 7)`. */
export function operationOf({
  operation,
  key,
  request,
}: {
  readonly operation: string;
  readonly key: string;
  readonly request: number;
}): string {
  return `${operation} of ${quoted(key)} (request ${request})`;
}

/** Describes an operation's result as a verb phrase: `returned "v0"`, `succeeded`, `failed`. */
function foundBy({ operation, outcome, reason, value }: AnsweredEvent | OutcomeEvent): string {
  const isRead = operation === 'read';
  if (outcome === 'ok') return isRead ? `returned ${quoted(value)}` : 'succeeded';
  if (outcome !== 'fail') return `ended with outcome ${outcome}`;
  return isRead && reason === 'no such key' ? 'found no value' : 'failed';
}

/** Describes the previous value that a put overwrote, if any. */
function replacedBy({ replaced }: { readonly replaced?: readonly string[] }): string {
  const values = listOf(replaced);
  return values.map((value) => `, replacing ${quoted(value)}`).join('');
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
export function quoted(text: string | undefined): string {
  if (text === undefined) return 'undefined';
  const told = JSON.stringify(text).replace(REPEATED, (run, one: string) => {
    return `${one}(${run.length / one.length} times)`;
  });
  if (told.length <= QUOTED_MAX) return told;
  return `${told.slice(0, QUOTED_START)}... (${told.length} characters) ...${told.slice(-QUOTED_END)}`;
}

/** Describes a disk operation as a verb phrase, such as `write a record`. */
function diskWork(operation: DiskOperation['kind'], file: string): string {
  if (operation === 'fsync' || operation === 'fsyncNames')
    return `sync ${file || 'the data directory'}`;
  if (operation === 'readFile' || operation === 'scan') return `read ${file || 'stored data'}`;
  return `write ${file || 'a record'}`;
}
