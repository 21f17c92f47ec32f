/** Describes the events of users' programs in the terms of their code. */

import type { AppCalledEvent, AppEvent, SimulationEvent } from '../../history/event';
import { errorLineOf, formatAssertion } from '../../scenario/model/app-events';
import { durationOf, type TickLength } from './times';
import { CALLS_OF_FAULT } from '../../scenario/model/interrupts';

const TEXT_MAX = 70;
const SCRIPT_MAX = 20;
/** A UUID, digest or random token. Its first characters are enough to recognize it. */
const LONG_ID = /\b([0-9a-f]{8})[0-9a-f-]{20,}\b/g;

const DISCONNECTIONS = {
  closed: 'closed its connection',
  reset: 'lost its connection',
  refused: 'could not connect (refused)',
  timeout: 'could not connect (timeout)',
};

export function isAppEvent(event: SimulationEvent): event is AppEvent {
  return event.kind.startsWith('app');
}

/**
 * Describes an event as a verb phrase whose subject is the process: `sent GET lock`.
 * @param call the text of the call that the event concerns; by default, its command and key
 */
export function describeAppEvent(event: AppEvent, ticks: TickLength, call?: string): string {
  const name = call ?? ('key' in event ? `${event.command} ${event.key}`.trimEnd() : '');
  switch (event.kind) {
    case 'appStarted':
      return `started ${event.run}`;
    case 'appExited':
      return event.error === '' ? `exited with code ${event.code}` : `threw ${errorLineOf(event)}`;
    case 'appCalled':
      return `${event.resends === 0 ? 'sent' : 'resent'} ${formatCall(event)}`;
    case 'appServed':
      return `had its ${name} executed by ${event.from}: ${shorten(event.reply)}`;
    case 'appReplied':
      return `received the reply to ${name}: ${shorten(event.reply)}`;
    case 'appDropped':
      if (event.command === '') return 'was left with a promise that nothing can settle';
      return `was left waiting forever for ${event.command}, which its client did not resend`;
    case 'appWaiting':
      return `had waited ${event.ms / 1000} s for a promise`;
    case 'appListening':
      return `listened on ${event.address}:${event.port}`;
    case 'appAnswered': {
      const { host, port, answer, status } = event;
      const what = { replied: 'a reply', refused: 'a refusal', httpError: `HTTP ${status}` };
      return `got ${what[answer]} from ${host}:${port}`;
    }
    case 'appHalfOpen':
      return `${event.phase === 'kept' ? 'still had a' : 'closed its'} half-open connection to ${event.peer}`;
    case 'appFaults':
      return `${event.phase} withFaults`;
    case 'appConnected':
      return `connected to ${event.to}`;
    case 'appDisconnected':
      return DISCONNECTIONS[event.reason];
    case 'appInterrupted': {
      const length = durationOf(Math.abs(event.ticks), ticks);
      const fault = {
        crash: 'crashed',
        terminate: 'was sent SIGTERM',
        pause: `was paused for ${length}`,
        reset: 'lost its connection',
        clock: `had its clock stepped by ${length}`,
        'power-failure': 'lost power',
        delay: `had a delay of ${length} in`,
        hold: 'had the network hold, until its retry, its',
        'split-read': 'read only a part in',
        'disk-error': 'got EIO from',
        'full-disk': 'got ENOSPC from',
        'short-write': 'had a short',
      }[event.fault];
      const when = {
        send: 'before sending',
        reply: 'before the reply to',
        call: 'before',
        return: 'after',
      };
      if (event.isIdle === true) return `${fault} while idle with ${event.key}`;
      const changesCall = event.fault !== 'reset' && event.fault in CALLS_OF_FAULT;
      return changesCall ? `${fault} ${name}` : `${fault} ${when[event.before]} ${name}`;
    }
    case 'appLogged':
      return `logged: ${shorten(event.text.split('\n')[0]!)}`;
    case 'appAsserted': {
      const { assertion, holds, detail } = event;
      if (assertion === 'release') return `left exclusively(${event.name})`;
      if (assertion === 'assert' && !holds) return `had caught a failed assertion: ${detail}`;
      const verb = holds ? (assertion === 'exclusively' ? 'entered' : 'passed') : 'violated';
      const what = `${formatAssertion(event)}${detail === '' ? '' : `: ${detail}`}`;
      return `${assertion === 'sometimes' || assertion === 'assert' ? 'evaluated' : verb} ${what}`;
    }
  }
}

export function formatCall({ command, args }: AppCalledEvent): string {
  const words = args.map((arg, i) => {
    const isScript = i === 0 && (command === 'EVAL' || command === 'EVAL_RO');
    const text = isScript ? shorten(arg.trim().replace(/\s+/g, ' '), SCRIPT_MAX) : shorten(arg);
    return /^\S+$/.test(text) ? text : JSON.stringify(text);
  });
  return [command, ...words].join(' ');
}

export function shorten(text: string, max = TEXT_MAX): string {
  const abbreviated = text.replace(LONG_ID, '$1...');
  return abbreviated.length <= max ? abbreviated : `${abbreviated.slice(0, max - 3)}...`;
}
