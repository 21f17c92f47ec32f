/** Groups the recorded commands into client operations, and finds how each one ended. */

import { isInternalClient } from '../../history/internal-client';
import type { ClientReply } from '../../hash-table/messages/client-messages';
import { FIRST_ROUTER_ID } from '../../hash-table/messages/request-numbers';
import { NOT_FOUND, type Result } from '../../hash-table/requests/command';
import type { Message } from '../../host/base/message';
import type { ChangeResult } from '../../hash-table/data/change';
import { isProcedure } from '../../hash-table/data/procedure';
import type { KeyResponse } from '../../hash-table/requests/linearizable/messages';
import type { StoreCompletedEvent } from '../../hash-table/messages/store-events';
import type {
  Operation,
  OperationResponse,
  ReplicaReply,
  RequestId,
} from '../../hash-table/messages/store-messages';
import { compareVersions, isSameVersion, NO_VERSION } from '../../hash-table/data/record';
import type { Version } from '../../host/stored-record';
import type { HostCall, Step } from '../recording';
import { describeResult } from './atomic-changes';
import type { Attempt, AttemptResult } from './attempt';
import type { Boot } from './boots';
import { attemptOf, resultOf } from './client-commands';
import type { ConsensusRounds, Execution, Source } from './consensus-rounds';

/** Request numbers from here on are not used by any client or node. */
export const FIRST_UNUSED_REQUEST = 0x10_0000_0000_0000;

export interface RecordedOperation {
  /** The latest attempt that is not a prepare step, if there is one. */
  attempt: Attempt;
  /** The ID in the events of the coordinator and the replicas. */
  id: RequestId;
  /** The version or stamp that a write was given; `NO_VERSION` if that is not known. */
  version: Version;
  /** The version with which an atomic store acknowledged the write. */
  ballot: Version | undefined;
  /** The write whose result an atomic change found, if that was recorded. */
  source: Source | undefined;
  /** For an operation with retries, the storage IDs in the versions that its attempts chose. */
  readonly stampedBy: number[] | undefined;
  /** The first definite reply, or else the last one. */
  end: (AttemptResult & { readonly boot: Boot; readonly command: number }) | undefined;
}

type Completion = Omit<StoreCompletedEvent, 'siblings'>;
type AnyReply = Partial<Result & Pick<ClientReply, 'changed'>>;

interface BootCommands {
  readonly operations: Map<number, RecordedOperation>;
  /** The commands that have no reply yet. */
  readonly open: Map<number, Attempt>;
  /** The versions of the writes that the node's router has started, by request number. */
  readonly versions: Map<number, Version>;
}

/** Shortens the client ID of a node's router to the node's number. */
export function publicClientId(client: number): number {
  return client > FIRST_ROUTER_ID && !isInternalClient(client) ? client - FIRST_ROUTER_ID : client;
}

/** Whether a write's effect may have been decided in an attempt that was not recorded. */
export function hasUnrecordedStart({ attempt, stampedBy, version, end }: RecordedOperation) {
  if (stampedBy === undefined || attempt.operation === 'read') return false;
  // A retried delete succeeds without writing if its first attempt found no key.
  if (compareVersions(version, NO_VERSION) === 0) return end?.outcome === 'ok';
  return !stampedBy.includes(version.storageId);
}

export class ClientOperations {
  readonly all: RecordedOperation[] = [];
  private readonly boots = new Map<Boot, BootCommands>();
  private readonly retried = new Map<string, RecordedOperation>();

  constructor(private readonly rounds: ConsensusRounds) {}

  get count(): number {
    return this.all.filter(({ attempt }) => attempt.isPrepare !== true).length;
  }

  /** Returns the operation that a command belongs to. A write that was only prepared is none. */
  of(boot: Boot, command: number): RecordedOperation | undefined {
    const operation = this.boots.get(boot)?.operations.get(command);
    return operation?.attempt.isPrepare === true ? undefined : operation;
  }

  onStep(boot: Boot, step: Step): void {
    const { input, calls, wall } = step;
    const commands = this.commandsOf(boot);
    const routerId = FIRST_ROUTER_ID + boot.node;
    let first: Operation | undefined;
    for (const call of calls) {
      const routed = routedBy(call);
      if (routed?.client !== routerId) continue;
      first ??= routed;
      if (routed.operation !== 'read' && routed.options !== undefined)
        commands.versions.set(routed.request, routed.options.version);
    }
    const attempt = input?.kind === 'command' ? attemptOf(input, wall) : undefined;
    if (attempt !== undefined && input?.kind === 'command')
      this.begin(boot, input.id, attempt, first);
    let completed: Completion | undefined;
    for (const { name, args } of calls) {
      if (name === 'reply') this.end(boot, step, args[0] as number, args[1], completed);
      const event = name === 'record' ? (args.at(-1) as Completion) : undefined;
      completed = event?.kind === 'completed' ? event : undefined;
    }
  }

