/** Checks the locks of a run as their holders see them: mutual exclusion and fencing tokens. */

import { requestKey, type RequestKey } from '../../../history/request-key';
import type { RawVerdict } from '../../../history/verdict';
import type { EventSink, ViewFor } from '../../../host/base/events';
import type { Scenario } from '../../../scenario/model/scenario';
import { ClockBounds } from '../../trackers/clock-bounds';
import { Violations } from '../violations';
import { formatTime } from '../../../common/time-format';

/** A request that acquired or extended the lock. Workloads have only one lock. */
interface Grant {
  readonly client: number;
  readonly owner: string;
  readonly ttlTicks: number;
  readonly askedAt: number;
  readonly answeredAt: number;
  readonly event: number;
}

interface Token {
  readonly token: bigint;
  readonly client: number;
  readonly event: number;
}

const NOTHING = 'locks to check: no client acquired one';

export class LockChecks implements EventSink {
  readonly kinds = ['asked', 'answered', 'changed'] as const;
  private readonly clocks: ClockBounds;
  /** When each request began, and the highest token that any client had received by then. */
  private readonly inFlight = new Map<RequestKey, { at: number; highest: Token | undefined }>();
  private readonly grants: Grant[] = [];
  /** The tick at which each owner first asked to release the lock. */
  private readonly releases = new Map<string, number>();
  private readonly tokens = new Map<bigint, Token>();
  private highest: Token | undefined;
  private readonly tokenViolations = new Violations();

  constructor(private readonly scenario: Scenario) {
    this.clocks = new ClockBounds(scenario);
  }

  on(event: ViewFor<LockChecks>): void {
    const { kind, time, id, data } = event;
    if (kind === 'changed') {
      this.clocks.on(event);
      return;
    }
    const { client, command } = data;
    if (command?.name === 'unlock' && !this.releases.has(command.change.expected))
      this.releases.set(command.change.expected, time);
    if (command?.name !== 'lock' && command?.name !== 'extendLock') return;
    const name = requestKey(data);
    if (kind === 'asked') {
      this.inFlight.set(name, { at: time, highest: this.highest });
      return;
    }
    const { at: askedAt, highest } = this.inFlight.get(name)!;
    this.inFlight.delete(name);
    if (data.result?.status !== 'applied') return;
    const { operand, expected, time: ttlTicks } = command.change;
    const owner = command.name === 'lock' ? operand : expected;
    this.grants.push({ client, owner, ttlTicks, askedAt, answeredAt: time, event: id });
    if (command.name === 'lock')
      this.onToken({ token: BigInt(data.result.number), client, event: id }, highest, time);
  }

  exclusionVerdict(): RawVerdict {
    const violations = new Violations();
    violations.hasChecked = this.grants.length > 0;
    /** Of the grants so far, the one that is valid for longest. */
    let held: { readonly grant: Grant; readonly until: number } | undefined;
    for (const grant of this.grants) {
      const { client, owner, answeredAt, event } = grant;
      const until = this.validUntil(grant);
      if (until <= answeredAt) continue;
      if (held !== undefined && held.grant.owner !== owner && answeredAt < held.until) {
        const other = `client ${held.grant.client} held it from ${formatTime(held.grant.answeredAt, this.scenario.tickMicros)} to ${formatTime(held.until, this.scenario.tickMicros)}`;
        const description = `client ${client} got the lock at ${formatTime(answeredAt, this.scenario.tickMicros)}, but ${other}`;
        violations.add({ code: 'twoHolders', description }, event, held.grant.event);
      }
      if (until > (held?.until ?? 0)) held = { grant, until };
    }
    return violations.verdict('locksAreExclusive', 'no two clients held the lock at once', NOTHING);
  }

  tokenVerdict(): RawVerdict {
    const passed = "every holder's fencing token exceeded those of all earlier holders";
    return this.tokenViolations.verdict('tokensNeverFall', passed, NOTHING);
  }

  /** @param earlier the highest token that any client had received before the request began */
  private onToken(own: Token, earlier: Token | undefined, time: number): void {
    const { token, client, event } = own;
    const other = earlier !== undefined && earlier.token > token ? earlier : this.tokens.get(token);
    this.tokenViolations.hasChecked = true;
    if (other !== undefined) {
      const description = `client ${client} got the fencing token ${token} at ${formatTime(time, this.scenario.tickMicros)}, after client ${other.client} had got ${other.token}`;
      this.tokenViolations.add({ code: 'staleToken', description }, event, other.event);
    }
    this.tokens.set(token, own);
    if (token > (this.highest?.token ?? 0n)) this.highest = own;
  }

  /** The first tick at which the lock may no longer belong to the owner. */
  private validUntil({ owner, ttlTicks, askedAt, answeredAt }: Grant): number {
    // Another extension by the same owner may restart the TTL on a slower clock.
    const expiry = this.clocks.lowest(askedAt, answeredAt + ttlTicks) + ttlTicks;
    return Math.min(this.clocks.firstTickAt(expiry, askedAt), this.releases.get(owner) ?? Infinity);
  }
}
