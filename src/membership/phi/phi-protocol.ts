/** Declares the `phi` protocol and its scenario parameters. */

import type { MembershipProtocol } from '../core/membership-protocol';
import { initialWindow, suspicionTimeout } from './accrual';
import { MIN_MESSAGE_BYTES, Phi, type PhiOptions } from './phi';
import { phiMessages } from './phi-messages';

/** The highest allowed phi threshold. It keeps 10^-threshold well within the range of a double. */
const THRESHOLD_MAX = 100;

/**
 * A healed partition is expected to merge within this many heartbeat periods times the cluster
 * size. In that time, a node contacts a given removed member with probability 1 - e^-10.
 */
const MERGE_PERIODS_PER_NODE = 10;

/** Estimated memory in bytes for each member, excluding its stored heartbeat intervals. */
const MEMBER_BYTES = 300;
const INTERVAL_BYTES = 4;

export const phi: MembershipProtocol<PhiOptions> = {
  messages: phiMessages,
  minMessageBytes: MIN_MESSAGE_BYTES,
  parameters: {
    periodTicks: {
      what: 'Interval between heartbeats.',
      kind: 'time',
      min: 1,
      default: '1s',
    },
    distribution: {
      what: 'Assumed distribution of heartbeat intervals: `exponential` as in Cassandra, or `normal` as in Akka.',
      kind: 'word',
      words: ['exponential', 'normal'],
      default: 'exponential',
    },
    threshold: {
      what: 'Suspicion level (phi) at which a member is suspected.',
      kind: 'number',
      min: 0.1,
      max: THRESHOLD_MAX,
      default: 8,
    },
    window: {
      what: 'Number of recent heartbeat intervals kept for each member.',
      kind: 'count',
      min: 2,
      max: 100_000,
      default: 1000,
    },
    minDeviationTicks: {
      what: 'Minimum standard deviation of the heartbeat intervals.',
      kind: 'time',
      min: 1,
      default: '100ms',
    },
    pauseTicks: {
      what: 'Extra heartbeat delay to tolerate.',
      kind: 'time',
      min: 0,
      default: '3s',
    },
    removeTicks: {
      what: 'How long a member stays suspected before it is removed.',
      kind: 'time',
      min: 1,
      default: '10s',
    },
    joinRetryTicks: {
      what: 'Delay before a join request is resent.',
      kind: 'time',
      min: 1,
      default: '1s',
    },
    pullIntervalTicks: {
      what: 'Interval at which a node asks a random member and missing introducers for their views. With 0, it equals `remove`.',
      kind: 'time',
      min: 0,
      default: '0s',
      before: 0,
    },
  },
  problem: () => undefined,
  noticeTicks: (options) => {
    const { periodTicks, removeTicks } = options;
    return periodTicks + suspicionTimeout(options)(initialWindow(options)) + removeTicks;
  },
  maxNodes: Infinity,
  // A member is removed only after it has been suspected for `removeTicks`.
  pauseToleranceTicks: ({ removeTicks }) => removeTicks,
  // A node contacts one random removed member per period, so the time to merge grows with the
  // cluster size.
  mergeTicks: ({ periodTicks }, nodes) => MERGE_PERIODS_PER_NODE * nodes * periodTicks,
  viewBytes: ({ window }, nodes) => ({
    objects: MEMBER_BYTES * nodes,
    columns: INTERVAL_BYTES * window * nodes,
  }),
  create: (host, options, listener) => new Phi(host, options, listener),
};
