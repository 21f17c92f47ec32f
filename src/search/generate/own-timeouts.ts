/** Finds the scale of a protocol's timeouts, which sizes the faults that it states no bound for. */

import { createApplication } from '../../application/create-application';
import { pluginSourcesOf, withFreshModules } from '../../scenario/builder/plugins';
import { actionsOf, noticeTicksOf } from '../../scenario/model/cluster-plugins';
import type { Scenario } from '../../scenario/model/scenario';
import { ReactorError } from '../../simulation/execution-context';
import { HangError } from '../../simulation/hang-error';
import { silenceConsole, withLeakGuard } from '../../simulation/leak-guard';

/** A fault must be able to outlast a timeout, and the retry that follows it. */
const TIMEOUTS = 2;
/** It is fixed, so that the result does not depend on which seeds a process searches. */
const PROBE_SEED = '1';

/** The seeds of a search usually share one scenario, and therefore one probe. */
const latestProbes = new WeakMap<object, { settings: string; ticks: number }>();

/** `noticeTicks` covers the timeouts that a protocol measures with a clock instead of a timer. */
export function timeoutScaleOf(scenario: Scenario): number {
  const { cluster, network, disk, tickMicros, durationTicks } = scenario;
  const [definitions] = pluginSourcesOf(scenario)[0]!.inputs!;
  const settings = JSON.stringify([cluster, network, disk, tickMicros, durationTicks]);
  const latest = latestProbes.get(definitions);
  const ticks = latest?.settings === settings ? latest.ticks : longestTimerOf(scenario);
  latestProbes.set(definitions, { settings, ticks });
  return Math.max(1, noticeTicksOf(scenario), TIMEOUTS * ticks);
}

/** Runs the scenario with each action but no fault. A timer longer than the run cannot matter. */
function longestTimerOf(written: Scenario): number {
  const at = written.durationTicks >> 1;
  const faults = actionsOf(written.cluster).map((act) => ({ id: act, at, act }));
  const scenario = withFreshModules({ ...written, faults });
  const application = createApplication(scenario, PROBE_SEED);
  let longest = 0;
  application.monitors!.of('protocol')!.onTimerSet = (ticks) => {
    if (ticks < scenario.durationTicks) longest = Math.max(longest, ticks);
  };
  try {
    withLeakGuard(() => {
      silenceConsole();
      application.advance();
    });
  } catch (error) {
    // The search reports the protocol's errors, each with a seed that reproduces it.
    if (!(error instanceof ReactorError || error instanceof HangError)) throw error;
  }
  return longest;
}
