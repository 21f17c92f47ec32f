/** The boundary between a user's program, which runs as a virtual process, and the simulator. */

/** A position in one of the user's own files. Positions in libraries are never reported. */
export interface SourceSite {
  /** Path relative to the base directory of the compilation, with forward slashes. */
  readonly file: string;
  /** Starts at 1. */
  readonly line: number;
  /** The calls that led here, innermost first. */
  readonly callers?: readonly SourceSite[];
}

/** Formats a site as `file:line`, or as an empty string if it is unknown. */
export function formatSite(site: SourceSite | undefined): string {
  return site === undefined ? '' : `${site.file}:${site.line}`;
}

/** The path of the file that takes the place of each module. */
export type Replacements = Readonly<Record<string, string>>;

export const REPLACE_ADVICE =
  'To use a file of your own instead of a module, list it under `replace` in the app.';

export const PLUGIN_REPLACE_ADVICE =
  'To use a file of your own instead of a module, add `// @ringsim-replace MODULE ./FILE` to the plug-in.';

/** Wall clocks start at this Unix time (2026-01-01) for apps, and for `Date` in plug-ins. */
export const APPS_EPOCH_MS = 1_767_225_600_000;

export function mapReplacements(
  replace: Replacements,
  map: (path: string) => string,
): Replacements {
  return Object.fromEntries(Object.entries(replace).map(([name, path]) => [name, map(path)]));
}

/** The transports that a plug-in's code may use, each of which needs a kind of message. */
export interface Transports {
  readonly importsDgram?: boolean;
  readonly importsTcp?: boolean;
}

/** Lets the boots of a plug-in reuse its libraries. See `src/plugins/async/libraries.ts`. */
export interface LibraryCache {
  isEnabled: boolean;
  /** The instance of each node. */
  readonly instances: Map<number, unknown>;
  /** The boots add the size of the library code that they evaluate, or whose state they compare. */
  bytes: number;
  /** They also add the calls of library functions, and the jobs of promises and `nextTick`. */
  calls: number;
  jobs: number;
}

/** A program with its dependencies. It is plain data, so it can be sent to a worker or a page. */
export interface CompiledProgram {
  /** Path of the entry file, in the form of `SourceSite.file`. */
  readonly file: string;
  /** SHA-256 of the contents of the bundled files, in hexadecimal. It ignores their location. */
  readonly digest: string;
  /** The bundled program, which reports its position as an index into `sites`. */
  readonly code: string;
  /** Whether the entry file is an ES module. */
  readonly isModule: boolean;
  /** The paths have the form of `SourceSite.file`. */
  readonly replace: Replacements;
  readonly sites: readonly SourceSite[];
  /** The text of each file that has a site, for the viewer. */
  readonly sources: Readonly<Record<string, string>>;
  /** The calls of `ringsim/check` that some run should reach. */
  readonly assertions: readonly SourceSite[];
  /** The bundle of `src/runtime/process`, which every boot evaluates before the program. */
  readonly runtime: string;
  /** Present if the program is the module of an async plug-in. Its sites have absolute paths. */
  readonly plugin?: Transports & {
    /** The size of the files that are not libraries. */
    readonly sourceBytes: number;
    readonly libraryBytes: number;
    /** What the program may do with `fs`, to judge by its text. */
    readonly fileUse: 'none' | 'reads' | 'writes';
    readonly project: ProjectFiles;
  };
}

/**
 * The real files that are on a plug-in's disk from the start, by their paths there. A file's content
 * is in Base64. That of a directory is its names, separated by NUL. A directory's name ends in `/`.
 */
export interface ProjectFiles {
  /** What has been read so far. */
  readonly known: Record<string, string>;
  /** Undefined in the viewer. */
  readonly read: ((path: string) => string) | undefined;
}