  private begin(boot: Boot, command: number, attempt: Attempt, first: Operation | undefined): void {
    const { retryKey } = attempt;
    const commands = this.commandsOf(boot);
    let operation = retryKey === undefined ? undefined : this.retried.get(retryKey);
    if (operation === undefined) {
      const id = attempt.id ?? {
        client: boot.node,
        request: first?.request ?? FIRST_UNUSED_REQUEST + this.all.length,
      };
      const version = (first && commands.versions.get(first.request)) ?? NO_VERSION;
      const stampedBy = retryKey === undefined ? undefined : [];
      operation = {
        attempt,
        id,
        version,
        ballot: undefined,
        source: undefined,
        stampedBy,
        end: undefined,
      };
      this.all.push(operation);
      if (retryKey !== undefined) this.retried.set(retryKey, operation);
    }
    if (attempt.isPrepare !== true && !hasEnded(operation)) operation.attempt = attempt;
    if (attempt.version !== undefined) operation.version = attempt.version;
    else if (attempt.id === undefined) operation.stampedBy?.push(boot.identity!.storageId);
    commands.operations.set(command, operation);
    commands.open.set(command, attempt);
  }

  /** @param completed the event just before the reply, with which an atomic store ends a request */
  private end(
    boot: Boot,
    { input }: Step,
    command: number,
    reply: unknown,
    completed: Completion | undefined,
  ): void {
    const { operations, open, versions } = this.commandsOf(boot);
    const attempt = open.get(command);
    if (attempt === undefined) return;
    open.delete(command);
    const operation = operations.get(command)!;
    if (attempt.isPrepare === true) {
      const { version = NO_VERSION } = reply as Partial<ClientReply>;
      operation.stampedBy!.push(version.storageId);
      return;
    }
    if (hasEnded(operation)) return;
    // A command may take several requests, such as a read and then a delete. The response to the
    // last one is the input that causes the reply.
    const message = input !== undefined && 'message' in input ? input.message : undefined;
    const response = message?.kind === 'keyResponse' ? (message as KeyResponse) : undefined;
    const answer = message?.kind === 'answer' ? (message as OperationResponse) : completed;
    if (answer?.client === FIRST_ROUTER_ID + boot.node) {
      const { request } = answer;
      operation.id = { client: boot.node, request };
      operation.version = versions.get(request) ?? NO_VERSION;
      versions.delete(request);
    }
    const end =
      (response === undefined || isReadOfProcedure(attempt, response, reply as AnyReply)
        ? this.endWithoutRound(operation, reply as AnyReply, message, completed)
        : this.endAtomically(operation, response)) ?? resultOf(attempt, reply, answer);
    operation.end = { ...end, boot, command };
  }

  /** Returns undefined unless the response has the result of a change. */
  private endAtomically(
    operation: RecordedOperation,
    response: KeyResponse,
  ): AttemptResult | undefined {
    const { attempt } = operation;
    const { stamp, version, result } = response;
    if (attempt.operation === 'read') return undefined;
    const execution = this.rounds.takeExecution(response);
    // Each attempt with a gRPC request ID has its own stamp, and an earlier one may have succeeded.
    const hasOtherStamps = attempt.retryKey !== undefined && attempt.version === undefined;
    operation.version = hasOtherStamps && execution === undefined ? NO_VERSION : stamp;
    if (result === undefined) return undefined;
    operation.ballot = version;
    return endChange(operation, result, execution);
  }

  /**
   * Ends a change that the node answered from its cache of replies, or after only a read because
   * there was nothing to write. Returns undefined for any other operation.
   * @param message the input that caused the reply
   */
  private endWithoutRound(
    operation: RecordedOperation,
    reply: AnyReply,
    message: Message | undefined,
    completed: Completion | undefined,
  ): AttemptResult | undefined {
    if (operation.attempt.retryKey !== undefined)
      return reply.changed && endChange(operation, reply.changed, undefined);
    const isMissing = completed?.operation === 'delete' && completed.reason === 'no such key';
    const isChange = operation.attempt.effect !== undefined && reply.outcome === 'ok';
    const result = isMissing ? NOT_FOUND : isChange ? (reply as Result) : undefined;
    if (result === undefined) return undefined;
    const version = reply.version!;
    const last = message?.kind === 'replicaReply' ? (message as ReplicaReply).found[0] : undefined;
    const before = last && isSameVersion(last.version, version) ? last.value : undefined;
    if (result.existed && before === undefined) return endChange(operation, result, undefined);
    const source = this.rounds.sourceOf(version);
    return endChange(operation, result, { source, before, after: undefined });
  }

  private commandsOf(boot: Boot): BootCommands {
    const commands = this.boots.getOrInsertComputed(boot, () => ({
      operations: new Map(),
      open: new Map(),
      versions: new Map(),
    }));
    return commands;
  }
}

function hasEnded({ end }: RecordedOperation): boolean {
  return end !== undefined && end.outcome !== 'unknown';
}

/** Whether a response only read the key, for a procedure that the receiving node then evaluated. */
function isReadOfProcedure({ change }: Attempt, { result }: KeyResponse, reply: AnyReply): boolean {
  if (change === undefined || !isProcedure(change)) return false;
  return result?.status === 'applied' && (reply.changed ?? reply).status !== 'applied';
}

function endChange(
  operation: RecordedOperation,
  result: ChangeResult,
  execution: Execution | undefined,
): AttemptResult | undefined {
  if (operation.attempt.change === undefined) return undefined;
  const { attempt, end } = describeResult(operation.attempt, result, execution);
  operation.attempt = attempt;
  operation.source = execution?.source;
  return end;
}

/** Returns the request that a host call forwards to a coordinator, or begins to coordinate. */
function routedBy({ name, args }: HostCall): Operation | undefined {
  if (name !== 'record' && name !== 'sendTo') return undefined;
  const value = args.at(-1) as { readonly kind: string };
  return value.kind === 'invoked' || value.kind === 'operation' ? (value as Operation) : undefined;
}
