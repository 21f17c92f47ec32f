/** Checks the locks of a run as their holders see them: mutual exclusion and fencing tokens. */

import { binarySearch } from '../../../common/binary-search';
import { requestKey, type RequestKey } from '../../../history/request-key';
import type { RawVerdict } from '../../../history/verdict';
import type { EventSink, ViewFor } from '../../../host/base/events';
import type { Scenario } from '../../../scenario/model/scenario';
import { ClockBounds } from '../../state/clock-bounds';
import type { Moment } from '../last-fault';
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
  /** For an acquisition, its token and the highest ones before its request and its response. */
  readonly tokens:
    readonly [own: Token, atRequest: Token | undefined, atResponse: Token | undefined] | undefined;
}

interface Token {
  readonly token: bigint;
  readonly client: number;
  readonly event: number;
}

const NOTHING = 'locks to check: no client held one';

export class LockChecks implements EventSink {
  readonly kinds = ['asked', 'answered', 'changed'] as const;
  private readonly clocks: ClockBounds;
  /** When each request began, and the highest token that any client had received by then. */
  private readonly inFlight = new Map<RequestKey, { at: number; highest: Token | undefined }>();
  private readonly grants: Grant[] = [];
  /** When each owner first asked to release the lock. */
  private readonly releases = new Map<string, Moment>();
  private highest: Token | undefined;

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
      this.releases.set(command.change.expected, { time, event: id });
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
    const own =
      command.name === 'lock'
        ? { token: BigInt(data.result.number), client, event: id }
        : undefined;
    const tokens = own && ([own, highest, this.highest] as const);
    this.grants.push({ client, owner, ttlTicks, askedAt, answeredAt: time, event: id, tokens });
    if ((own?.token ?? 0n) > (this.highest?.token ?? 0n)) this.highest = own;
  }

  exclusionVerdict(): RawVerdict {
    const violations = new Violations();
    /** Of the grants so far, the one that is valid for longest. */
    let held: { readonly grant: Grant; readonly until: Moment } | undefined;
    for (const grant of this.grants) {
      const { client, owner, answeredAt, event } = grant;
      const until = this.validUntil(grant);
      if (!isAnsweredBefore(grant, until)) {
        violations.excuse('that may have ended before the response');
        continue;
      }
      violations.examined++;
      if (held !== undefined && held.grant.owner !== owner && isAnsweredBefore(grant, held.until)) {
        const other = `client ${held.grant.client} held it from ${formatTime(held.grant.answeredAt, this.scenario.tickMicros)} to ${formatTime(held.until.time, this.scenario.tickMicros)}`;
        const description = `client ${client} got the lock at ${formatTime(answeredAt, this.scenario.tickMicros)}, but ${other}`;
        violations.add({ code: 'twoHolders', description }, event, held.grant.event);
      }
      if (held === undefined || isBefore(held.until, until)) held = { grant, until };
    }
    return violations.verdict('locksAreExclusive', 'no two clients held the lock at once', NOTHING);
  }

  tokenVerdict(): RawVerdict {
    const violations = new Violations();
    const seen = new Map<bigint, Token>();
    for (const grant of this.grants) {
      if (grant.tokens === undefined) continue;
      const [own, atRequest, atResponse] = grant.tokens;
      const { token, client, event } = own;
      // A response that arrives after the lock may have ended can trail those of later holders.
      const earlier = isAnsweredBefore(grant, this.validUntil(grant)) ? atResponse : atRequest;
      const other = earlier !== undefined && earlier.token > token ? earlier : seen.get(token);
      seen.set(token, own);
      violations.examined++;
      if (other === undefined) continue;
      const description = `client ${client} got the fencing token ${token} at ${formatTime(grant.answeredAt, this.scenario.tickMicros)}, after client ${other.client} had got ${other.token}`;
      violations.add({ code: 'staleToken', description }, event, other.event);
    }
    const passed = "every holder's fencing token exceeded those of all earlier holders";
    return violations.verdict('tokensNeverFall', passed, NOTHING);
  }

  /** The first moment at which the lock may no longer belong to the owner. */
  private validUntil({ owner, ttlTicks, askedAt }: Grant): Moment {
    const { clocks } = this;
    // Another extension by the same owner may restart the TTL on a slower clock.
    const mayHaveEnded = (tick: number) =>
      clocks.highest(askedAt, tick) - clocks.lowest(askedAt, tick) >= ttlTicks;
    const expiry = { time: binarySearch(askedAt, askedAt + ttlTicks, mayHaveEnded), event: 0 };
    const release = this.releases.get(owner);
    return release !== undefined && isBefore(release, expiry) ? release : expiry;
  }
}

function isAnsweredBefore({ answeredAt, event }: Grant, moment: Moment): boolean {
  return isBefore({ time: answeredAt, event }, moment);
}

function isBefore(a: Moment, b: Moment): boolean {
  return a.time === b.time ? a.event < b.event : a.time < b.time;
}
