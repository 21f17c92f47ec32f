/**
 * The one interface through which a process reaches its simulated machine.
 *
 * Every system call passes through `Calls.make`, which reports it and applies `interrupt` faults.
 */

import type { Address } from '../../host/base/address';
import type { DiskError } from '../../simulation/disk';
import type { Branch, SourceSite } from '../process-types';

/**
 * The machine of one boot of an app or a plug-in. The functions that a process passes here only
 * queue its work, so none of the program's code runs inside the machine.
 */
export interface SystemCalls {
  attach(caller: Caller): void;
  /** Returns the IP address of a host name, if the simulation gives it one. */
  resolve(name: string): string | undefined;
  /** Starts to connect. A `localPort` of 0 asks for a free one. */
  connect(name: string, port: number, events: SocketEvents, localPort: number): Connected;
  /** Takes a TCP port. */
  listen(binding: Binding, accept: Accept): HostListener | BindError;
  /** Takes a UDP port. */
  bind(binding: Binding, receive: Receive): DatagramSocket | BindError;
  file<Name extends keyof FileCalls>(
    name: Name,
    ...args: Parameters<FileCalls[Name]>
  ): { readonly value: ReturnType<FileCalls[Name]> } | FileFailure;
  /** Calls `done` after the time that an operation of the disk takes. */
  awaitDisk(operation: DiskError, done: () => void): void;
  /** Ends the process as a crash, if a fault has made one of its calls fail. */
  crashIfInjected(): void;
  /** Makes a search report that the current line could behave differently in production. */
  noteDifference(difference: string): void;
}

/** What a TCP stack needs of its process. */
export interface SocketCaller {
  /** The position in the user's files that led to the current call. */
  site(): SourceSite | undefined;
  /** Runs a job, and then whatever it has queued in the process. */
  turn(job: () => void): void;
  /** Runs a job as `setImmediate` does. */
  soon(job: () => void): void;
  /** Runs a job once, when the current turn has nothing else left to do. */
  whenIdle(job: () => void): void;
}

/** What a machine needs of its process. */
export interface Caller extends SocketCaller {
  /** Stops the run. */
  unsupported(message: string): never;
  /** Reports each line that an app runs. `isWaiting` is given for an `await` that has to wait. */
  followLines(onLine: (site: SourceSite, isWaiting?: () => boolean) => void): void;
  /** Reports each branch that the user's code takes from now on. */
  followBranches(onBranch: (branch: Branch) => void): void;
}

export const CALL_NAMES = [
  ...(['connect', 'listen', 'accept', 'send', 'receive'] as const),
  ...(['open', 'close', 'read', 'write', 'fsync', 'truncate', 'stat', 'setattr'] as const),
  ...(['rename', 'mkdir', 'unlink', 'rmdir', 'scandir'] as const),
];
export type CallName = (typeof CALL_NAMES)[number];

export interface SystemCall {
  readonly host: Address;
  readonly name: CallName;
  readonly site: SourceSite | undefined;
  /** A path, a local port, or the other end of a socket, as in `n2:7000`. */
  readonly target: string;
  /** What the writer calls the data, such as `POST /vote`. */
  readonly label?: string | undefined;
  /** The bytes that are sent, received or written. A string has one in each character. */
  readonly data?: string | Uint8Array;
  /** Identifies a TCP connection in its run. */
  readonly connection?: string;
  /** Whether it is a `connect`, or a `send` of the end that has connected. */
  readonly isRequest?: boolean;
  /** Whether it is a `receive` that has been waiting on an idle connection. */
  readonly isIdle?: boolean;
  /** Tells requests with one label apart: a short form of the body. */
  readonly summary?: string | undefined;
  /** The arguments of a file call. */
  readonly args?: readonly unknown[];
}

/** The process has closed a connection, or has learned of its end or its failure. */
export type SocketChange = 'closed' | 'ended' | Parameters<SocketEvents['failed']>[0];

/** Follows the processes of a network while a run is replayed for a report. */
export interface Tracer {
  /** @param losses what the last power failure discarded */
  onAppBoot(caller: Caller, losses: readonly string[]): void;
  /** The process whose turn is running has taken a branch. */
  onBranch(branch: Branch): void;
  /** The returned function gets the result, unless the process crashes before the call. */
  onCall(call: SystemCall): (result: unknown) => void;
  onSocket(change: SocketChange, socket: Pick<SystemCall, 'target' | 'site' | 'connection'>): void;
}

export interface CommandOrigin {
  readonly site: SourceSite | undefined;
  /** Adds the packages that made the call, and how to replace them, to a refusal. */
  withAdvice(problem: string): string;
}

export interface HostListener {
  readonly port: number;
  close(): void;
}

export type Accept<Socket = HostSocket> = (socket: Socket) => SocketEvents;

export interface WriteLabel {
  /** Such as `POST /vote`. It needs a space, which tells it from a misspelled kind of message. */
  readonly name: string;
  /** A short form of the body. */
  readonly summary?: string | undefined;
}

