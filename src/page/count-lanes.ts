/** Timeline lanes for operations (stacked bars by outcome) and for suspicions and removals. */

import { max, range, sum } from 'd3-array';
import { scaleLinear } from 'd3-scale';
import { stack } from 'd3-shape';
import { figure } from './in-words';
import type { Lane, Named } from './lane';
import { OUTCOME_COLORS, OUTCOMES } from './outcomes';
import type { Counted, Counts } from './time-counts';

/** Distance between bars in pixels. It also determines the time span of a bucket. */
export const STEP = 3;
const BARS = 40;
const MARK = 7;

const COLOURS: Readonly<Record<Counted, string>> = {
  ...OUTCOME_COLORS,
  suspected: 'open',
  removed: 'bad',
};

/** Formats a count for the legend, such as `2 failed`. */
export function countInWords(name: Counted, count: number): string {
  const words = {
    ok: 'ok',
    notFound: 'key not found',
    exists: 'already exists',
    fail: 'failed',
    unknown: 'unknown',
    suspected: count === 1 ? 'suspicion' : 'suspicions',
    removed: count === 1 ? 'removal' : 'removals',
  };
  return `${figure(count)} ${words[name]}`;
}

function named(counts: Counts, name: Counted): Named {
  const total = sum(counts[name]);
  return [countInWords(name, total), total === 0 ? 'line' : COLOURS[name]];
}

export function operationsLane(counts: Counts): Lane {
  const bars = range(counts.ok.length);
  const most = max(bars, (bar) => sum(OUTCOMES, (name) => counts[name][bar]!))!;
  const height = scaleLinear([0, most], [0, BARS]);
  const stacked = stack<number, Counted>()
    .keys(['fail', 'unknown', 'exists', 'notFound', 'ok'])
    .value((bar, name) => {
      const count = counts[name][bar]!;
      // A minimum height keeps a single operation visible next to hundreds.
      return count === 0 ? 0 : Math.max(3, height(count));
    })(bars);
  // A zero count is worth showing only for the three outcomes that every workload can have.
  const listed = OUTCOMES.filter(
    (name) => (name !== 'notFound' && name !== 'exists') || sum(counts[name]) > 0,
  );
  return {
    names: [['operations'], ...listed.map((name) => named(counts, name))],
    height: BARS + 4,
    draw: ({ context, colour }, x, top) => {
      const bottom = top + BARS + 4;
      for (const outcome of stacked) {
        context.fillStyle = colour(COLOURS[outcome.key]);
        for (const [bar, [low, high]] of outcome.entries()) {
          context.fillRect(x(0) + bar * STEP, bottom - high, STEP - 1, high - low);
        }
      }
    },
  };
}

export function membersLane(counts: Counts): Lane {
  const names = ['suspected', 'removed'] as const;
  return {
    names: names.map((name) => named(counts, name)),
    height: names.length * MARK,
    draw: ({ context, colour }, x, top) => {
      for (const [row, name] of names.entries()) {
        context.fillStyle = colour(COLOURS[name]);
        for (const [bar, count] of counts[name].entries()) {
          if (count > 0) context.fillRect(x(0) + bar * STEP, top + row * MARK, 2, MARK - 1);
        }
      }
    },
  };
}
