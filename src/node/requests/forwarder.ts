/**
 * Stamps a client's command and sends it to the key's coordinator: its first reachable replica.
 * With one coordinator, commands for a key are batched instead of competing. Safety does not depend
 * on that, so after a timeout the command is sent to the next replica with the same stamp.
 */

import type { Address } from '../base/address';
import { laterVersion, isAlive, NO_VERSION, type Version } from '../data/record';
import { RequestMap } from '../messages/request-map';
import { applyChange, type Entry } from '../data/apply-change';
import { requestIdOf } from './attempts';
import { type Change, changeOf } from '../data/change';
import type { AtomicContext } from './linearizable/context';
import { type FastPath, needsRound } from './linearizable/fast-path';
import { type ChangeResponse, failure, type KeyCommand, type KeyResponse } from './linearizable/messages';

export interface CommandRequest extends Pick<KeyCommand, 'type' | 'key' | 'change'> {
  /** Set only if the client keeps a stamp for its own retries. */
  readonly stamp?: Version | undefined;
  readonly id?: string | undefined;
  readonly isRetry?: boolean | undefined;
}

type Done = (response: ChangeResponse) => void;

interface Pending {
  readonly request: CommandRequest;
  readonly done: Done;
  /** The deadline on the monotonic clock. */
  readonly endsAt: number;
  command: KeyCommand;
  coordinator: Address;
  sentAt: number;
  /** The number of refusals that were followed by another attempt. */
  refusals: number;
}

const READ = changeOf({ returns: 'previous' });
/** The number of sweeps for which a coordinator may be silent. */
const FAILOVER_SWEEPS = 4;
const REFUSALS_MAX = 8;

export class CommandRouter {
  private readonly byStamp = new RequestMap<Pending>();
  private readonly pending = new Set<Pending>();

  /** @param coordinate executes a command on this node */
  constructor(
    private readonly context: AtomicContext,
    private readonly fastPath: FastPath,
    private readonly coordinate: (command: KeyCommand) => void,
  ) {}

  get isIdle(): boolean {
    return this.pending.size === 0;
  }

  /** Reads a key. The result's `previous` is the value. */
  read(key: string, done: Done): void {
    this.fastPath.read(key, (response) => {
      if (needsRound(response.reason)) this.begin({ type: 'read', key, change: READ }, done);
      else done(response);
    });
  }

  /** Executes a write. Calls `done` exactly once, and never synchronously. */
  write(request: CommandRequest, done: Done): void {
    const { type, key, change, stamp, id } = request;
    const { clock, replica } = this.context;
    const now = clock.wall.now();
    // A change that does nothing is only a read, which saves the disk writes of a round. That does
    // not hold if the client retries, because another attempt may take effect.
    const isSingleAttempt = type === 'change' && stamp === undefined && id === undefined;
    // By a wrong clock, a value with a new TTL may seem to have expired already.
    const setsTtl = change.expiry === 'at' || change.expiry === 'after';
    const isCandidate = isSingleAttempt && (!setsTtl || clock.wall.isTrusted());
    const local = isCandidate ? replica.get(key) : undefined;
    if (!isCandidate || !isNoOp(change, isAlive(local, now) ? local : undefined, now)) {
      this.begin(request, done);
      return;
    }
    this.fastPath.read(key, (found) => {
      const { result, expiresAt } = found;
      const entry = result?.existed
        ? { value: result.previous, expiresAt: expiresAt || undefined }
        : undefined;
      const readAt = clock.wall.now();
      if (result === undefined && !needsRound(found.reason)) done({ ...found, outcome: 'fail' });
      else if (result === undefined || !isNoOp(change, entry, readAt)) this.begin(request, done);
      else done({ ...found, result: applyChange(change, entry, readAt).result });
    });
  }

  onResponse(from: Address, response: KeyResponse): void {
    const pending = this.byStamp.get(requestIdOf(response.stamp));
    const { outcome, reason, version } = response;
    if (pending === undefined || (outcome !== 'ok' && from !== pending.coordinator)) return;
    this.context.clock.observe(version);
    const { request, command } = pending;
    const canRestamp = outcome === 'fail' && !command.isRetry && request.stamp === undefined;
    const mayRetry = outcome !== 'ok' && pending.refusals++ < REFUSALS_MAX;
    if (mayRetry && reason === 'stale' && canRestamp) {
      this.byStamp.delete(requestIdOf(command.stamp));
      pending.command = this.commandOf(request, version);
      this.send(pending);
    } else if (mayRetry && (reason === 'clock skew' || reason === 'clock ahead'))
      this.failOver(pending);
    else this.end(pending, response);
  }