/** Why a process ended. `site` is the last position that it reached in the user's files. */
export type ProcessEnd = { readonly site: SourceSite | undefined } & (
  | /** It called `process.exit`, or its event loop became empty. */
    { readonly kind: 'exit'; readonly code: number }
    /** It had no handler for a signal. */
  | { readonly kind: 'signal'; readonly signal: string }
  /** An uncaught exception or an unhandled rejection, as in `TypeError: x is not a function`. */
  | { readonly kind: 'uncaught'; readonly message: string }
  /** It cannot be simulated, so the run must stop. The message has the cause and the fix. */
  | { readonly kind: 'unsupported'; readonly message: string }
);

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
  /** Starts to connect. Returns undefined if the simulation has no such address. */
  connect(
    host: string,
    port: number,
    events: SocketEvents,
    site?: SourceSite,
  ): HostSocket | undefined;
  /** Takes a port, or a free one for 0. Returns undefined if it is in use. An app cannot listen. */
  listen?(port: number, accept: (socket: HostSocket) => SocketEvents): HostListener | undefined;
  /** Returns the IP address of a host name, if the simulation gives it one. */
  resolve?(name: string): string | undefined;
  /** Announces an HTTP request. Returns undefined unless a report is being written. */
  onRequest?: (host: string, label: string, site?: SourceSite) => EndCall | undefined;
  /** Whether a socket is connecting, closing or waiting for a reply. */
  expectsInput(): boolean;
  /** Receives console output, usually one line with its line feed. */
  print(stream: 'stdout' | 'stderr', text: string, site?: SourceSite): void;
  /** Called once, as the last action of a turn, so it may throw. The host closes open sockets. */
  ended(end: ProcessEnd): void;
}

export interface CommandOrigin {
  readonly site: SourceSite | undefined;
  /** Adds the packages that made the call, and how to replace them, to a refusal. */
  withAdvice(problem: string): string;
}

/** Reports that a call has got its reply, or else why it never will. */
export type EndCall = (failure?: 'timed out' | 'was aborted' | 'failed') => unknown;

export interface HostListener {
  readonly port: number;
  close(): void;
}

export interface WriteLabel {
  /** Such as `POST /vote`. It needs a space, which tells it from a misspelled kind of message. */
  readonly name: string;
  /** A short form of the body. */
  readonly summary?: string | undefined;
}

/** The simulator's end of a TCP connection. That of an app has none of the optional members. */
export interface HostSocket {
  readonly addresses?: Record<'localAddress' | 'remoteAddress', string> &
    Record<'localPort' | 'remotePort', number>;
  /** Whether the last write completes only with `drained` or `failed`. */
  readonly isFull?: boolean;
  /**
   * Called only after `connected`. A write can hold several commands or part of one.
   * @param origins the origin of each command that starts in `bytes`; the last entry, which always
   *   exists, also applies to any further commands
   */
  write(bytes: Uint8Array, origins: readonly CommandOrigin[], label?: WriteLabel): void;
  /** Sends FIN. The process still reads replies, and waits for `ended` or `failed`. */
  end(): void;
  /** Releases the socket. Later events are ignored. */
  close(): void;
  reset?(): void;
  /** Stops or resumes the calls of `data` and `ended`. */
  setPaused?(isPaused: boolean): void;
  /** Probes the peer whenever it has been silent for this long; undefined turns that off. */
  setKeepAlive?(periodMs: number | undefined): void;
}

/** Each call runs one turn of the process. */
export interface SocketEvents {
  connected(): void;
  data(bytes: Uint8Array): void;
  drained(): void;
  /** The peer has sent FIN. */
  ended(): void;
  failed(
    code: 'ECONNREFUSED' | 'ECONNRESET' | 'ETIMEDOUT' | 'EPIPE',
    syscall?: 'read' | 'write',
  ): void;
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
  /** Restores the simulator's built-in objects after a time limit has aborted a turn. */
  endTurn(): void;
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
  /** Stops the run. The program cannot catch this. */
  unsupported(message: string): never;
}
