/**
 * Measures events per CPU second for a scenario with clients and faults, at each event recording
 * level. Runs in a child process after a warm-up.
 */

import { Application } from '../src/experiment/application';
import { loadScenario } from '../src/io/load-scenario';
import { EventLogWriter } from '../src/history/event-log';
import { History } from '../src/history/history';
import type { EventSink } from '../src/node/base/events';
import { inChild } from './child';
import { switchFingerprintOff } from './without-fingerprint';

/** The recording levels. The `--events` variants format the event log but do not write it. */
export const VARIANTS = [
  'no fingerprint',
  'no history',
  'outcomes',
  'protocol',
  'messages',
  '--events outcomes',
  '--events messages',
] as const;
export type Variant = (typeof VARIANTS)[number];

/** The numbers of warm-up seeds and of measured seeds. */
const WARM_UP = 3;
const SEEDS = 6;

export interface EventRate {
  readonly eventsPerSecond: number;
  readonly runsPerSecond: number;
}

/** @param times the factor by which to lengthen the scenario */
export function measureEvents(file: string, variant: Variant, times = 1): EventRate {
  return inChild('events', [file, variant, String(times)]) as EventRate;
}

/** The child process's entry point. */
export function scenarioEventsChild([file, variant, times]: readonly string[]): EventRate {
  if (variant === 'no fingerprint') switchFingerprintOff();
  const run = (seed: string) => once(file!, variant as Variant, Number(times), seed);
  const seeds = Math.max(1, Math.round(SEEDS / Number(times)));
  for (let seed = 1; seed <= WARM_UP; seed++) once(file!, variant as Variant, 1, `warm-up ${seed}`);
  const before = process.cpuUsage();
  let events = 0;
  for (let seed = 1; seed <= seeds; seed++) events += run(String(seed));
  const { user, system } = process.cpuUsage(before);
  const seconds = (user + system) / 1e6;
  return { eventsPerSecond: events / seconds, runsPerSecond: seeds / seconds };
}

/** Runs one seed and returns the number of events. */
function once(file: string, variant: Variant, times: number, seed: string): number {
  const read = loadScenario(file, { seed });
  const { durationTicks, workload } = read;
  const lastTick = durationTicks * times - 1;
  const isBusy = 'clients' in workload;
  const clients = isBusy ? { clients: { ...workload.clients, lastTick } } : {};
  const longer = { durationTicks: lastTick + 1, workload: { ...workload, ...clients } };
  const scenario = times === 1 ? read : { ...read, ...longer };
  const application = new Application(scenario, seed, sinksOf(variant, seed));
  application.advance();
  return application.simulation.log.count;
}

function sinksOf(variant: Variant, seed: string): EventSink[] {
  switch (variant) {
    case 'no fingerprint':
    case 'no history':
      return [];
    case '--events outcomes':
    case '--events messages': {
      const level = variant === '--events outcomes' ? 'outcomes' : 'messages';
      const header = { scenario: 'bench', seed, level } as const;
      return [new EventLogWriter(header, Infinity, () => undefined)];
    }
    default:
      return [new History(variant)];
  }
}