  onDisconnected(peer: Address): void {
    for (const pending of [...this.pending])
      if (pending.coordinator === peer) this.failOver(pending);
  }

  sweep(): void {
    const now = this.context.host.monotonicNow();
    for (const pending of [...this.pending]) {
      // The coordinator has the same deadline. Wait one more sweep for its response, which may show
      // that the command had no effect.
      if (now >= pending.endsAt + this.context.sweepTicks)
        this.end(pending, failure('unknown', 'no quorum', NO_VERSION));
      else if (this.needsFailover(pending, now)) this.failOver(pending);
    }
  }

  private needsFailover({ coordinator, command, sentAt, endsAt }: Pending, now: number): boolean {
    const { host, sweepTicks } = this.context;
    if (now >= endsAt || now - sentAt < FAILOVER_SWEEPS * sweepTicks) return false;
    // Sending a command to this node again cannot help, and would make a failure uncertain.
    return coordinator !== host.self || this.coordinatorsOf(command.key).length > 1;
  }

  private begin(request: CommandRequest, done: Done): void {
    const { context } = this;
    const { type, key, stamp } = request;
    if (type !== 'read' && stamp === undefined && !context.clock.wall.isTrusted()) {
      context.after(0, done.bind(undefined, failure('fail', 'clock skew', NO_VERSION)));
      return;
    }
    const pending: Pending = {
      request,
      done,
      endsAt: context.host.monotonicNow() + context.options.operationTimeoutTicks,
      command: this.commandOf(request, NO_VERSION),
      coordinator: this.coordinatorsOf(key)[0]!,
      sentAt: 0,
      refusals: 0,
    };
    this.pending.add(pending);
    context.scheduleSweep();
    this.send(pending);
  }

  private commandOf(request: CommandRequest, above: Version): KeyCommand {
    const { type, key, change, id = '', isRetry = false } = request;
    const { clock, replica } = this.context;
    const stamp =
      request.stamp ?? clock.stamp(laterVersion(above, replica.get(key)?.version ?? NO_VERSION));
    return { kind: 'keyCommand', stamp, key, type, change, id, isRetry };
  }

  private coordinatorsOf(key: string): Address[] {
    const { context } = this;
    const { self } = context.host;
    const replicas = context.ring().preferenceList(key, context.options.replicas);
    const nodes = replicas.map(({ address }) => address);
    if (!nodes.includes(self)) nodes.push(self);
    return nodes.filter((node) => node === self || context.isReachable(node));
  }

  private failOver(pending: Pending): void {
    const nodes = this.coordinatorsOf(pending.command.key);
    pending.coordinator = nodes[(nodes.indexOf(pending.coordinator) + 1) % nodes.length]!;
    pending.command = { ...pending.command, isRetry: true };
    this.send(pending);
  }

  private send(pending: Pending): void {
    const { host } = this.context;
    const { coordinator, command } = pending;
    pending.sentAt = host.monotonicNow();
    this.byStamp.set(requestIdOf(command.stamp), pending);
    if (coordinator === host.self) this.coordinate(command);
    else host.send(coordinator, command);
  }

  private end(pending: Pending, response: ChangeResponse): void {
    const { command, done } = pending;
    this.pending.delete(pending);
    this.byStamp.delete(requestIdOf(command.stamp));
    // An earlier attempt may have taken effect.
    const isUncertain = response.outcome === 'fail' && command.isRetry;
    done(isUncertain ? { ...response, outcome: 'unknown' } : response);
  }
}

/** Whether a change leaves a key as it is, and needs no ballot for a fencing token. */
function isNoOp(change: Change, entry: Entry | undefined, now: number): boolean {
  const { entry: after, result } = applyChange(change, entry, now);
  if (result.status !== 'applied') return true;
  return change.returns !== 'token' && entry === undefined && after === undefined;
}
