/** Runs programs to learn which lines make calls, without faults or after a given one. */

import { createApplication } from '../../../application/create-application';
import type { Address } from '../../../host/base/address';
import type { EventView } from '../../../host/base/events';
import type { SystemCall } from '../../../runtime/machine/system-calls';
import { programOf } from '../../../scenario/builder/programs';
import type { FaultStep } from '../../../scenario/model/fault-plan';
import { appMachines } from '../../../scenario/model/machines';
import { hasClient } from '../../../scenario/model/under-test';
import type { Scenario } from '../../../scenario/model/scenario';
import { restartDelayOf } from '../../../scenario/sections/apps';
import {
  type CallLine,
  CallLines,
  type CallPath,
  keyOf,
  ORIGINS_MAX,
  portableLines,
} from '../call-lines';
import { PROBE_SEED, runProbe } from '../run-probe';
import { auditTickOf } from './redis-faults';
import { type Timeout, Timeouts } from './timeouts';

/** A connection counts as idle if it has carried no data for this long. */
export const IDLE_TICKS = 20;

/** The calls of one Redis command on one path. */
export interface CommandLine extends CallPath {
  readonly command: string;
  readonly host: Address;
}

/** What the programs did while faults were allowed. */
export interface ProgramProbe {
  readonly lines: readonly CallLine[];
  readonly commands: readonly CommandLine[];
  /** The total time in which faults may fall. */
  readonly ticks: number;
  /** The time that was left of the scenario's duration when the run ended. */
  readonly spareTicks: number;
  /** The timeouts that recur, or all of them if none does, shortest first. */
  readonly timeouts: readonly number[];
  readonly rareTimeouts: readonly Timeout[];
  readonly patience: Readonly<Timeouts['patience']>;
  readonly clockReaders: ReadonlySet<Address>;
  /** The periods in which some client was inside `withFaults`. */
  readonly windows: readonly { readonly start: number; readonly end: number }[];
  /** The number of events, which measures the cost of a run. */
  readonly events: number;
}

/** Runs the scenario with some more steps, and lists only the lines that it has not without them. */
export type Prober = (steps?: readonly FaultStep[]) => ProgramProbe;

/** The seeds of a search share one scenario, and therefore its probes. */
const latestProbers = new WeakMap<object, { readonly key: string; readonly prober: Prober }>();

export function proberOf(scenario: Scenario): Prober {
  const key = JSON.stringify([scenario, scenario.apps!.map((app) => programOf(app).digest)]);
  const owner = programOf(scenario.apps![0]!);
  if (latestProbers.get(owner)?.key !== key)
    latestProbers.set(owner, { key, prober: createProber(scenario) });
  return latestProbers.get(owner)!.prober;
}

function createProber(scenario: Scenario): Prober {
  const programs = new Map(appMachines(scenario).map(({ address, app }) => [address, app]));
  const groupOf = (machine: Address) => scenario.apps!.indexOf(programs.get(machine)!);
  const healthyCalls = new CallLines(groupOf);
  const healthy = probe(scenario, healthyCalls, groupOf, Infinity);
  const known = new Set(healthy.commands.map(keyOf));
  const isNew = (command: CommandLine) => !known.has(keyOf(command));
  const results = new Map([['[]', healthy]]);
  return (steps = []) => {
    const key = JSON.stringify(steps);
    if (!results.has(key)) {
      const faults = [...scenario.faults, ...steps];
      const calls = new CallLines(groupOf, healthyCalls);
      const result = probe({ ...scenario, faults }, calls, groupOf, healthy.windows.length);
      // The fault itself leaves connections idle, so those show no new code.
      const lines = result.lines.filter(({ name }) => name !== 'idle');
      results.set(key, { ...result, lines, commands: result.commands.filter(isNew) });
    }
    return results.get(key)!;
  };
}

/** @param windowsMax the number of calls of `withFaults` after which the rest of the run is skipped */
function probe(
  scenario: Scenario,
  calls: CallLines,
  groupOf: (machine: Address) => number,
  windowsMax: number,
): ProgramProbe {
  const commands = new Map<string, CommandLine>();
  const windows: { start: number; end: number }[] = [];
  const lastTick = lastFaultTickOf(scenario);
  const isOpen = () => (hasClient(scenario) ? apps.window.isOpen : kernel.now < lastTick);
  let closedTicks = 0;
  const openTicks = () => {
    if (!hasClient(scenario)) return Math.min(kernel.now, lastTick);
    return closedTicks + (apps.window.isOpen ? kernel.now - windows.at(-1)!.start : 0);
  };
  const on = (event: EventView<'appFaults' | 'appCalled'>) => {
    const { node: host, time } = event;
    if (event.kind === 'appFaults') {
      if (event.data.phase !== 'entered' || isOpen()) return;
      const window = { start: time, end: Infinity };
      windows.push(window);
      // `withFaults` returns only later, once the servers have recovered.
      apps.window.whenClosed(() => {
        window.end = kernel.now;
        closedTicks += window.end - window.start;
        kernel.isOver ||= windows.length >= windowsMax;
      });
    } else if (isOpen()) {
      const { command, source, callers = [] } = event.data;
      const lines = portableLines(source === '' ? [] : [source, ...callers]);
      const found = { kind: `${groupOf(host)} ${command}`, lines, command, host };
      if (!commands.has(keyOf(found)) && commands.size < ORIGINS_MAX)
        commands.set(keyOf(found), found);
    }
  };
  const application = createApplication(scenario, PROBE_SEED, [
    { kinds: ['appFaults', 'appCalled'], on },
  ]);
  const apps = application.apps!;
  const { kernel } = application;
  const timeouts = new Timeouts(openTicks, isOpen);
  const onCall = (call: SystemCall) => {
    if (!isOpen()) return;
    calls.add(call, kernel.now);
    timeouts.onCall(call);
  };
  apps.lan.observer = onCall;
  apps.observeTime(timeouts);
  const listIdle = apps.lan.watchIdle();
  const poll = () => {
    for (const connection of isOpen() ? listIdle() : []) onCall(connection.pendingRead());
    kernel.at(kernel.now + IDLE_TICKS, 'faults', poll);
  };
  poll();
  runProbe(application);
  const all = timeouts.list();
  const recurring = all.filter(({ recurs }) => recurs);
  return {
    lines: calls.list(),
    commands: [...commands.values()],
    ticks: Math.max(1, openTicks()),
    spareTicks: scenario.durationTicks - kernel.now,
    timeouts: (recurring.length > 0 ? recurring : all).map(({ ms }) => ms),
    rareTimeouts: all.filter(({ recurs }) => !recurs),
    patience: timeouts.patience,
    clockReaders: timeouts.clockReaders,
    windows,
    events: kernel.log.count,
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
