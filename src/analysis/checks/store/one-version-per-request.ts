/**
 * Idempotency check: a client request takes effect once, however often it is retried. Replicas must
 * store it, and successful responses must report it, under one version. If no other write competed
 * with a put, its responses must also report the same previous value. Only client requests are
 * checked, because operations that the scenario submits directly to a node are never retried.
 */

import { compareVersions, NO_VERSION } from '../../../hash-table/data/record';
import type { StoreCompletedEvent } from '../../../hash-table/messages/store-events';
import type { ReplicaRequest } from '../../../hash-table/messages/store-messages';
import type { EventSink, EventView, ViewFor } from '../../../host/base/events';
import type { Version } from '../../../host/stored-record';
import { Violations } from '../violations';
import { UncontendedWrites } from '../../trackers/uncontended-writes';
import { FIRST_ROUTER_ID } from '../../../hash-table/messages/request-numbers';
import { requestKey, type RequestKey } from '../../../history/request-key';
import type { RawVerdict, Problem } from '../../../history/verdict';
import type { OperationStart, OperationEnd } from '../../../history/operation-span';
import { versionKey } from '../../../history/version-key';
import { quoteValue } from '../../../common/quote-value';

const CHECK = 'oneVersionPerRequest';
/** Maximum number of completed writes to remember. Beyond this limit, the oldest is forgotten. */
const ANSWERED_MAX = 10_000;

const KINDS = [
  'asked',
  'invoked',
  'served',
  'copied',
  'recalled',
  'completed',
  'answered',
] as const;

type Request = Pick<OperationStart, 'client' | 'request' | 'operation'>;

/** An event that shows the version of a request. */
interface Effect extends Pick<StoreCompletedEvent, 'version' | 'replaced'> {
  readonly event: number;
}

export class OneVersionPerRequest implements EventSink {
  readonly kinds: readonly ((typeof KINDS)[number] | 'sent')[];
  /** The first effect of each kind, for each tracked write request. */
  private readonly writes = new Map<RequestKey, { served?: Effect; completed?: Effect }>();
  /** The last reported version, by node and key. */
  private readonly held = new Map<string, Version>();
  private readonly conflicts = new Map<RequestKey, [Problem, ...events: number[]]>();
  /**
   * Writes whose client has already received a response. They stay tracked because the coordinator
   * of another attempt may still respond.
   */
  private readonly answered = new Set<RequestKey>();
  private readonly uncontended = new UncontendedWrites();
  /** The attempts that were sent to a substitute, by key and version. */
  private readonly hinted = new Map<string, Request>();
  private examined = 0;
  private forgotten = 0;

  /** @param hasSubstitutes whether an attempt can reach the replicas through hints alone */
  constructor(hasSubstitutes = false) {
    this.kinds = hasSubstitutes ? [...KINDS, 'sent'] : KINDS;
  }

  on(event: ViewFor<OneVersionPerRequest>): void {
    const { kind, id, data } = event;
    if (kind === 'sent') {
      if (data?.kind === 'replicaRequest') this.onRequest(data as ReplicaRequest);
    } else if (kind === 'copied' || kind === 'recalled') {
      const { key, version } = data;
      this.held.set(`${event.node} ${key}`, version);
      const request = this.hinted.size > 0 ? this.hinted.get(nameOf(data)) : undefined;
      if (request !== undefined) this.onEffect('served', request, { version, event: id });
    } else if (data.operation !== 'read') this.onWrite(event);
  }

  verdict(): RawVerdict {
    const violations = new Violations();
    violations.examined = this.examined;
    violations.excuse('of requests that ended too long ago', this.forgotten);
    for (const conflict of this.conflicts.values()) violations.add(...conflict);
    return violations.verdict(
      CHECK,
      'no request was applied twice or got conflicting responses',
      'writes to check: no client write was applied',
    );
  }

  private onRequest(message: ReplicaRequest): void {
    const { client, request, operation, options } = message;
    if (operation !== 'read' && (options?.home ?? 0) !== 0)
      this.hinted.set(nameOf(message), { client, request, operation });
  }

  private onWrite(
    event: EventView<'asked' | 'invoked' | 'served' | 'completed' | 'answered'>,
  ): void {
    const { kind, id, node, data } = event;
    const name = requestKey(data);
    // A node makes its own requests for Redis commands, and retries them through other nodes.
    if (kind === 'invoked' && data.client >= FIRST_ROUTER_ID && !this.writes.has(name)) {
      this.writes.set(name, {});
      this.forgetLater(name);
    }
    if (kind === 'invoked') this.uncontended.onInvoked(data);
    else if (kind === 'asked') this.onAsked(name, data);
    else if (kind === 'answered') this.onAnswered(name, data);
    else if (data.outcome !== 'ok') return;
    else if (kind === 'completed')
      this.onEffect(kind, data, { version: data.version, replaced: data.replaced, event: id });
    else {
      // A replica that keeps its version reports that of another write.
      const { key, version } = data;
      const before = this.held.get(`${node} ${key}`) ?? NO_VERSION;
      this.held.set(`${node} ${key}`, version);
      // A replica that is handing the key off reports no version.
      if ([before, NO_VERSION].every((other) => compareVersions(version, other) !== 0))
        this.onEffect(kind, data, { version, event: id });
    }
  }

  private onEffect(kind: 'served' | 'completed', request: Request, effect: Effect): void {
    const name = requestKey(request);
    const write = this.writes.get(name);
    if (write === undefined) {
      if (request.client > 0) this.forgotten++;
      return;
    }
    const first = write[kind] ?? write.served ?? write.completed;
    write[kind] ??= effect;
    if (first === undefined) this.examined++;
    // A response is better evidence than a replica's event, because it can be explained in full.
    else if (kind === 'completed' || !this.conflicts.has(name)) {
      const conflict = findConflict(request, first, effect, this.uncontended.has(name));
      if (conflict !== undefined) this.conflicts.set(name, [conflict, effect.event, first.event]);
    }
  }

  private onAsked(name: RequestKey, payload: OperationStart): void {
    this.writes.set(name, {});
    this.uncontended.onAsked(name, payload);
  }

  private onAnswered(name: RequestKey, payload: OperationEnd): void {
    this.uncontended.onAnswered(name, payload);
    this.forgetLater(name);
  }

  private forgetLater(name: RequestKey): void {
    this.answered.add(name);
    if (this.answered.size <= ANSWERED_MAX) return;
    const [oldest] = this.answered;
    this.answered.delete(oldest!);
    this.writes.delete(oldest!);
    this.uncontended.forget(oldest!);
  }
}

function nameOf({ key, version }: { readonly key: string; readonly version: Version }): string {
  return `${versionKey(version)},${key}`;
}

/** Describes how two effects of the same request conflict, or returns undefined if they agree. */
function findConflict(
  { client, request, operation }: Request,
  a: Effect,
  b: Effect,
  isUncontended: boolean,
): Problem | undefined {
  const what = `request ${request} of client ${client} (${operation})`;
  if (compareVersions(a.version, b.version) !== 0)
    return { code: 'appliedTwice', description: `${what} was applied as two separate writes` };
  if (!isUncontended || a.replaced === undefined || b.replaced === undefined) return undefined;
  const [before] = a.replaced;
  const [after] = b.replaced;
  if (before === after) return undefined;
  const list = (value: string | undefined) => `[${value === undefined ? '' : quoteValue(value)}]`;
  const description = `${what} reported replacing ${list(before)}, then ${list(after)}`;
  return { code: 'differentResults', description };
}
