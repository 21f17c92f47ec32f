/** The events of users' programs, as the simulator records them. Their node is the app's machine. */

import { CALLERS_MAX } from '../../runtime/process-types';
import type { Address } from '../../host/base/address';
import {
  address,
  counter,
  type Field,
  flag,
  listOf,
  oneOf,
  optional,
  text,
} from '../../host/base/fields';
import type { ByKind } from '../../host/base/events';
import { Catalog } from '../../host/base/message';

/** A process started to run a program. */
export interface AppStarted {
  readonly kind: 'appStarted';
  /** The path of the program. */
  readonly run: string;
}

export const SIGTERM_EXIT_CODE = 143;

/** How long an old version may take to exit after SIGTERM, as with `docker stop`. */
export const SHUTDOWN_TICKS = 10_000;
/** How long `withFaults` and a rolling upgrade wait for a server to listen again. */
export const RECOVERY_TICKS = 60_000;

interface CallerFields {
  /** The calls that led to `source`, as `file:line`, innermost first. */
  readonly callers?: readonly string[];
}

/** A process exited, failed with an error, or ended on SIGTERM. `clientCrashed` marks a crash instead. */
export interface AppExited extends CallerFields {
  readonly kind: 'appExited';
  /** The exit code; 143 if SIGTERM ended a process that does not handle it. */
  readonly code: number;
  /** Whether the exit fails `appsPass`. */
  readonly isFailure: boolean;
  /** The uncaught error or unhandled rejection, if any. */
  readonly error: string;
  /** Where the error was thrown, as `file:line`; empty if unknown. */
  readonly source: string;
  /** True if `assert` or `expect` threw the error, or one of its causes. */
  readonly isAssertion?: boolean;
  /** The assertions, as `file:line`, that follow an `await` which can never end. */
  readonly skippedAssertions?: readonly string[];
  /** After a step with `halfOpen`, the tick at which the process last sent data or connected. */
  readonly lastSentAt?: number;
  /** True if the process sent data, and later got some on a connection that it had accepted. */
  readonly wasCalledBack?: boolean;
}

/** Returns the name of an uncaught error, or `thrown` for a value that is not an error. */
export function errorClassOf({ error }: AppExited): string {
  return /^\w+(?=: )/.exec(error)?.[0] ?? 'thrown';
}

/** Matches the lines that explain the signs of a diff, as Jest, Vitest and `assert` write them. */
const DIFF_LEGEND = /^(- Expected|\+ Received|\+ actual - expected)\b/;
const DIFF_SIDE_MAX = 80;

/**
 * Returns an uncaught error as one line. The messages of `expect` and `assert` have several. Of a
 * diff, only the lines that differ are kept.
 */
export function errorLineOf({ error }: AppExited): string {
  const lines = error.trim().split(/\s*\n\s*/);
  const legend = lines.findIndex((line) => DIFF_LEGEND.test(line));
  const text = (legend < 1 ? lines : lines.slice(0, legend)).join('; ').replaceAll(':; ', ': ');
  if (legend < 1) return text;
  const diff = lines.slice(legend).filter((line) => !DIFF_LEGEND.test(line));
  const sides = Object.entries({ missing: '-', unexpected: '+' }).flatMap(([name, sign]) => {
    const changed = diff.flatMap((line) => (line.startsWith(sign) ? line.slice(1).trim() : []));
    const side = changed.join(' ').replace(/,$/, '');
    const shown = side.length > DIFF_SIDE_MAX ? `${side.slice(0, DIFF_SIDE_MAX)}...` : side;
    return side === '' ? [] : `${name} ${shown}`;
  });
  return `${text.replace(/:$/, '')}: ${sides.join('; ')}`;
}

/** Identifies a Redis command or a call of `ringsim/client`. */
interface CallFields {
  /** The number of the call, unique in the run. */
  readonly call: number;
  /** A Redis command in upper case, or a method of `ringsim/client`. */
  readonly command: string;
  /** The first key; empty if there is none. */
  readonly key: string;
}

/** The number of arguments that an `appCalled` event keeps. */
export const ARGS_MAX = 32;

/** A process made a call. Connection setup, such as HELLO and INFO, is not recorded. */
export interface AppCalled extends CallFields, CallerFields {
  readonly kind: 'appCalled';
  /** All arguments, with long ones abridged. */
  readonly args: readonly string[];
  /** The line that made the call, as `file:line`; empty if unknown. */
  readonly source: string;
  /** If the client sent this command again after losing its connection, the first call; else 0. */
  readonly resends: number;
}

/** The reply to a call, formatted like `OK`, `(nil)`, `"text"` or `3`. */
interface ReplyFields extends CallFields {
  readonly reply: string;
  readonly isError: boolean;
}

/** The node `from` finished a Redis command. Its reply may never reach the process. */
export interface AppServed extends ReplyFields {
  readonly kind: 'appServed';
  readonly from: Address;
}

