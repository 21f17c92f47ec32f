import type { RespVersion } from '../protocol/reply';

/** Whether a byte string is the server's password. */
export type PasswordCheck = (given: string) => boolean;

/** The per-connection state that commands read and change. */
export class ClientSession {
  protocol: RespVersion = 2;
  name = '';
  libraryName = '';
  libraryVersion = '';
  /**
   * Whether the client has sent MULTI, which is unsupported, and has not yet sent EXEC or DISCARD.
   */
  isWithinTransaction = false;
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

  /** The memory used by the client's name, library name and library version. */
  get heldBytes(): number {
    return this.name.length + this.libraryName.length + this.libraryVersion.length;
  }

  /** Implements the RESET command. */
  reset(): void {
    this.protocol = 2;
    this.name = '';
    this.isWithinTransaction = false;
    this.hasFailedSelect = false;
    this.isAuthenticated = this.checkPassword === undefined;
  }
}