/** The local port is that of a listener, or of another connection to the same address. */
export type ConnectError = BindError;
/** Undefined if the simulation has no such address. */
export type Connected = HostSocket | ConnectError | undefined;

/** The machine's end of a TCP connection. */
export interface HostSocket {
  /** Whether either end is a node of the built-in store. */
  readonly isWithStore: boolean;
  readonly addresses: Record<'localAddress' | 'remoteAddress', string> &
    Record<'localPort' | 'remotePort', number>;
  /** Whether the last write completes only with `drained` or `failed`. */
  readonly isFull: boolean;
  /** Whether the connection was reset, or has ended in both directions. */
  readonly isForgotten: boolean;
  /** Why the last write has failed at once, if it has. */
  readonly writeError: 'ECONNRESET' | 'EPIPE' | undefined;
  /**
   * Called only after `connected`. A write can hold several commands or part of one.
   * @param origins the origin of each command that starts in `bytes`; the last entry, which exists
   *   for the built-in store, also applies to any further commands
   */
  write(bytes: Uint8Array, origins: readonly CommandOrigin[], label?: WriteLabel): void;
  /** Sends FIN. The process still reads replies, and waits for `ended` or `failed`. */
  end(): void;
  /**
   * Releases the socket. Later events are ignored.
   * @param cancelsEnd whether an `end` of this turn has not reached the kernel yet
   */
  close(cancelsEnd?: boolean): void;
  reset(): void;
  /** Stops or resumes the calls of `data` and `ended`. */
  setPaused(isPaused: boolean): void;
  /** Probes the peer whenever it has been silent for this long; undefined turns that off. */
  setKeepAlive(periodMs: number | undefined): void;
}

export interface SocketEvents {
  connected(): void;
  data(bytes: Uint8Array): void;
  drained(): void;
  /** The peer has sent FIN. */
  ended(): void;
  failed(code: 'ECONNREFUSED' | 'ECONNRESET' | 'ETIMEDOUT', syscall?: 'read' | 'write'): void;
}

export interface Endpoint {
  readonly address: string;
  readonly port: number;
}

/** Port 0 asks for a free one. */
export interface Binding extends Endpoint {
  /** Whether other sockets that set this may have the same address and port. */
  readonly isShared: boolean;
}

export type BindError = 'EADDRINUSE' | 'EADDRNOTAVAIL';

/** @param data one byte in each character */
export type Receive = (data: string, sender: Endpoint, group: string | undefined) => void;

export interface DatagramSocket extends HostListener {
  /** While it has a peer, the socket receives only the datagrams of that sender. */
  setPeer(peer: Endpoint | undefined): void;
  isBroadcast(address: string): boolean;
  /**
   * Returns false if the destination is a closed port of this machine.
   * @param multicast whether a datagram to a group reaches this machine, and the others
   */
  send(
    kind: string,
    data: string,
    to: Endpoint,
    multicast: Record<'own' | 'others', boolean>,
  ): boolean;
}

export const O = { WRONLY: 1, RDWR: 2, CREAT: 64, EXCL: 128, TRUNC: 512, APPEND: 1024 };
export const O_DSYNC = 4096;
export const O_DIRECTORY = 65536;

export const canWrite = (flags: number): boolean => (flags & (O.WRONLY | O.RDWR)) !== 0;

export interface FileAttributes {
  mode: number;
  atimeMs: number;
  mtimeMs: number;
}

export interface FileStatus extends Readonly<FileAttributes> {
  readonly ino: number;
  readonly nlink: number;
  readonly ctimeMs: number;
  readonly birthtimeMs: number;
  readonly isDirectory: boolean;
  readonly size: number;
  /** The absolute path, if a path was given. */
  readonly path: string;
}

/** Each takes a path or a descriptor first. An undefined position is the descriptor's own. */
export interface FileCalls {
  open(path: string, flags: number, mode: number): number;
  close(fd: number): void;
  read(fd: number, length: number, position: number | undefined): Uint8Array;
  /** The count is short if the disk has filled up. `needsSync` is set for `O_DSYNC`. */
  write(
    fd: number,
    bytes: Uint8Array,
    position: number | undefined,
  ): { readonly count: number; readonly needsSync: boolean };
  fsync(fd: number): void;
  truncate(fd: number, size: number): void;
  rename(source: string, target: string): void;
  /** Returns the first directory that it has created. */
  mkdir(path: string, mode: number, isRecursive: boolean): string | undefined;
  unlink(path: string): void;
  rmdir(path: string): void;
  /** Returns the sorted names, each with whether it is that of a directory. */
  scandir(path: string): [name: string, isDirectory: boolean][];
  stat(file: string | number): FileStatus;
  setattr(file: string | number, attributes: Partial<FileAttributes>): void;
}

export interface FileFailure {
  readonly code:
    | ('ENOENT' | 'EIO' | 'EBADF' | 'EEXIST' | 'ENOTDIR' | 'EISDIR')
    | ('EINVAL' | 'EMFILE' | 'ENOSPC' | 'EROFS' | 'ENOTEMPTY' | 'EBUSY' | 'ENAMETOOLONG');
}