/** A process received a reply. */
export interface AppReplied extends ReplyFields {
  readonly kind: 'appReplied';
}

/** A Redis call can never complete, for example because ioredis dropped it while reconnecting. */
export interface AppDropped {
  readonly kind: 'appDropped';
  /** Empty for a stuck promise. */
  readonly command: string;
  /** The line that made the call, as `file:line`; empty if unknown. */
  readonly source: string;
}

/** At the end of the run, a promise had been pending for a second or more, perhaps on purpose. */
export interface AppWaiting {
  readonly kind: 'appWaiting';
  /** The age of the promise in milliseconds. */
  readonly ms: number;
  /** The line that led to the promise, as `file:line`. */
  readonly source: string;
}

/** A process opened a connection to the node `to`. */
export interface AppConnected {
  readonly kind: 'appConnected';
  readonly connection: number;
  readonly to: Address;
}

/** A connection ended or could not be opened. */
export interface AppDisconnected {
  readonly kind: 'appDisconnected';
  readonly connection: number;
  readonly reason: 'closed' | 'reset' | 'refused';
  /** The calls that were left without a reply. */
  readonly unanswered: readonly number[];
}

export const INTERRUPTS = [
  ...(['crash', 'pause', 'reset', 'clock', 'terminate', 'power-failure'] as const),
  ...(['delay', 'hold', 'split-read', 'disk-error', 'full-disk', 'short-write'] as const),
];

/**
 * An `interrupt` step hit a call. For a system call, also of a plug-in, `call` is 0, `command` is its
 * name, and `key` is its path, its peer or the name of its request.
 */
export interface AppInterrupted extends CallFields {
  readonly kind: 'appInterrupted';
  readonly step: string;
  readonly fault: (typeof INTERRUPTS)[number];
  /** `send` or `reply` for a Redis command, and `call` or `return` for a system call. */
  readonly before: 'send' | 'reply' | 'call' | 'return';
  /** The line that made a system call, as `file:line`. */
  readonly source?: string;
  /** The length of a pause or a delay, or the size of a clock step; otherwise 0. */
  readonly ticks: number;
  /** True if the fault fell on an idle connection. */
  readonly isIdle?: boolean;
}

/** A process wrote to the console. */
export interface AppLogged extends CallerFields {
  readonly kind: 'appLogged';
  readonly stream: 'stdout' | 'stderr';
  readonly text: string;
  /** The line that threw the logged error, or else that wrote, as `file:line`; empty if unknown. */
  readonly source: string;
}

/** How engines report a misused value. Any other `TypeError` is how an API rejects its input. */
const MISUSE =
  /^Cannot (read|set|destructure|use 'in'|convert undefined|mix BigInt|assign to read only)|^Assignment to constant| is not (a function|a constructor|(async )?iterable)\b|^can't access property| is not an object \(evaluating/;

/** Returns the logged error that shows a bug in the program, even though it was caught, if any. */
export function loggedBug({ text, stream }: AppLogged): string | undefined {
  // `console.assert` prints this, and does not throw.
  if (stream === 'stderr' && text.startsWith('Assertion failed:')) return text.split('\n')[0];
  const [, name, message] =
    /\b((?:Type|Reference|Assertion)Error)(?: \[\w+\])?: (.*?)(?:\] .*|\])?$/m.exec(text) ?? [];
  if (name === 'TypeError' && !MISUSE.test(message!)) return undefined;
  return name && `${name}: ${message!}`;
}

/**
 * A process evaluated an assertion of `ringsim/check`. `release` ends an `exclusively`.
 * `assert` marks the first call of `assert` or `expect` on a line. If a client catches the error of
 * such a call, another event reports that when the client ends.
 */
export interface AppAsserted extends CallerFields {
  readonly kind: 'appAsserted';
  readonly assertion:
    'always' | 'sometimes' | 'increasing' | 'exclusively' | 'release' | 'linearizable' | 'assert';
  readonly name: string;
  readonly holds: boolean;
  /** The value passed to `increasing`, why the assertion does not hold, or why `linearizable` is undecided. */
  readonly detail: string;
  /** The ID of the earlier `appAsserted` event that this one conflicts with, or 0. */
  readonly conflict: number;
  /** The line of the assertion, as `file:line`; empty if unknown. */
  readonly source: string;
}

/** Returns a phrase such as `always(positive)`. */
export function formatAssertion({ assertion, name }: AppAsserted): string {
  return assertion === 'linearizable' || assertion === 'assert'
    ? assertion
    : `${assertion}(${name})`;
}

/** A server or a client began to listen on a TCP or UDP port. */
export interface AppListening {
  readonly kind: 'appListening';
  /** The address that it listens on, such as `0.0.0.0`. */
  readonly address: string;
  readonly port: number;
}

