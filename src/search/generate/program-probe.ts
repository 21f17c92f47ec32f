/** Runs programs without generated faults, to learn where and for how long faults can fall. */

import { createApplication } from '../../application/create-application';
import type { Address } from '../../host/base/address';
import type { EventView } from '../../host/base/events';
import type { SystemCall } from '../../runtime/machine/system-calls';
import { programOf } from '../../scenario/builder/programs';
import { appMachines, hasClient, type Scenario } from '../../scenario/model/scenario';
import { type CallLine, CallLines } from './call-lines';
import { PROBE_SEED, runProbe } from './probe';

/** The calls of one Redis command from one line. */
export interface CommandLine {
  readonly command: string;
  readonly line: string;
  readonly host: Address;
  /** The number of other lines that sent this command first. */
  readonly skip: number;
}

export interface ProgramProbe {
  readonly lines: readonly CallLine[];
  readonly commands: readonly CommandLine[];
  /** The length of the time in which faults may fall. */
  readonly ticks: number;
  /** The lengths of the timers that the programs start with their requests, shortest first. */
  readonly timeouts: readonly number[];
  /** The number of events, which measures the cost of a run. */
  readonly events: number;
}

/** The seeds of a search share one scenario, and therefore one probe. */
let latest: (ProgramProbe & { readonly key: string }) | undefined;

export function programProbeOf(scenario: Scenario): ProgramProbe {
  const key = JSON.stringify([scenario, scenario.apps!.map((app) => programOf(app).digest)]);
  if (latest?.key !== key) latest = { key, ...probe(scenario) };
  return latest;
}

function probe(scenario: Scenario): ProgramProbe {
  const programs = new Map(appMachines(scenario).map(({ address, app }) => [address, app]));
  const groupOf = (machine: Address) => scenario.apps!.indexOf(programs.get(machine)!);
  const [calls, timeouts] = [new CallLines(groupOf), new Timeouts()];
  const commands = new Map<string, CommandLine>();
  // Without a client, the last quarter of the run is left for recovery.
  let [first, last] = hasClient(scenario)
    ? [Infinity, Infinity]
    : [0, Math.floor(0.75 * scenario.durationTicks)];
  let inside = Number(!hasClient(scenario));
  const isOpen = () => inside > 0 && application.now <= last;
  const on = (event: EventView<'appFaults' | 'appCalled'>) => {
    const { node: host, time } = event;
    if (event.kind === 'appFaults') {
      inside += event.data.phase === 'entered' ? 1 : -1;
      if (hasClient(scenario))
        [first, last] = [Math.min(first, time), inside > 0 ? Infinity : time];
    } else if (isOpen()) {
      const { command, source: line } = event.data;
      const key = `${groupOf(host)} ${command} ${line}`;
      const same = [...commands.values()].filter(
        (each) => each.host === host && each.command === command,
      );
      if (!commands.has(key)) commands.set(key, { command, line, host, skip: same.length });
    }
  };
  const application = createApplication(scenario, PROBE_SEED, [
    { kinds: ['appFaults', 'appCalled'], on },
  ]);
  application.apps!.lan.observer = (call) => {
    if (!isOpen()) return;
    calls.add(call, application.now);
    timeouts.onCall(call, application.now);
  };
  application.apps!.onTimer((host, ms) => {
    if (isOpen()) timeouts.onTimer(host, ms, application.now);
  });
  runProbe(application);
  const ticks = Math.max(1, Math.min(last, application.now) - first);
  return {
    lines: calls.list(),
    commands: [...commands.values()],
    ticks,
    timeouts: timeouts.list(),
    events: application.kernel.log.count,
  };
}

/** A timer counts as a timeout if it starts in the tick of a request, and its length recurs. */
class Timeouts {
  private readonly timers: { readonly moment: string; readonly ms: number }[] = [];
  private readonly requests = new Set<string>();

  onCall({ host, isRequest }: SystemCall, tick: number): void {
    if (isRequest === true) this.requests.add(`${host} ${tick}`);
  }

  onTimer(host: Address, ms: number, tick: number): void {
    if (ms > 1) this.timers.push({ moment: `${host} ${tick}`, ms });
  }

  list(): number[] {
    const counts = new Map<number, number>();
    for (const { moment, ms } of this.timers)
      if (this.requests.has(moment)) counts.set(ms, (counts.get(ms) ?? 0) + 1);
    const least = this.requests.size > 2 ? 2 : 1;
    return [...counts].flatMap(([ms, count]) => (count >= least ? ms : [])).sort((a, b) => a - b);
  }
}
