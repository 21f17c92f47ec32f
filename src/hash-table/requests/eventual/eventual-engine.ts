/**
 * Dynamo's quorums with last-write-wins or vector clocks. It is used when the settings rule out
 * consensus, until every node has enabled it, and for writes with a timestamp from outside the cluster.
 */

import type { Address } from '../../../host/base/address';
import { isTooFarAhead } from '../../clock/hybrid-clock';
import { NO_EXPIRY } from '../../data/record';
import type { Version } from '../../../host/stored-record';
import {
  asRetry,
  blindWriteOptions,
  operationOptions,
  withContext,
} from '../../messages/operation-options';
import type {
  Operation,
  OperationName,
  OperationOptions,
  OperationResponse,
  Reason,
} from '../../messages/store-messages';
import { hasShortDefaultGrace, LONG_GRACE_TICKS } from '../../replica/default-grace';
import { isPastGrace, retentionOf } from '../../replica/expiry';
import {
  type Command,
  type Done,
  expiryTimeOf,
  failure,
  isExternal,
  NOT_FOUND,
  readCommand,
  success,
  withUncertainty,
} from '../command';
import type { Engine } from '../dispatcher';
import type { Forwarder, Route } from '../forwarder';
import { resultOfAnswer } from '../operations';
import { type RequestContext, stampFor } from '../request-context';
import { Coordinator } from './coordinator';
import { PlannedWrites } from './planned-writes';

export class EventualEngine implements Engine {
  readonly coordinator: Coordinator;
  readonly planned: PlannedWrites;
  private readonly route: Route<Operation>;

  constructor(
    private readonly context: RequestContext,
    private readonly forwarder: Forwarder,
  ) {
    const { host, options } = context;
    this.coordinator = new Coordinator(context, context.replica.retryMemory, host.send.bind(host));
    this.planned = new PlannedWrites(context);
    this.route = {
      // The same request is sent again, and replicas apply it at most once.
      transientReasons: ['wrong epoch', 'contended'],
      readsLocally: true,
      hasFixedStamp: (command) => (command.stamp ?? command.options) !== undefined,
      messageOf: this.operationOf.bind(this),
      asRetry: (operation) => (options.clock === 'vector' ? asRetry(operation) : operation),
      idOf: (operation) => operation,
      coordinate: (operation) => {
        this.coordinate(operation, host.self);
      },
    };
  }

  execute(command: Command, endsAt: number, done: Done): void {
    const { operation, key, change, stamp, id } = command;
    const forward = (sent: Command, then: Done) => {
      this.forwarder.forward(sent, this.route, endsAt, then);
    };
    const problem = this.problemOf(command);
    const isPlanned = id !== undefined || (operation === 'put' && change.returns === 'previous');
    if (problem !== undefined)
      this.context.after(0, done.bind(undefined, failure('fail', problem)));
    // A delete also reads first. While a replica is down, deleting a missing key has an unknown
    // outcome, whereas a read gives a definite answer.
    else if (stamp !== undefined || (!isPlanned && operation !== 'delete')) forward(command, done);
    else
      forward(readCommand(key), (found) => {
        if (found.outcome !== 'ok') done(failure('fail', found.reason));
        else if (!isPlanned && !found.existed)
          done(success(NOT_FOUND, found.version, 0, found.siblings));
        else if (!isPlanned) forward(command, done);
        else if (this.context.clock.wall.isTrusted())
          this.planned.execute(command, found, forward, done);
        else done(failure('fail', 'clock skew'));
      });
  }

  coordinate(operation: Operation, requester?: Address): void {
    this.coordinator.onOperation(operation, requester);
  }

  onAnswer(from: Address, answer: OperationResponse): void {
    // A retried write that finds the key missing or present may have caused that itself.
    this.forwarder.onResponse(from, answer, ({ operation }, isRetry) =>
      resultOfAnswer(operation, withUncertainty(answer, isRetry && operation !== 'read')),
    );
  }

  private problemOf(command: Command): Reason | undefined {
    const { host, options, clock } = this.context;
    if (command.context !== undefined && options.clock !== 'vector') return 'no vector clocks';
    if (!isExternal(command)) return undefined;
    if (!clock.wall.isTrusted()) return 'clock skew';
    const now = host.wallNow();
    // A future timestamp would advance the hybrid clocks of the replicas.
    if (command.stamp!.timestamp > now) return 'clock ahead';
    // An old write could resurrect a key whose tombstone was purged. Half of the grace period is
    // left as a margin for clock skew and message delay. With the short default, the replicas decide,
    // because only they know which keys they may have purged.
    const graceTicks = Math.max(
      retentionOf(options),
      hasShortDefaultGrace(options) ? LONG_GRACE_TICKS : 0,
    );
    return isPastGrace(command.stamp!, { graceTicks: graceTicks / 2 }, now) ? 'stale' : undefined;
  }

  /** @param above the version that made the previous attempt stale, which also needs a new ID */
  private operationOf(command: Command, above: Version | undefined): Operation {
    const { key, change, context } = command;
    const { client, request } =
      (above === undefined ? command.request : undefined) ?? this.context.nextRequestId();
    const operation = command.operation as OperationName;
    const options = withContext(
      command.options ?? this.writeOptionsOf(command, above ?? context?.version),
      context,
    );
    return { kind: 'operation', client, request, operation, key, value: change.operand, options };
  }

  private writeOptionsOf(
    { operation, key, change, stamp }: Command,
    above: Version | undefined,
  ): OperationOptions | undefined {
    if (operation === 'read') return undefined;
    const now = this.context.clock.wall.now();
    const expiresAt = expiryTimeOf(change, now);
    if (stamp !== undefined) return blindWriteOptions(stamp, expiresAt);
    const version = stampFor(this.context, key, above);
    if (expiresAt === NO_EXPIRY) return operationOptions({ version });
    const options = operationOptions({
      version,
      ttlTicks: Math.max(1, expiresAt - version.timestamp),
    })!;
    // Send an absolute expiry time only if the timestamp is too far in the future to compute the
    // expiry from a TTL.
    const isAhead = isTooFarAhead(version, this.context.options, now);
    return isAhead ? { ...options, seenLogical: 0, expiresAt: Math.max(1, expiresAt) } : options;
  }
}
