/** Measures `run` on clusters of a realistic size. */

import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { usageOf } from '../command-usage';
import { formatNumber, IS_QUICK } from '../report';

export const SCALE_SCENARIOS = ['rolling-restart', 'production', 'preload', 'idle'] as const;
/** `lost-node` confirms gains, and nothing is tuned on it. */
export type ScaleScenario = (typeof SCALE_SCENARIOS)[number] | 'lost-node';

const KEYS = 100_000;

interface Results {
  readonly run: { fingerprint: string; scenario: { durationTicks: number; tickMicros: number } };
  readonly operations: { availability: { ended: number } };
}

/** @param build the directory of a built checkout */
export function runAtScale(
  name: ScaleScenario,
  build = '.',
  { keys = IS_QUICK ? 100 : KEYS, valueSize = '' } = {},
) {
  let text = readFileSync(`bench/scale/${name}.yaml`, 'utf8').replace(`${KEYS}`, `${keys}`);
  if (valueSize) text = text.replace('workload:', `$&\n  valueSize: ${valueSize}`);
  if (IS_QUICK) text = text.replace('100/s', '1/s').replace('3h', '3s');
  const command = [resolve(build, 'Application'), 'run', 'x.yaml', '--no-logs', '--json'];
  const { stdout, ...usage } = usageOf(command, { 'x.yaml': text });
  const { run, operations } = JSON.parse(stdout) as Results;
  return {
    ...usage,
    fingerprint: run.fingerprint,
    simulatedSeconds: (run.scenario.durationTicks * run.scenario.tickMicros) / 1e6,
    operations: operations.availability.ended,
  };
}

export function describeAtScale(name: ScaleScenario): string {
  const { seconds, megabytes, simulatedSeconds, operations } = runAtScale(name);
  const memory = `${formatNumber(megabytes)} MB`;
  if (name === 'preload') {
    const empty = runAtScale(name, '.', { keys: 1 });
    const micros = (1e6 * (seconds - empty.seconds)) / KEYS;
    const bytes = (2 ** 20 * (megabytes - empty.megabytes)) / KEYS;
    return `${formatNumber(micros)} µs and ${formatNumber(bytes)} bytes per key, ${memory}`;
  }
  const speed = `${formatNumber(simulatedSeconds / seconds, 1)} simulated s per s`;
  const cost =
    operations === 0 ? [] : `${formatNumber((1e6 * seconds) / operations)} µs per operation`;
  return [speed, cost, memory].flat().join(', ');
}

export function describeValueCost(name: ScaleScenario): string {
  const tiny = runAtScale(name);
  const large = runAtScale(name, '.', { valueSize: '1000B' });
  const ratio = (figure: 'seconds' | 'megabytes') => formatNumber(large[figure] / tiny[figure], 2);
  return `${ratio('seconds')} times the CPU time, ${ratio('megabytes')} times the memory`;
}
