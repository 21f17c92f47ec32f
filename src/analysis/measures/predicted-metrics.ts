/**
 * Predicts a scenario's metrics from an analytical model of its membership protocol, if there is
 * one.
 */

import { exponentialSilence, normalSilence } from '../predictions/phi-accrual';
import { allToAllLoad, gossipLoad, heartbeatDetection } from '../predictions/gossip';
import { firstPingQuantile, messagesPerProbe } from '../predictions/swim-probing';
import { firstDeadQuantile } from '../predictions/suspicion-timeout';
import { fanOutOf } from '../../membership/heartbeat/fan-out';
import type { HeartbeatOptions } from '../../membership/heartbeat/heartbeat';
import { rowsThatFit } from '../../membership/heartbeat/heartbeat-messages';
import type { PhiOptions } from '../../membership/phi/phi';
import type { BuiltInMembershipOptions } from '../../membership/protocols';
import type { SwimOptions } from '../../membership/swim/swim-options';
import type { Scenario } from '../../scenario/model/scenario';
import { COURSE_MESSAGE_BYTES } from '../../simulation/network/emulnet';
import type { RunMetricName } from './run-metrics';

/** The expected range of a metric's median, in ticks or in messages per node per second. */
export interface Prediction {
  readonly low: number;
  readonly high: number;
}

export type Predictions = Readonly<Partial<Record<RunMetricName, Prediction>>>;

/**
 * Predicts a scenario's metrics, assuming that one node crashes at a random time and that message
 * loss is the only other fault.
 */
export function predictMetrics(scenario: Scenario): Predictions {
  if (scenario.cluster.nodes === 1) return {};
  const { messages, ...others } = predictMembership(scenario);
  // The models do not cover store traffic, so omit the message rate if there is a store.
  const isAll = messages !== undefined && scenario.cluster.store === undefined;
  return isAll ? { ...others, messages } : others;
}

function predictMembership(scenario: Scenario): Predictions {
  const membership = scenario.cluster.membership as BuiltInMembershipOptions;
  switch (membership.protocol) {
    case 'heartbeat':
      return predictHeartbeat(membership, scenario);
    case 'swim':
    case 'lifeguard':
      return predictSwim(membership, scenario);
    case 'phi':
      return predictPhi(membership, scenario);
    default:
      // Custom protocols have no model.
      return {};
  }
}

function predictHeartbeat(options: HeartbeatOptions, scenario: Scenario): Predictions {
  const { nodes } = scenario.cluster;
  const { periodTicks, removeTicks } = options;
  const removePeriods = removeTicks / periodTicks;
  const fanOut = fanOutOf(options, nodes);
  const arriving = fanOut * (1 - lossOf(scenario));
  if (arriving === 0) return {};
  const { first, all } = heartbeatDetection(nodes, arriving, removePeriods);
  const rows = rowsThatFit(scenario.network.maxMessageBytes ?? COURSE_MESSAGE_BYTES) - 1;
  const parts = Math.ceil((nodes - 1) / rows);
  return {
    'first removal': range(first[0] * periodTicks, first[1] * periodTicks),
    'all removed': range(all[0] * periodTicks, all[1] * periodTicks),
    messages: perNodeSecond(gossipLoad(nodes, fanOut, parts), periodTicks, scenario),
  };
}

function predictSwim(options: SwimOptions, scenario: Scenario): Predictions {
  const { nodes } = scenario.cluster;
  const { probeIntervalTicks: probeInterval, suspicionMult: mult } = options;
  const settings = { members: nodes, probeInterval, mult };
  const suspected = (firstPingQuantile(MEDIAN, nodes) + 1) * probeInterval;
  const dead = firstDeadQuantile(MEDIAN, settings);
  const isProbingAll = options.gossipIntervalTicks === 0 && options.pushPullIntervalTicks === 0;
  const sent = nodes * messagesPerProbe(lossOf(scenario), options.indirectChecks);
  return {
    'first suspicion': range(suspected, suspected),
    'first removal': range(dead, dead),
    ...(isProbingAll ? { messages: perNodeSecond(sent, probeInterval, scenario) } : {}),
  };
}

/**
 * Predicts the metrics of the phi accrual failure detector. The timeout runs from the last
 * heartbeat received, which is up to one period before the crash, or two periods if a heartbeat was
 * lost.
 */
function predictPhi(options: PhiOptions, scenario: Scenario): Predictions {
  const { nodes } = scenario.cluster;
  const { periodTicks, removeTicks } = options;
  const silence = predictSilence(options, lossOf(scenario));
  const suspected = range(silence.low - 2 * periodTicks, silence.high);
  const removed = range(suspected.low + removeTicks, suspected.high + removeTicks);
  return {
    'first suspicion': suspected,
    'first removal': removed,
    messages: perNodeSecond(allToAllLoad(nodes), periodTicks, scenario),
  };
}

/**
 * Predicts how long a node must be silent before it is suspected. Each lost heartbeat lengthens a
 * heartbeat interval by one period.
 */
function predictSilence(options: PhiOptions, loss: number): Prediction {
  const { distribution, threshold, periodTicks, minDeviationTicks, pauseTicks } = options;
  if (distribution === 'exponential') {
    // Estimate an upper bound on the fraction of sampled heartbeat intervals that last two periods.
    // The first term covers lost heartbeats. The second covers the detector's initial two-period
    // estimate, assuming at least 20 samples.
    const doubled = loss / (1 + loss) + 1 / 20;
    const most = exponentialSilence(threshold, periodTicks * (1 + doubled));
    return range(exponentialSilence(threshold, periodTicks), most);
  }
  const mean = periodTicks / (1 - loss);
  const deviation = Math.max(minDeviationTicks, mean * Math.sqrt(loss));
  const silence = normalSilence(threshold, mean, deviation, pauseTicks);
  return range(silence, silence);
}

const MEDIAN = 0.5;

function lossOf({ network }: Scenario): number {
  return network.loss?.probability ?? 0;
}

function range(low: number, high: number): Prediction {
  return { low, high };
}

/**
 * Converts a cluster-wide message count to a rate per node per second.
 * @param sent messages sent by all nodes in `ticks` ticks
 */
function perNodeSecond(sent: number, ticks: number, scenario: Scenario): Prediction {
  const { cluster, tickMicros = 1_000_000 } = scenario;
  const seconds = (ticks * tickMicros) / 1_000_000;
  const each = sent / cluster.nodes / seconds;
  return range(each, each);
}
