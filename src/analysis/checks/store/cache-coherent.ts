/** Checks each read against the guarantee of its client's cache policy. */

import type { RawVerdict } from '../../../history/verdict';
import { type Address, clientAddress, clientNumber, nodeName } from '../../../host/base/address';
import { LEASE_TICKS } from '../../../node/client/cache/subscriptions';
import { type EventSink, type EventView, type EventName, hasKind } from '../../../host/base/events';
import { workloadClientsOf } from '../../../scenario/model/machines';
import type { Scenario } from '../../../scenario/model/scenario';
import { cacheOf } from '../../../scenario/sections/client-cache';
import type { ClientsOptions } from '../../../scenario/sections/clients';
import { InvalidationTracker } from '../../trackers/invalidation-tracker';
import { type MeasuredRead, StalenessTracker } from '../../trackers/staleness-tracker';
import { FORGOTTEN_RETRY, isForgottenRetry } from '../../trackers/forgotten-requests';
import { Violations } from '../violations';
import { formatTime } from '../../../common/time-format';
import { quoteValue } from '../../../common/quote-value';

const CHECK = 'cacheCoherent';

type Incoherence = readonly [code: string, problem: string, event: number];
const MILLION = 1_000_000;

export class CacheCoherent implements EventSink {
  readonly kinds: readonly EventName[];
  private readonly clients: ClientsOptions | undefined;
  private readonly staleness: StalenessTracker;
  private readonly invalidations = new InvalidationTracker();
  private readonly violations = new Violations();
  /** The lowest drift of each host so far. A client measures TTLs and leases on its own clock. */
  private readonly drifts = new Map<Address, number>();
  /** Why the read that is about to end should not have been a hit, and the event that shows it. */
  private missedInvalidation: Incoherence | undefined;

  constructor(private readonly scenario: Scenario) {
    this.clients = workloadClientsOf(scenario);
    this.staleness = new StalenessTracker(scenario, (read) => {
      this.onRead(read);
    });
    this.kinds = ['cacheRead', ...this.staleness.kinds, ...this.invalidations.kinds];
  }

  on(event: EventView): void {
    const change = event.kind === 'changed' ? event.data : undefined;
    if (change?.fault === 'clock')
      this.drifts.set(event.node, Math.min(change.driftPpm ?? 0, this.drifts.get(event.node) ?? 0));
    if (event.kind === 'asked' && isForgottenRetry(event.data))
      this.violations.excuse(FORGOTTEN_RETRY);
    if (event.kind === 'cacheRead') this.onCacheRead(event);
    else if (hasKind(event, this.staleness.kinds)) this.staleness.on(event);
    else if (hasKind(event, this.invalidations.kinds)) this.invalidations.on(event);
  }

  verdict(): RawVerdict {
    const passed = "every read kept the guarantee of its client's cache policy";
    return this.violations.verdict(CHECK, passed, 'reads to check');
  }

  private onCacheRead({ node, time, data }: EventView<'cacheRead'>): void {
    const { key, result } = data;
    const client = clientNumber(node);
    if (result === 'miss' || cacheOf(this.clients, client)?.policy !== 'invalidate') return;
    const { from, outdated, isInvalidated } = this.invalidations.entryOf(client, key)!;
    if (outdated === undefined) return;
    if (!isInvalidated && time - outdated.time <= this.onClockOf(client, LEASE_TICKS)) return;
    const since = `${nodeName(from)} ${outdated.cause} at ${formatTime(outdated.time, this.scenario.tickMicros)}`;
    const why = isInvalidated ? 'invalidated the key' : 'the lease had ended';
    const code = isInvalidated ? 'invalidated' : 'leaseEnded';
    this.missedInvalidation = [code, `from the cache, though ${since} and ${why}`, outdated.event];
  }

  private onRead(read: MeasuredRead): void {
    const { event, begunAt, client, key, value, onCorrectClocks } = read;
    const [code, problem, evidence] = this.missedInvalidation ?? this.problemOf(read) ?? [];
    this.missedInvalidation = undefined;
    if (code === undefined && onCorrectClocks && this.problemOf({ ...read, ...onCorrectClocks }))
      this.violations.excuse('after a clock fault');
    else this.violations.examined++;
    if (code === undefined) return;
    const reader = client === 0 ? 'a' : `${nodeName(clientAddress(client))}'s`;
    const result = value === undefined ? 'nothing' : quoteValue(value);
    const what = `${reader} read of ${JSON.stringify(key)} at ${formatTime(begunAt, this.scenario.tickMicros)} returned ${result}`;
    const description = `${what} ${problem}`;
    this.violations.add({ code, key, description }, event, ...(evidence === 0 ? [] : [evidence!]));
  }

  private problemOf(read: MeasuredRead): Incoherence | undefined {
    const { client, begunAt, staleTicks, supersededBy, missedOwnWrite, isExpired } = read;
    const { policy = 'validate', ttlTicks = 0 } = cacheOf(this.clients, client) ?? {};
    if (staleTicks > 0 && supersededBy === 0)
      return ['neverWritten', 'although no write stored it', 0];
    if (policy === 'validate' ? supersededBy > 0 : staleTicks > this.onClockOf(client, ttlTicks)) {
      return [
        'stale',
        `although it was superseded at ${formatTime(begunAt - staleTicks, this.scenario.tickMicros)}`,
        supersededBy,
      ];
    }
    if (missedOwnWrite !== 0)
      return ['missedOwnWrite', "instead of the client's own write", missedOwnWrite];
    return isExpired ? ['expired', 'after its expiry', 0] : undefined;
  }

  private onClockOf(client: number, ticks: number): number {
    return Math.ceil(ticks / (1 + (this.drifts.get(clientAddress(client)) ?? 0) / MILLION));
  }
}
