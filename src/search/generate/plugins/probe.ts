/** Runs a plug-in without faults, to learn its timeouts and the lines that make system calls. */

import { createApplication } from '../../../application/create-application';
import { pluginSourcesOf, withFreshModules } from '../../../scenario/builder/plugins';
import { actionsOf, noticeTicksOf, pluginsIn } from '../../../scenario/model/cluster-plugins';
import type { Scenario } from '../../../scenario/model/scenario';
import { type CallLine, CallLines } from '../call-lines';
import { PROBE_SEED, runProbe } from '../run-probe';

/** A fault must be able to outlast a timeout, and the retry that follows it. */
const TIMEOUTS = 2;

interface Probe {
  readonly longestTimerTicks: number;
  readonly lines: readonly CallLine[];
}

/** The seeds of a search usually share one scenario, and therefore one probe. */
const latestProbes = new WeakMap<object, Probe & { readonly settings: string }>();

/**
 * Sizes the faults that a protocol states no bound for. `noticeTicks` covers the timeouts that it
 * measures with a clock instead of a timer.
 */
export function timeoutScaleOf(scenario: Scenario): number {
  return Math.max(1, noticeTicksOf(scenario), TIMEOUTS * probeOf(scenario).longestTimerTicks);
}

export function probeOf(varied: Scenario): Probe {
  const { reorder: _reorder, ...disk } = varied.disk;
  const scenario = { ...varied, disk };
  const { cluster, network, workload, tickMicros, durationTicks } = scenario;
  const { inputs } = pluginSourcesOf(scenario)[0]!;
  const owner = inputs?.[0] ?? pluginsIn(cluster)[0]!.create;
  const settings = JSON.stringify([cluster, network, disk, workload, tickMicros, durationTicks]);
  if (latestProbes.get(owner)?.settings !== settings)
    latestProbes.set(owner, { settings, ...probe(scenario) });
  return latestProbes.get(owner)!;
}

/** Runs the scenario with each action but no fault. A timer longer than the run cannot matter. */
function probe(written: Scenario): Probe {
  const at = written.durationTicks >> 1;
  const faults = actionsOf(written.cluster).map((act) => ({ id: act, at, act }));
  const scenario = withFreshModules({ ...written, faults });
  const application = createApplication(scenario, PROBE_SEED);
  let longest = 0;
  const calls = new CallLines();
  for (const lan of application.lans)
    lan.observer = (call) => {
      calls.add(call, application.now);
    };
  application.monitors!.all[0]!.onTimerSet = (ticks) => {
    if (ticks < scenario.durationTicks) longest = Math.max(longest, ticks);
  };
  runProbe(application);
  return { longestTimerTicks: longest, lines: calls.list() };
}
