/** Explains why the cluster had to serve the first request that `healthyQuorumServes` reports. */

import { allNodes, nodeName } from '../../host/base/address';
import type { Scenario } from '../../scenario/model/scenario';
import { HealthyQuorumServes } from '../../analysis/checks/store/healthy-quorum-serves';
import { ClusterHealth, overlapping } from '../../analysis/state/cluster-health';
import type { Impairment } from '../../analysis/state/impairments';
import { replay } from '../../run/replay';
import type { Task } from '../../run/task';
import { describeFault } from '../format/describe-fault';
import { joinWithAnd } from '../../common/join-with-and';
import { timeOf } from '../format/times';
import { faultTimeline } from '../../analysis/state/fault-timeline';
import type { Explanation } from '../model/types';
import { wholeRun } from '../../run/sources/source';

const FAULTS_MAX = 8;

export function* explainHealthyQuorum(scenario: Scenario): Task<Explanation> {
  const health = new ClusterHealth(scenario);
  const check = new HealthyQuorumServes(scenario, health);
  const run = yield* replay(wholeRun([health, check]));
  const request = check.violations(run, scenario.durationTicks)[0]!;
  const { from, until, contention, key } = request;
  const all = health.outages(run);
  const tests = health.healthDuring(all, request, contention, key);
  const healthy = allNodes(scenario.cluster.nodes)
    .filter((node) => tests.every((isHealthy) => isHealthy(node)))
    .map(nodeName);
  const recent = overlapping(all, { from: from - health.recoveryTicks, until }).sort(
    (a, b) => a.from - b.from,
  );
  const reason =
    2 * healthy.length > scenario.cluster.nodes
      ? `${joinWithAnd(healthy)} were healthy throughout`
      : 'enough nodes were healthy at every moment';
  const timeline = faultTimeline(run.plan.faults);
  // An impairment covers one setting of one host and its aftermath, so its times are not the step's.
  const periods = recent.flatMap((each) => {
    const { cause } = each;
    if (typeof cause === 'string' || 'burst' in cause || 'lose' in cause) return each;
    return timeline
      .filter(({ step }) => step.id === cause.id)
      .map(({ step, endedBy }) => ({ ...each, cause: step, until: endedBy?.at ?? Infinity }));
  });
  const faults = [...new Set(periods.map((each) => describeImpairment(each, scenario)))];
  const lines = [
    `The ${request.what === 'round' ? 'round ran at most' : 'request ran'} from ${timeOf(from, scenario)} to ${timeOf(until, scenario)}. It had to succeed, because ${reason}.`,
    recent.length === 0
      ? 'No fault was active or had recently ended.'
      : 'Active and recent faults:',
    ...faults.slice(-FAULTS_MAX),
  ];
  return [{ lines }];
}

function describeImpairment({ hosts, from, until, cause }: Impairment, scenario: Scenario): string {
  const what =
    typeof cause === 'string'
      ? `${nodeName(hosts[0] as number)} ${cause}`
      : 'burst' in cause
        ? `${nodeName(hosts[0] as number)} sent a burst on large values`
        : describeFault(cause, scenario.tickMicros);
  const end = until === Infinity ? ' on' : ` to ${timeOf(until, scenario)}`;
  return `  ${what}, ${until === from ? 'at' : 'from'} ${timeOf(from, scenario)}${until === from ? '' : end}`;
}
