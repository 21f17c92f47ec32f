import type { RespVersion } from '../protocol/reply';

/** Whether a byte string is the server's password. */
export type PasswordCheck = (given: string) => boolean;

export interface Transaction {
  readonly commands: (readonly string[])[];
  /** Approximate memory of the commands. */
  bytes: number;
  /** Whether a command was rejected instead of queued, which aborts the EXEC. */
  hasFailed: boolean;
}

/** The watched key and its state at the time, or `failed` after a WATCH that got an error. */
export type Watch = { readonly key: string; readonly token: string } | 'failed';

/** The per-connection state that commands read and change. */
export class ClientSession {
  protocol: RespVersion = 2;
  name = '';
  libraryName = '';
  libraryVersion = '';
  /** Set from MULTI until EXEC or DISCARD. */
  transaction: Transaction | undefined;
  watch: Watch | undefined;
  /**
   * Whether the client failed to SELECT another database. Key commands are then rejected, because
   * some clients ignore the error and would use database 0 by mistake.
   */
  hasFailedSelect = false;
  /** Set by QUIT; no further requests are served. */
  hasQuit = false;
  isAuthenticated: boolean;

  /**
   * @param address the client's host:port
   * @param localAddress the server's host:port
   * @param checkPassword undefined if authentication is disabled
   */
  constructor(
    readonly id: number,
    readonly address: string,
    readonly localAddress: string,
    readonly connectedAtMs: number,
    readonly checkPassword: PasswordCheck | undefined,
  ) {
    this.isAuthenticated = checkPassword === undefined;
  }

  /** The memory used by the client's names and queued commands. */
  get heldBytes(): number {
    const names = this.name.length + this.libraryName.length + this.libraryVersion.length;
    return names + (this.transaction?.bytes ?? 0);
  }

  endTransaction(): void {
    this.transaction = undefined;
    this.watch = undefined;
  }

  /** Implements the RESET command. */
  reset(): void {
    this.protocol = 2;
    this.name = '';
    this.endTransaction();
    this.hasFailedSelect = false;
    this.isAuthenticated = this.checkPassword === undefined;
  }
}
