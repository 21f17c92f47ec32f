/** Describes commands and the client library's requests as operations of a `ConnectionQueue`. */

import { KEY_BYTES_MAX } from '../../../hash-table/data/record';
import {
  type Admitted,
  type ClientStep,
  CONGESTION_MARK,
  type NodeReplyMessage,
  stepResult,
} from '../../../hash-table/messages/client-messages';
import { PAGE_KEYS_MAX } from '../../../hash-table/requests/cluster-scan';
import {
  type Cancel,
  type Command,
  type Done,
  failure,
  isDeferred,
  type Result,
} from '../../../hash-table/requests/command';
import { type ChangesPage, PAGE_BYTES_MAX } from '../../../hash-table/requests/local-changes';
import type { ClientOperation, Rejection } from './connection-queue';

export function commandOperation(
  command: Command,
  submit: (command: Command, done: Done) => Cancel | undefined,
): ClientOperation<Result> {
  const { key, change } = command;
  return {
    key,
    bytes: change.operand.length + change.expected.length,
    run: (ended, { waitedTicks, storedBytesMax }) =>
      submit({ ...command, waitedTicks, storedBytesMax }, ended),
    deferredFor: (result) => (isDeferred(result) ? result.storedBytes : undefined),
    bytesSeen: ({ previous, siblings, storedBytes = previous.length }) =>
      siblings?.values.reduce((sum, { value }) => sum + value.length, 0) ?? storedBytes,
    rejected: (reason) => failure('fail', reason),
  };
}

/** The library keeps its own deadlines, and does not rely on the order of its requests. */
export function stepOperation(
  step: ClientStep,
  execute: (
    step: Admitted<ClientStep>,
    done: (reply: NodeReplyMessage) => void,
  ) => Cancel | undefined,
): ClientOperation<NodeReplyMessage> {
  const { kind, request } = step;
  const commit = kind === 'clientCommit' ? step : undefined;
  const { operand = '', expected = '' } = commit?.change ?? {};
  const written = (commit?.value.length ?? 0) + operand.length + expected.length;
  return {
    bytes: kind === 'clientScan' ? pageBytes(step.count) : written,
    hasOwnDeadline: true,
    isContinuation: commit !== undefined,
    canWaitAtClient: commit === undefined,
    run: (ended, { storedBytes, storedBytesMax }) =>
      execute({ ...step, storedBytesMax }, (reply) => {
        const isCommitted = commit && reply.kind === 'clientReply' && reply.outcome === 'ok';
        ended(isCommitted === true ? { ...reply, number: storedBytes } : reply);
      }),
    deferredFor: deferredStepBytes,
    rejected: (_, isCongested) => {
      // With this reason, the library tries another node.
      const result = stepResult('failed', 'no quorum', {
        version: commit?.version,
        value: isCongested ? CONGESTION_MARK : '',
      });
      return { kind: 'clientReply', request, step: kind, epoch: 0, ...result };
    },
  };
}

/** One page of `localChanges`. Its size is not known in advance, so it counts as a full one. */
export function changesOperation(
  read: (done: (page: ChangesPage | undefined) => void) => Cancel | undefined,
): ClientOperation<ChangesPage | Rejection | undefined> {
  return { bytes: PAGE_BYTES_MAX, run: read, rejected: (reason) => reason };
}

/** If a step was deferred (see `isDeferred`), returns the size of its key's value. */
export function deferredStepBytes(reply: NodeReplyMessage): number | undefined {
  const hasFailed = reply.kind === 'clientReply' && reply.outcome === 'failed';
  return hasFailed && reply.number > 0 ? reply.number : undefined;
}

/** The size of a page of a scan, if all its keys have the maximum length. */
export function pageBytes(count: number): number {
  return Math.min(count, PAGE_KEYS_MAX) * KEY_BYTES_MAX;
}