/** A server or a client got a reply or a refusal from a host and port. A boot records each kind of answer once. */
export interface AppAnswered {
  readonly kind: 'appAnswered';
  /** The host name that the process connected to, or the IP address of a datagram's sender. */
  readonly host: string;
  readonly port: number;
  /** `replied` covers any data that is not an HTTP response with a status of 400 or more. */
  readonly answer: 'replied' | 'refused' | 'httpError';
  /** The status of an `httpError`; otherwise 0. */
  readonly status: number;
}

/** A client's call of `withFaults` began, or its faults ended. */
export interface AppFaults {
  readonly kind: 'appFaults';
  readonly phase: 'entered' | 'left';
  /** The line of the call, as `file:line`; empty if unknown. */
  readonly source: string;
}

/** A server that has not noticed a dead connection by then never will. Node.js waits at most 330 s. */
export const HALF_OPEN_TICKS = 340_000;

/** A step with `halfOpen` kept a server's connection half open, or the server later noticed that. */
export interface AppHalfOpen {
  readonly kind: 'appHalfOpen';
  readonly phase: 'kept' | 'noticed';
  /** The other end, as in `db:5432`. */
  readonly peer: string;
  /** The line that last wrote to the connection or that accepted it, as `file:line`. */
  readonly source: string;
}

export type RecordedAppEvent =
  | AppHalfOpen
  | AppListening
  | AppAnswered
  | AppFaults
  | AppStarted
  | AppExited
  | AppCalled
  | AppServed
  | AppReplied
  | AppDropped
  | AppWaiting
  | AppConnected
  | AppDisconnected
  | AppInterrupted
  | AppLogged
  | AppAsserted;

const string = text(0xffff);
/** Text that varies with the working directory or the engine, so the fingerprint omits it. */
const unhashed: Field<string> = { ...string, digest: () => undefined };
/** An optional field that the fingerprint omits. */
const detail = <T>(field: Field<T>) => ({ ...optional(field), digest: () => undefined });
const callers = detail(listOf(string, CALLERS_MAX));
const call = { call: counter, command: string, key: string };
const reply = { ...call, reply: string, isError: flag };

declare module '../../host/base/events' {
  // eslint-disable-next-line @typescript-eslint/no-empty-object-type -- merges into the original
  interface EventData extends ByKind<RecordedAppEvent> {}
}

export const appEvents = Catalog.of<RecordedAppEvent>({
  appStarted: { number: 184, fields: { run: unhashed } },
  appExited: {
    number: 185,
    fields: {
      code: counter,
      isFailure: flag,
      error: unhashed,
      source: unhashed,
      callers,
      isAssertion: detail(flag),
      lastSentAt: detail(counter),
      wasCalledBack: detail(flag),
      skippedAssertions: detail(listOf(string, 0xffff)),
    },
  },
  appCalled: {
    number: 186,
    fields: { ...call, args: listOf(string, 0xffff), source: unhashed, resends: counter, callers },
  },
  appServed: { number: 187, fields: { ...reply, from: address } },
  appReplied: { number: 188, fields: reply },
  appConnected: { number: 189, fields: { connection: counter, to: address } },
  appDisconnected: {
    number: 190,
    fields: {
      connection: counter,
      reason: oneOf('closed', 'reset', 'refused'),
      unanswered: listOf(counter, 0xffff),
    },
  },
  appInterrupted: {
    number: 191,
    fields: {
      ...call,
      step: unhashed,
      fault: oneOf(...INTERRUPTS),
      before: oneOf('send', 'reply', 'call', 'return'),
      ticks: counter,
      source: detail(string),
      isIdle: detail(flag),
    },
  },
  appLogged: {
    number: 192,
    fields: { stream: oneOf('stdout', 'stderr'), text: unhashed, source: unhashed, callers },
  },
  appAsserted: {
    number: 193,
    fields: {
      assertion: oneOf(
        'always',
        'sometimes',
        'increasing',
        'exclusively',
        'release',
        'linearizable',
        'assert',
      ),
      name: string,
      holds: flag,
      detail: string,
      conflict: counter,
      source: unhashed,
      callers,
    },
  },
  appDropped: { number: 194, fields: { command: string, source: unhashed } },
  appListening: { number: 209, fields: { address: string, port: counter } },
  appAnswered: {
    number: 211,
    fields: {
      host: string,
      port: counter,
      answer: oneOf('replied', 'refused', 'httpError'),
      status: counter,
    },
  },
  appFaults: { number: 210, fields: { phase: oneOf('entered', 'left'), source: unhashed } },
  appHalfOpen: {
    number: 215,
    fields: { phase: oneOf('kept', 'noticed'), peer: string, source: unhashed },
  },
  appWaiting: { number: 195, fields: { ms: counter, source: unhashed } },
});

export const APP_EVENT_KINDS = appEvents
  .kinds()
  .map(({ name }) => name as RecordedAppEvent['kind']);
