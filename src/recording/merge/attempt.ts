/** One command with which a client tries to read or write a key, and its result. */

import type { RecordedChange } from '../../history/event';
import type { Change } from '../../hash-table/data/change';
import type { StoreAnsweredEvent } from '../../hash-table/messages/store-events';
import type { OperationName, RequestId } from '../../hash-table/messages/store-messages';
import type { Version } from '../../host/stored-record';

export interface Attempt {
  readonly operation: OperationName;
  readonly key: string;
  readonly value: string;
  /** Undefined if the value never expires. */
  readonly ttlTicks?: number | undefined;
  /** Equal for all attempts of one operation; undefined if the client cannot retry it. */
  readonly retryKey?: string | undefined;
  /** The ID under which the node executes the attempt, if the client chose it. */
  readonly id?: RequestId;
  /** The version to write, if the client chose it. */
  readonly version?: Version;
  /** Whether the attempt only obtains a version for a later attempt. */
  readonly isPrepare?: boolean;
  /** Set for a write whose reply depends on the key, if the cluster executes it atomically. */
  readonly change?: Change | undefined;
  /** Set if the history treats the attempt as an atomic change, and not as a plain write. */
  readonly effect?: RecordedChange;
}

export type AttemptResult = Pick<StoreAnsweredEvent, 'outcome' | 'reason' | 'value' | 'siblings'>;
