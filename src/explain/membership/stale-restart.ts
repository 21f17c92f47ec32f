/**
 * Detects that a node of the `heartbeat` protocol restarted without a higher incarnation. Peers
 * keep the highest incarnation and heartbeat counter of each member, so they ignore such a node.
 */

import { type NodeName, parseAddress } from '../../host/base/address';
import type { EventView } from '../../host/base/events';
import type { HeartbeatMessage } from '../../membership/heartbeat/heartbeat-messages';
import { widen } from '../../membership/heartbeat/rows';
import { stepOf } from '../../analysis/state/fault-steps';
import { eventTimeOf, type Moment, type TimedPlan, timeOf } from '../format/times';

interface Heartbeat {
  readonly incarnation: number;
  readonly heartbeat: number;
}

interface Restart extends Moment {
  readonly incarnation: number;
  /** The highest incarnation that the node announced before the restart. */
  readonly earlier: number;
  /** The tick at which the node's heartbeats became newer than those of its earlier boots. */
  caughtUpAt: number;
}

export class StaleRestart {
  private readonly address: number;
  private started: Moment | undefined;
  /** The newest heartbeat that the node has sent in any boot. */
  private newest: Heartbeat | undefined;
  private restart: Restart | undefined;

  constructor(private readonly node: NodeName) {
    this.address = parseAddress(node)!;
  }

  on({ kind, id, time, node, data }: EventView): void {
    if (node !== this.address) return;
    if (kind === 'started') this.started = { id, time };
    const sent = kind === 'sent' ? ownHeartbeatIn(data as HeartbeatMessage) : undefined;
    if (sent === undefined) return;
    const { newest, started, restart } = this;
    this.started = undefined;
    if (newest === undefined || isNewer(sent, newest)) {
      this.newest = sent;
      if (restart !== undefined) restart.caughtUpAt = Math.min(restart.caughtUpAt, time);
    } else if (started !== undefined) {
      const { incarnation } = sent;
      this.restart = { ...started, incarnation, earlier: newest.incarnation, caughtUpAt: Infinity };
    }
  }

  /** Describes the restart, if the heartbeats still looked older at some time after the tick `since`. */
  describe(since: number, plan: TimedPlan): string[] {
    const { node, restart } = this;
    if (restart === undefined || restart.caughtUpAt <= since) return [];
    const { incarnation, earlier, caughtUpAt } = restart;
    const step = stepOf({ kind: 'started', time: restart.time, node }, plan);
    if (step !== undefined && plan.innocent?.has(step.id) === true) return [];
    const comparison =
      incarnation < earlier
        ? `below its earlier incarnation ${earlier}`
        : 'the same as before, and a lower heartbeat counter';
    const until = caughtUpAt === Infinity ? '' : ` until ${timeOf(caughtUpAt, plan)}`;
    return [
      `${node} restarted at ${eventTimeOf(restart, plan)} with incarnation ${incarnation}, ${comparison}, so its heartbeats looked older than those of its earlier boot${until}.`,
    ];
  }
}

function ownHeartbeatIn(message: HeartbeatMessage): Heartbeat | undefined {
  if (message.kind === 'joinRequest') return message;
  if (message.kind !== 'gossip' && message.kind !== 'joinReply') return undefined;
  // The first row of a member table describes the sender.
  const { words, start } = widen(message.rows);
  return { incarnation: words[start + 1]!, heartbeat: words[start + 2]! };
}

function isNewer(a: Heartbeat, b: Heartbeat): boolean {
  return a.incarnation === b.incarnation
    ? a.heartbeat > b.heartbeat
    : a.incarnation > b.incarnation;
}
