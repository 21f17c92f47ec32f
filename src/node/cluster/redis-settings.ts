/** The Redis features that an operator controls. */
export interface RedisSettings {
  /** Whether clients may run Lua scripts. Default: true. */
  readonly scripting?: boolean | undefined;
  /** Whether MSET and transactions may have several keys, with atomicity per key. Default: false. */
  readonly multiKeyTransactions?: boolean | undefined;
}
