/** Declares the `heartbeat` protocol and its scenario parameters. */

import type { MembershipProtocol } from '../core/membership-protocol';
import { Heartbeat, type HeartbeatOptions, MIN_MESSAGE_BYTES } from './heartbeat';
import { heartbeatMessages } from './heartbeat-messages';

/** Estimated memory per member in a node's table. */
const ROW_BYTES = 45;
const FAN_OUT_MAX = 10_000;

export const heartbeat: MembershipProtocol<HeartbeatOptions> = {
  messages: heartbeatMessages,
  minMessageBytes: MIN_MESSAGE_BYTES,
  parameters: {
    periodTicks: {
      what: 'Interval between gossip rounds.',
      kind: 'time',
      min: 1,
      default: '1s',
      inCourse: 1,
    },
    failTicks: {
      what: 'Time without a new heartbeat before a member is suspected.',
      kind: 'time',
      min: 1,
      default: '5s',
      inCourse: 5,
    },
    removeTicks: {
      what: 'Time without a new heartbeat before a member is removed. Must be at least `fail`.',
      kind: 'time',
      min: 1,
      default: '20s',
      inCourse: 20,
    },
    joinRetryTicks: {
      what: 'Delay before a join request is resent.',
      kind: 'time',
      min: 1,
      default: '5s',
      inCourse: 5,
    },
    fanOut: {
      what: 'Members to gossip to in each round. `auto` uses the fewest that make false removals unlikely, so a shorter `remove` sends more messages.',
      kind: 'word',
      words: ['auto', 'all'],
      countMax: FAN_OUT_MAX,
      default: 'auto',
    },
    incarnations: {
      what: 'How a restarted node chooses its incarnation number. `kept` derives it from a persistent boot count, and `clock` from the wall clock. With `learned`, the number starts at 0 and increases when a peer reports that the node was removed. With `forgotten`, the number is always 0.',
      kind: 'word',
      words: ['kept', 'clock', 'learned', 'forgotten'],
      default: 'kept',
    },
    heal: {
      what: 'Whether a node that has no introducer in its view contacts one removed member per period, so that the cluster merges again after a partition. Disabled for `.conf` files.',
      kind: 'flag',
      default: true,
      before: false,
    },
  },
  problem: ({ failTicks, removeTicks }) =>
    removeTicks < failTicks
      ? {
          parameter: 'removeTicks',
          text: 'must be at least the time after which a member is suspected',
        }
      : undefined,
  // A node can be paused for up to the failure timeout without being suspected.
  pauseToleranceTicks: ({ failTicks }) => failTicks,
  // The automatic gossip fan-out is designed to tolerate 10% message loss.
  lossTolerance: 0.1,
  maxNodes: Infinity,
  noticeTicks: ({ removeTicks, periodTicks }) => removeTicks + periodTicks,
  // Without an introducer, a node may need one period per member to reach a live one. The standard
  // allowance already covers `removeTicks`, the interval between attempts to reach an introducer.
  mergeTicks: ({ heal, periodTicks, removeTicks }, nodes) =>
    heal ? Math.max(0, nodes * periodTicks - removeTicks) : 0,
  viewBytes: (_options, nodes) => ({ objects: 1000, columns: ROW_BYTES * nodes }),
  create: (host, options, listener) => new Heartbeat(host, options, listener),
};
