/** What a replica tells and asks the rest of the store. */

import type { Address } from '../../host/base/address';
import type { StoredRecord, Version } from '../../host/stored-record';
import type { ReplicaIdentity, ReplicaRequest } from '../messages/store-messages';

/** Receives notifications of changes to a replica's records. */
export interface ReplicaListener {
  /** A client write was stored. `replicas` are the nodes that the coordinator sent it to. */
  written(key: string, replicas: readonly ReplicaIdentity[]): void;
  /** A record from another replica was stored, or the local record was already at least as new. */
  copyStored(key: string, from: Address): void;
  /** The record of a round of consensus was stored. The ring may have changed meanwhile. */
  accepted(key: string): void;
  /**
   * Called when a write has succeeded or failed. A key cannot be dropped while a write to it is in
   * flight, so the listener may now retry.
   */
  writeEnded(): void;
  /** Recovery from storage has finished. */
  recovered(): void;
  /** The grace period of the key's tombstone has ended. */
  graceEnded(key: string): void;
  /** Whether this replica has promised a round of consensus to reject the key's stored version. */
  isPromised?(key: string): boolean;
  /** Whether a read must not count on the record with this version. */
  isHidden?(version: Version): boolean;
  /** A record is being submitted to storage, in place of one with the version `before`. */
  writing?(key: string, before: Version, version: Version, isAccept: boolean): void;
  /** See `PurgeMark.covers`. */
  isBelowPurgeMark?(version: Version): boolean;
  /** Returns the version of a promise or record that forbids a write, if there is one. */
  conflictOf?(write: ReplicaRequest): Version | undefined;
  /** A key that this node no longer owns is being dropped. */
  dropped?(key: string, record: StoredRecord): void;
  /** Whether tombstone GC can take more keys. Only a replica with a table asks. */
  canCollect?(): boolean;
  /** See `Retention.horizon`. Only a replica with a table asks. */
  purgeHorizon?(): number;
  /** The record that `get` returns for the key has changed; undefined if the key was removed. */
  changed(key: string, record: StoredRecord | undefined): void;
}
