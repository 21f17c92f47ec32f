/** Runs programs without generated faults, to learn where and for how long faults can fall. */

import { createApplication } from '../../../application/create-application';
import type { Address } from '../../../host/base/address';
import type { EventView } from '../../../host/base/events';
import type { SystemCall } from '../../../runtime/machine/system-calls';
import { programOf } from '../../../scenario/builder/programs';
import { originOf } from '../../../scenario/model/interrupts';
import { appMachines, hasClient } from '../../../scenario/model/machines';
import type { Scenario } from '../../../scenario/model/scenario';
import { mustFinish, restartDelayOf } from '../../../scenario/parts/apps';
import { auditTickOf } from './redis-faults';
import { type CallLine, CallLines } from '../call-lines';
import { PROBE_SEED, runProbe } from '../plugins/probe';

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
  /** The further lines that use files when a server starts again after a crash. */
  readonly restartLines: readonly CallLine[];
  /** The servers that write files. */
  readonly writers: readonly Address[];
  readonly commands: readonly CommandLine[];
  /** The length of the time in which faults may fall. */
  readonly ticks: number;
  /** The lengths of the timers that the programs start with their requests, shortest first. */
  readonly timeouts: readonly number[];
  /** The number of events, which measures the cost of a run. */
  readonly events: number;
}

/** The time for which the second run follows the servers that it has restarted. */
const RESTART_TICKS = 1000;

/** The seeds of a search share one scenario, and therefore one probe. */
const latestProbes = new WeakMap<object, ProgramProbe & { readonly key: string }>();

export function programProbeOf(scenario: Scenario): ProgramProbe {
  const key = JSON.stringify([scenario, scenario.apps!.map((app) => programOf(app).digest)]);
  const owner = programOf(scenario.apps![0]!);
  if (latestProbes.get(owner)?.key !== key) latestProbes.set(owner, { key, ...probe(scenario) });
  return latestProbes.get(owner)!;
}

function probe(scenario: Scenario): ProgramProbe {
  const programs = new Map(appMachines(scenario).map(({ address, app }) => [address, app]));
  const groupOf = (machine: Address) => scenario.apps!.indexOf(programs.get(machine)!);
  const [calls, timeouts] = [new CallLines(groupOf), new Timeouts()];
  const commands = new Map<string, CommandLine>();
  let [first, last] = hasClient(scenario) ? [Infinity, Infinity] : [0, lastFaultTickOf(scenario)];
  const origins = new Set<string>();
  const isOpen = () =>
    hasClient(scenario) ? application.apps!.window.isOpen : application.now < last;
  const on = (event: EventView<'appFaults' | 'appCalled'>) => {
    const { node: host, time } = event;
    if (event.kind === 'appFaults') {
      if (event.data.phase !== 'entered') return;
      [first, last] = [Math.min(first, time), Infinity];
      // `withFaults` returns only later, once the servers have recovered.
      application.apps!.window.whenClosed(() => (last = application.now));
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
    origins.add(originOf(call));
    timeouts.onCall(call, application.now);
  };
  application.apps!.onTimer((host, ms) => {
    if (isOpen()) timeouts.onTimer(host, ms, application.now);
  });
  runProbe(application);
  const ticks = Math.max(1, Math.min(last, application.now) - first);
  const lines = calls.list();
  const writing = lines.flatMap(({ name, counts }) => (name === 'write' ? [...counts.keys()] : []));
  const writers = [...new Set(writing)].filter((host) => !mustFinish(programs.get(host)!));
  const restarted = new CallLines(groupOf);
  if (writers.length > 0) probeRestart(scenario, writers, first + (ticks >> 1), restarted);
  return {
    lines,
    restartLines: restarted.list().filter(({ example }) => !origins.has(originOf(example))),
    writers,
    commands: [...commands.values()],
    ticks,
    timeouts: timeouts.list(),
    events: application.kernel.log.count,
  };
}

/**
 * Without a client, the last quarter of the run, or of the time before an audit, is left for
 * recovery. A server that exits because of an injected error also needs its own delay.
 */
function lastFaultTickOf(scenario: Scenario): number {
  const restartTicks = Math.max(...scenario.apps!.map((app) => restartDelayOf(app) ?? 0));
  return Math.floor(
    Math.min(0.75 * scenario.durationTicks, 0.75 * auditTickOf(scenario) - restartTicks),
  );
}

/** Code that recovers from files runs only after a crash, so a second run has one. */
function probeRestart(scenario: Scenario, nodes: Address[], at: number, calls: CallLines): void {
  const restart = { id: 'restart of the probe', at, crash: { nodes }, restartAfter: 1 };
  const faults = [...scenario.faults, restart];
  const application = createApplication({ ...scenario, faults }, PROBE_SEED);
  const { kernel } = application;
  application.apps!.lan.observer = (call) => {
    const isOfFile = call.name !== 'send' && call.name !== 'receive';
    if (isOfFile && kernel.now > at && nodes.includes(call.host)) calls.add(call, kernel.now);
  };
  kernel.at(at + RESTART_TICKS, 'application', () => (kernel.isOver = true));
  runProbe(application);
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
