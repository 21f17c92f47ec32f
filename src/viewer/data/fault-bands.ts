/** Converts the faults injected during a run into labeled time intervals for the timeline. */

import { withHostNames } from '../../explain/format/host-names';
import { describeEvent } from '../../explain/format/describe-event';
import { describeFault } from '../../explain/format/describe-fault';
import { joinWithAnd } from '../../common/join-with-and';
import { formatStepName, nodesIn } from '../../analysis/state/fault-steps';
import type { History } from '../../history/history';
import { nodeName, isClient } from '../../host/base/address';
import type { ResolvedFault } from '../../scenario/model/fault-plan';
import { type Lifecycles, type Outage, stateAfter } from '../../analysis/state/lifecycles';
import { faultTimeline } from '../../analysis/state/fault-timeline';
import { isExecutionOf, withoutRepetition } from '../../scenario/model/step-ids';
import type { Scenario } from '../../scenario/model/scenario';
import { describePartition } from './describe-partition';

export interface FaultBand {
  readonly text: string;
  /** The tick at which the fault starts. It equals `to` for an instantaneous fault. */
  readonly from: number;
  readonly to: number;
  /** True for a crash, leave or pause, which the node table already shows as a node state. */
  readonly isState?: true;
  /** For a partition, the id by which a step can heal it. */
  readonly id?: string;
  /** For a partition, the nodes on each side. */
  readonly sides?: readonly (readonly number[])[];
  /** For a partition, whether it drops only the messages from its first side. */
  readonly oneWay?: boolean | undefined;
}

/** Returns the bands of the link, disk and clock faults, and of the operator's actions. */
export function faultBands(
  faults: readonly ResolvedFault[],
  { durationTicks, tickMicros, faults: written }: Scenario,
): FaultBand[] {
  // For an app, `leave` is a signal, which need not cause an outage.
  const signals = faults.flatMap((step) => {
    const apps = 'leave' in step ? nodesIn(step.leave).filter(isClient) : [];
    return apps.map((app) => ({
      text: `SIGTERM sent to ${nodeName(app)}`,
      from: step.at,
      to: step.at,
    }));
  });
  const nameOf = (step: ResolvedFault) => {
    if (!('partition' in step)) return describeFault(step, tickMicros);
    const [subject, , state] = describePartition(step.partition.map(nodesIn), step.oneWay);
    return `${subject} ${state}`;
  };
  const periods = faultTimeline(faults).map(({ step, endedBy }) => ({
    text: nameOf(step),
    from: step.at,
    // Nothing ends a clock step or bit rot, so a bar for each would soon fill the chart.
    to: 'stepTicks' in step || 'rot' in step ? step.at : (endedBy?.at ?? durationTicks),
    ...('partition' in step && {
      id: step.id,
      sides: step.partition.map(nodesIn),
      oneWay: step.oneWay,
    }),
  }));
  const restarts = written.flatMap((step) =>
    'rollingRestart' in step ? rollingRestartBands(step.id, faults) : [],
  );
  return [...periods, ...signals, ...restarts];
}

/** Returns one band for each repetition of a rolling restart, from its first turn to its last start. */
function rollingRestartBands(id: string, faults: readonly ResolvedFault[]): FaultBand[] {
  const turns = faults.filter((step) => isExecutionOf(step.id, (name) => name === id));
  return [...new Set(turns.map((turn) => withoutRepetition(turn.id)))].map((repetition) => {
    const parts = faults.filter((step) => step.id.startsWith(`${repetition} #`));
    const text = `rolling restart (${formatStepName({ id: repetition })})`;
    return { text, from: parts[0]!.at, to: parts.at(-1)!.at };
  });
}

/** Returns one band for each group of hosts that stopped and recovered together. */
export function outageBands(lifecycles: Lifecycles, { durationTicks }: Scenario): FaultBand[] {
  const groups = new Map<string, Outage[]>();
  for (const outage of lifecycles.outagesSince(0)) {
    const key = `${outage.start.kind} ${outage.start.time} ${outage.end?.time}`;
    groups.set(key, [...(groups.get(key) ?? []), outage]);
  }
  return [...groups.values()].map((group) => {
    const { start, end } = group[0]!;
    const state = start.kind === 'stopped' ? 'stopped' : stateAfter(start)!;
    const text = `${joinWithAnd(group.map((each) => each.start.node!))} ${state}`;
    return { text, from: start.time, to: end?.time ?? durationTicks, isState: true };
  });
}

/** Returns the faults that hit the calls of apps. The plan has only the times at which they were armed. */
export function interruptBands(history: History, scenario: Scenario): FaultBand[] {
  return history.where({ kind: 'appInterrupted' }).map((event) => ({
    text: describeEvent(withHostNames(event, scenario), { ...scenario, faults: [] }),
    from: event.time,
    to: event.time + (event.fault === 'pause' ? event.ticks : 0),
  }));
}
