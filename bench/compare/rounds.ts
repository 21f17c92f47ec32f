/** Measures two builds in alternation. */

import { median } from '../report';
import { BenchError } from './builds';

export interface Measurement {
  readonly seconds: number;
  /** The peak resident set size, if the case measures it. */
  readonly megabytes?: number;
  /** A summary of the results, if they must be the same in every run of both builds. */
  readonly output?: string;
}

/**
 * Returns table cells: the median time of each build, the median and range of the rounds' ratios,
 * the median ratio of memory, and whether the outputs were compared.
 * @throws BenchError if the outputs differ
 */
export function compare(
  base: () => Measurement,
  current: () => Measurement,
  rounds: number,
): string[] {
  const pairs = Array.from({ length: rounds }, (_, round) =>
    // The order alternates, so that a drift in the machine's speed favors neither build.
    round % 2 === 0 ? { before: base(), after: current() } : { after: current(), before: base() },
  );
  const outputs = new Set(pairs.flatMap(({ before, after }) => [before.output, after.output]));
  if (outputs.size > 1) {
    throw new BenchError(
      `The runs are not comparable, because their results differ:\n${[...outputs].join('\n')}`,
    );
  }
  const ratios = pairs.map(({ before, after }) => after.seconds / before.seconds);
  const memory = pairs.map(({ before, after }) => after.megabytes! / before.megabytes!);
  const timeOf = (side: 'before' | 'after') =>
    `${Number(median(pairs.map((pair) => pair[side].seconds)).toPrecision(3))} s`;
  return [
    timeOf('before'),
    timeOf('after'),
    median(ratios).toFixed(2),
    `${Math.min(...ratios).toFixed(2)} to ${Math.max(...ratios).toFixed(2)}`,
    memory.some(Number.isNaN) ? '–' : median(memory).toFixed(2),
    outputs.has(undefined) ? '–' : 'identical',
  ];
}
