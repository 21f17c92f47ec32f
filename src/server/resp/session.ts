import type { Password } from './password';
import type { Protocol } from './reply';

/** What a connection has said of itself. */
export class Session {
  protocol: Protocol = 2;
  name = '';
  libraryName = '';
  libraryVersion = '';
  /** From a refused MULTI on, until the client ends its transaction. */
  isWithinTransaction = false;
  /** Blocks key commands: some clients ignore the error and would use database 0 by mistake. */
  hasFailedSelect = false;
  /** No more requests are served. */
  hasQuit = false;
  isAuthenticated: boolean;

  /**
   * @param address whom it is with, and `localAddress` who we are there: host and port
   * @param password undefined where everybody may come in
   */
  constructor(
    readonly id: number,
    readonly address: string,
    readonly localAddress: string,
    readonly begunAtMs: number,
    readonly password: Password | undefined,
  ) {
    this.isAuthenticated = password === undefined;
  }

  /** The size of the fields that the client sets. */
  get heldBytes(): number {
    return this.name.length + this.libraryName.length + this.libraryVersion.length;
  }

  /** As if the client had just come. */
  reset(): void {
    this.protocol = 2;
    this.name = '';
    this.isWithinTransaction = false;
    this.hasFailedSelect = false;
    this.isAuthenticated = this.password === undefined;
  }
}
