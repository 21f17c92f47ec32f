import type { Info } from './info';
import type { RingControl } from './ring-control';
import type { LibraryHandler } from './command-store';
import type { ScriptCache } from './script-cache';

/** The server state that commands can access. */
export interface ServerContext {
  readonly info: () => Info;
  /** The parameters that CONFIG GET reports. */
  readonly settings: () => Readonly<Record<string, string>>;
  /** Undefined if scripting is disabled. */
  readonly scripts: ScriptCache | undefined;
  readonly multiKeyTransactions: boolean;
  /** Undefined if the server does not support the RING command. */
  readonly ring: RingControl | undefined;
  /** Undefined if the server does not support the RINGSIM command. */
  readonly library: LibraryHandler | undefined;
}

/**
 * The Redis version to advertise. Clients use it to decide which commands and replies to expect.
 */
export const REDIS_VERSION = '7.2.0';
