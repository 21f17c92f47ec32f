/** The boundary between a user's program, which runs as a virtual process, and the simulator. */

import type { SystemCalls } from './machine/system-calls';
import type { CompiledProgram, EndCall, Hits, ProcessEnd, SourceSite } from './process-types';

/**
 * What the simulator provides to one boot of a program. A method must not call back into the
 * process. If a method throws, the process stops, and the error leaves the turn even if the program
 * tries to catch it.
 */
export interface ProcessHost {
  /** The arguments after the program's path. */
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly hostname: string;
  readonly pid: number;
  /** Available to `ringsim/check` and `ringsim/client` as `ProcessLink.services`. */
  readonly services: unknown;
  /** Milliseconds since 1970. */
  wallMs(): number;
  monotonicMs(): number;
  /** Returns a number in [0, 1) with at least 32 random bits. */
  random(): number;
  /**
   * Requests a call of `VirtualProcess.wake` after a whole, positive number of milliseconds on the
   * monotonic clock. It replaces the previous request. Early and extra calls are harmless.
   */
  wakeAfter(delayMs: number): void;
  readonly machine: SystemCalls;
  /** False while a plug-in's properties run, which are on no node. */
  hasMachine?(): boolean;
  /** Returns the kind of message that carries a datagram, if the program names them. */
  kindOfDatagram?(bytes: Buffer): string | undefined;
  /** These see each timer, and each use of `Date`. Only a search's probes set them. */
  readonly onTimer?: ((delayMs: number) => void) | undefined;
  readonly onWallClock?: (() => void) | undefined;
  /** Returns where to record the code that runs. Only a search sets it. */
  readonly hitsOf?: ((program: CompiledProgram) => Hits) | undefined;
  /** Announces an HTTP request. Returns undefined unless a report is being written. */
  onRequest?: (host: string, label: string, site?: SourceSite) => EndCall | undefined;
  /** Reports that the user's own code has called `assert`. Only servers and clients have it. */
  onAssert?: ((site: SourceSite | undefined) => void) | undefined;
  /** Reports a failed assertion, and returns a function that excuses it. Only clients have it. */
  readonly onAssertionFailed?:
    ((message: string, site: SourceSite | undefined) => () => void) | undefined;
  /** Whether a socket is connecting, closing or waiting for a reply. */
  expectsInput(): boolean;
  /** Receives console output, usually one line with its line feed. */
  print(stream: 'stdout' | 'stderr', text: string, site?: SourceSite): void;
  /** Called once, as the last action of a turn, so it may throw. The host closes open sockets. */
  ended(end: ProcessEnd): void;
}

/**
 * One boot of a program. A turn runs one callback, then `nextTick` callbacks and promise jobs until
 * none is left. Calls have no effect after the process has ended.
 */
export interface VirtualProcess {
  /** Runs the first turn, which evaluates the program. */
  start(): void;
  /** Runs the timers that are due. */
  wake(): void;
  signal(name: 'SIGTERM' | 'SIGINT'): void;
  /** Stops the process without running any of its code, and without calling `ended`. */
  kill(): void;
  /** The last position that the process reached in the user's files. */
  site(): SourceSite | undefined;
  /** Adds the package that ran last, and how to replace it, to a refusal. */
  withAdvice(problem: string): string;
  /** The age in milliseconds of each line's oldest pending promise, if it is a second or more. */
  longWaits(): Map<SourceSite, number>;
}

/**
 * The module `ringsim:process`, through which the simulated `ringsim/check` and `ringsim/client`
 * reach the simulator. These modules are compiled into the program, so their promises, timers and
 * `Buffer` are the virtual ones.
 */
export interface ProcessLink<Services = unknown> {
  readonly services: Services;
  /** The position in the user's files that led to the current call. */
  site(): SourceSite | undefined;
  /** Calls the simulator, with the same handling of errors as for the methods of `ProcessHost`. */
  callHost<T>(call: () => T): T;
  /** Wraps a callback, so that each call from the simulator runs as a turn. */
  asTurn<Args extends unknown[]>(callback: (...args: Args) => void): (...args: Args) => void;
  /** Keeps the process alive, as an open socket does, until the result is called. */
  keepAlive(): () => void;
  /** Evaluates an assertion, whose failure in a client counts even if the error is caught. */
  asserting<T>(evaluate: () => T, counts?: (error: unknown) => boolean): T;
  /** Runs code whose failed assertions do not count. */
  expectingFailures<T>(work: () => T): T;
  /** Makes the failed assertion that threw this error not count. */
  readonly excuse: (error: unknown) => void;
  /** Stops the run. The program cannot catch this. */
  unsupported(message: string): never;
  /** From now on, an API that is not simulated throws an error with the code `NOT_SIMULATED`. */
  throwIfUnsupported(): void;
}
