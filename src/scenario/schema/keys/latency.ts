/** Message latency: a constant or a distribution. */

import * as z from 'zod';
import type { Delay } from '../../../simulation/network/delay';
import type { Path } from '../core/tree';
import { withDescription, map } from '../core/zod-containers';
import { omitUndefined, mapDefined } from '../../../common/omit-undefined';
import { formatPercentage, type Time } from '../../../common/quantities';
import type { Ranged, ValueResolver } from '../core/value-resolver';
import {
  type KeyOptions,
  type TickFormatter,
  type ValueKind,
  documentedDefault,
} from '../core/value-kind';
import { duration, share, word } from '../core/scalar-kinds';

/** The parameters of each distribution. */
const DISTRIBUTIONS = {
  constant: ['delay'],
  uniform: ['min', 'max'],
  exponential: ['floor', 'mean'],
  tail: ['min', 'max', 'slowShare', 'slow'],
} as const;

export const constantLatency = duration('Constant delay of every message.').schema;
export const distributionKeys = {
  distribution: word('Distribution of delays.', ['constant', 'uniform', 'exponential', 'tail'])
    .schema,
  delay: duration('Delay of every message in the `constant` distribution.').schema,
  min: duration('Minimum delay in the `uniform` and `tail` distributions.').schema,
  max: duration('Maximum delay in the `uniform` distribution, and of normal messages in `tail`.')
    .schema,
  floor: duration('Minimum delay in the `exponential` distribution.').schema,
  mean: duration('Mean delay in the `exponential` distribution; may be a fraction of a tick.')
    .schema,
  slowShare: share('Percentage of messages that are slow in the `tail` distribution.').schema,
  slow: duration('Maximum delay of slow messages in the `tail` distribution.').schema,
};
const { distribution: name, ...parameters } = distributionKeys;
const latencySchema = z.union([constantLatency, map({ distribution: name }, parameters)]);

/**
 * Declares a latency setting. `inCourse` is its default, in ticks, for scenarios that use the
 * course's abstract ticks (`tick: course`).
 */
export function latency(
  description: string,
  { inCourse, ...about }: KeyOptions & { readonly inCourse?: number } = {},
): ValueKind<z.output<typeof latencySchema>, Delay> {
  return {
    description,
    about,
    form: { type: 'LatencySpec', shape: 'delay' },
    schema: withDescription(latencySchema, description, documentedDefault(about)),
    build: (found, { values }, path) => buildLatency(found, values, path),
    byDefault: ({ values }, path) => {
      if (about.default === undefined) return undefined;
      const isOfCourse = values.tickMicros === undefined && inCourse !== undefined;
      const ticks = isOfCourse ? inCourse : values.defaultTicks(path, String(about.default));
      return { distribution: 'constant', ticks };
    },
    write: writeLatency,
  };
}

export function buildLatency(
  document: z.output<typeof latencySchema>,
  values: ValueResolver,
  path: Path,
): Delay {
  if (!('distribution' in document)) {
    return { distribution: 'constant', ticks: values.ticks(document) };
  }
  const { distribution, ...all } = document;
  const { delay, min, max, floor, mean, slowShare, slow } = all;
  const wanted: readonly string[] = DISTRIBUTIONS[distribution];
  const keys = Object.keys(omitUndefined(all));
  for (const key of keys.filter((name) => !wanted.includes(name))) {
    const problem = `does not apply to ${distribution}, whose keys are ${wanted.join(', ')}`;
    values.report([...path, key], problem, [...path, 'distribution']);
  }
  const missing = wanted.filter((name) => !keys.includes(name));
  if (missing.length > 0) {
    const problem = `${distribution} needs ${missing.join(' and ')}`;
    values.report(path, problem, [...path, 'distribution']);
  }
  const ticks = (range: Ranged<Time> | undefined, least = 1) => {
    const found = mapDefined(range, (each) => values.ticks(each)) ?? least;
    if (found < least)
      values.report(range!.path, 'out of order: delays must satisfy min <= max <= slow');
    return found;
  };
  switch (distribution) {
    case 'constant':
      return { distribution, ticks: ticks(delay) };
    case 'uniform': {
      const minTicks = ticks(min);
      return { distribution, minTicks, maxTicks: ticks(max, minTicks) };
    }
    case 'exponential': {
      const floorTicks = ticks(floor);
      const meanTicks = mapDefined(mean, (found) => values.mean(found)) ?? floorTicks;
      if (meanTicks < floorTicks) values.report(mean!.path, 'must be at least `floor`');
      return { distribution, floorTicks, meanTicks };
    }
    case 'tail': {
      const minTicks = ticks(min);
      const maxTicks = ticks(max, minTicks);
      const share = mapDefined(slowShare, (found) => values.share(found)) ?? 0;
      const slowTicks = ticks(slow, maxTicks);
      return { distribution, minTicks, maxTicks, slowShare: share, slowTicks };
    }
  }
}

function writeLatency(delay: Delay, ticks: TickFormatter): object | string {
  switch (delay.distribution) {
    case 'constant':
      return ticks(delay.ticks);
    case 'uniform':
      return { distribution: 'uniform', min: ticks(delay.minTicks), max: ticks(delay.maxTicks) };
    case 'exponential': {
      const { floorTicks, meanTicks } = delay;
      return { distribution: 'exponential', floor: ticks(floorTicks), mean: ticks(meanTicks) };
    }
    case 'tail':
      return {
        distribution: 'tail',
        min: ticks(delay.minTicks),
        max: ticks(delay.maxTicks),
        slowShare: formatPercentage(delay.slowShare),
        slow: ticks(delay.slowTicks),
      };
  }
}
