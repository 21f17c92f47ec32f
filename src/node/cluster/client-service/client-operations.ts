/** Describes commands and the client library's requests as operations of a `ConnectionQueue`. */

import { isProgram } from '../../data/program';
import { type ClientStep, type NodeReplyMessage, stepResult } from '../../messages/client-messages';
import {
  afterWait,
  type Cancel,
  type Command,
  type Done,
  failure,
  type Result,
} from '../../requests/command';
import type { AdmissionControl } from './admission-control';
import type { ClientOperation } from './connection-queue';

export function commandOperation(
  command: Command,
  admission: AdmissionControl,
  submit: (command: Command, done: Done) => Cancel | undefined,
): ClientOperation<Result> {
  const { key, change } = command;
  return {
    key,
    bytes: bytesOf(command, admission),
    run: (ended, waitedTicks) =>
      submit(afterWait(command, waitedTicks), (result) => {
        if (change.returns === 'previous' || isProgram(change))
          admission.observeRead(bytesRead(result.previous, result.siblings));
        ended(result);
      }),
    rejected: (reason) => failure('fail', reason),
  };
}

/** The library keeps its own deadlines, and does not rely on the order of its requests. */
export function stepOperation(
  step: ClientStep,
  admission: AdmissionControl,
  execute: (step: ClientStep, done: (reply: NodeReplyMessage) => void) => Cancel | undefined,
): ClientOperation<NodeReplyMessage> {
  const { kind, request } = step;
  const commit = kind === 'clientCommit' ? step : undefined;
  const { operand = '', expected = '' } = commit?.change ?? {};
  return {
    bytes: commit && commit.value.length + operand.length + expected.length,
    run: (ended) =>
      execute(step, (reply) => {
        if (kind === 'clientRead' && 'value' in reply)
          admission.observeRead(
            bytesRead(reply.value, 'siblings' in reply ? reply.siblings : undefined),
          );
        ended(reply);
      }),
    rejected: () => {
      // Every release of the library understands this reason, and then tries another node.
      const result = stepResult('failed', 'no quorum', { version: commit?.version });
      return { kind: 'clientReply', request, step: kind, epoch: 0, ...result };
    },
  };
}

/** Returns undefined for the size of a typical value. */
function bytesOf({ operation, change }: Command, admission: AdmissionControl): number | undefined {
  if (operation === 'put') return change.operand.length;
  if (operation !== 'change') return undefined;
  // A change reads and rewrites the whole value, however small its operand is.
  return change.operand.length + change.expected.length + admission.costOf(undefined);
}

/** The total size of the values that a read returned. */
function bytesRead(newest: string, siblings: Result['siblings']): number {
  return siblings?.values.reduce((sum, { value }) => sum + value.length, 0) ?? newest.length;
}
