/** Declares the `heartbeat` protocol and its scenario parameters. */

import type { MembershipProtocol } from '../membership-protocol';
import { Heartbeat, type HeartbeatOptions, MIN_MESSAGE_BYTES } from './heartbeat';
import { heartbeatMessages } from './heartbeat-messages';

/** Estimated memory per member in a node's table. */
const ROW_BYTES = 45;

export const heartbeat: MembershipProtocol<HeartbeatOptions> = {
  messages: heartbeatMessages,
  leastMessageBytes: MIN_MESSAGE_BYTES,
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
      what: 'Interval between join requests until the node receives a reply.',
      kind: 'time',
      min: 1,
      default: '5s',
      inCourse: 5,
    },
    fanOut: {
      what: 'Gossip targets per round: `auto` picks the fewest random members that keep false removals rare, and `all` sends to every member.',
      kind: 'word',
      words: ['auto', 'all'],
      default: 'auto',
    },
    incarnations: {
      what: 'How a restarted node gets a higher incarnation: from its boot count (`kept`), from its wall clock (`clock`), from a peer that reports its removal (`learned`), or not at all (`forgotten`).',
      kind: 'word',
      words: ['kept', 'clock', 'learned', 'forgotten'],
      default: 'kept',
    },
  },
  problem: ({ failTicks, removeTicks }) =>
    removeTicks < failTicks
      ? { parameter: 'removeTicks', text: 'a member cannot be removed before it is suspected' }
      : undefined,
  // A node can be paused for up to the failure timeout without being suspected.
  patienceTicks: ({ failTicks }) => failTicks,
  // The automatic gossip fan-out is designed to tolerate 10% message loss.
  lossStood: 0.1,
  noticeTicks: ({ removeTicks, periodTicks }) => removeTicks + periodTicks,
  viewBytes: (_options, nodes) => ({ objects: 1000, columns: ROW_BYTES * nodes }),
  create: (host, options, listener) => new Heartbeat(host, options, listener),
};
