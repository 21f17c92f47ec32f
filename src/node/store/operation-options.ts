/** Builds the per-operation options that a client sends to its coordinator. */

import { NO_VERSION, type HybridTime, type Version } from './record';
import type { OperationOptions } from './messages';

interface OptionsInput {
  readonly quorum?: number | undefined;
  readonly ttlTicks?: number | undefined;
  readonly seen?: HybridTime | undefined;
  readonly version?: Version | undefined;
}

/** Builds an operation's options. Returns undefined if all of them have their default values. */
export function operationOptions(input: OptionsInput): OperationOptions | undefined {
  const { quorum = 0, ttlTicks = 0, seen: { timestamp: seen, logical } = NO_VERSION } = input;
  const { version = NO_VERSION } = input;
  if (quorum === 0 && ttlTicks === 0 && seen === 0 && version === NO_VERSION) return undefined;
  return { quorum, ttlTicks, seen, seenLogical: logical, version };
}
