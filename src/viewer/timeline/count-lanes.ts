/**
 * The timeline's bar charts: operations by outcome, and the times of suspicions, removals and
 * copies.
 */

import { max, range, sum } from 'd3-array';
import { scaleLinear } from 'd3-scale';
import { stack } from 'd3-shape';
import { formatNumber } from '../ui/format';
import type { Lane, LegendItem } from './lane';
import { OUTCOME_COLORS, OUTCOMES } from '../data/outcomes';
import { type CountedKind, MARKED, type TimelineCounts } from '../data/time-counts';

/** Distance between bars in pixels. It also determines the time span that each bar covers. */
export const BAR_PITCH = 3;
const BAR_HEIGHT = 40;
const MARK_HEIGHT = 7;
const SPARSE_BARS_MAX = 10;

const COLORS: Readonly<Record<CountedKind, string>> = {
  ...OUTCOME_COLORS,
  suspected: 'open',
  removed: 'bad',
  copied: 'mismatch',
};
/** The signs are those of the grid of beliefs and of repair messages. */
const SIGNS = { suspected: '?', removed: '×', copied: '■' };
const SIGN_SIZE = 11;

/** Formats a count for the legend, such as `2 failed`. */
export function formatCount(name: CountedKind, count: number): string {
  const words = {
    ok: 'ok',
    notFound: 'key not found',
    exists: 'already exists',
    mismatch: 'cas mismatch',
    fail: 'failed',
    unknown: 'unknown',
    suspected: count === 1 ? 'suspicion' : 'suspicions',
    removed: count === 1 ? 'removal' : 'removals',
    copied: count === 1 ? 'copy' : 'copies',
  };
  return `${formatNumber(count)} ${words[name]}`;
}

function legendItem(counts: TimelineCounts, name: CountedKind): LegendItem {
  const total = sum(counts[name]);
  return [formatCount(name, total), total === 0 ? 'line' : COLORS[name]];
}

/** Whether operations end at so few times that charts of their rate and latency would be empty. */
export function isSparse(counts: TimelineCounts): boolean {
  const isUsed = (bar: number) => OUTCOMES.some((name) => counts[name][bar]! > 0);
  return range(counts.ok.length).filter(isUsed).length <= SPARSE_BARS_MAX;
}

export function operationsLane(counts: TimelineCounts): Lane {
  const barHeight = isSparse(counts) ? MARK_HEIGHT : BAR_HEIGHT;
  const bars = range(counts.ok.length);
  const most = max(bars, (bar) => sum(OUTCOMES, (name) => counts[name][bar]!))!;
  const height = scaleLinear([0, most], [0, barHeight]);
  const stacked = stack<number, CountedKind>()
    .keys(['fail', 'unknown', 'mismatch', 'exists', 'notFound', 'ok'])
    .value((bar, name) => {
      const count = counts[name][bar]!;
      // Draw at least 3 pixels, so that one operation stays visible in a bar of hundreds.
      return count === 0 ? 0 : Math.max(3, height(count));
    })(bars);
  // Always list `ok`, `fail` and `unknown` in the legend; list other outcomes only if they
  // occurred.
  const listed = OUTCOMES.filter(
    (name) => ['ok', 'fail', 'unknown'].includes(name) || sum(counts[name]) > 0,
  );
  return {
    names: [['operations'], ...listed.map((name) => legendItem(counts, name))],
    height: barHeight + 4,
    draw: ({ context, color }, x, top) => {
      const bottom = top + barHeight + 4;
      for (const outcome of stacked) {
        context.fillStyle = color(COLORS[outcome.key]);
        for (const [bar, [low, high]] of outcome.entries()) {
          context.fillRect(x(0) + bar * BAR_PITCH, bottom - high, BAR_PITCH - 1, high - low);
        }
      }
    },
  };
}

export function milestonesLane(counts: TimelineCounts): Lane {
  const names = MARKED.filter((name) => name !== 'copied' || sum(counts[name]) > 0);
  const rows = names.filter((name) => sum(counts[name]) > 0);
  return {
    names: names.map((name) => [formatCount(name, sum(counts[name])), COLORS[name], SIGNS[name]]),
    height: rows.length * SIGN_SIZE + 2,
    draw: ({ context, color }, x, top) => {
      context.save();
      context.textAlign = 'center';
      context.font = `bold ${SIGN_SIZE}px system-ui, sans-serif`;
      for (const [row, name] of rows.entries()) {
        context.fillStyle = color(COLORS[name]);
        let lastBar = -Infinity;
        for (const [bar, count] of counts[name].entries()) {
          // Signs in adjacent bars would overlap.
          if (count === 0 || bar - lastBar < 2) continue;
          context.fillText(
            SIGNS[name],
            x(0) + (bar + 0.5) * BAR_PITCH,
            top + (row + 0.5) * SIGN_SIZE,
          );
          lastBar = bar;
        }
      }
      context.restore();
    },
  };
}
