/** The geometry of the ring. An angle is a number of turns, clockwise from the top. */

import { greatestIndex, least } from 'd3-array';
import { pointRadial } from 'd3-shape';
import type { Address } from '../../host/base/address';

export interface Point {
  readonly x: number;
  readonly y: number;
}

// Sizes in pixels.
export const BAND_WIDTH = 18;
/** The room around the band, for keys and their names. */
const KEY_MARGIN = { x: 54, y: 40 };
const MARGIN = { x: 12, y: 24 };
const LEADER_LENGTH = 14;
const NODE_RADIUS_MAX = 18;
/** The share of their circle that the nodes may cover. With more, they would be far from their tokens. */
const COVERAGE = 0.72;
/** The room that a node has for its marks, relative to its diameter. */
const ELBOW_ROOM = 1.45;

export class RingLayout {
  /** The radius of the middle of the band, which has the arcs. */
  readonly radius: number;
  readonly nodeRadius: number;
  /** The radius of a node with the marks around it. */
  readonly markRadius: number;
  /** The radius of the circle of nodes, inside the band. */
  readonly orbit: number;
  /** The angle at which each node is drawn. */
  readonly angles: ReadonlyMap<Address, number>;
  /** The centers of the nodes and clients. */
  readonly points: ReadonlyMap<Address, Point>;

  /** @param turns the true angle of each node */
  constructor(
    readonly width: number,
    readonly height: number,
    turns: ReadonlyMap<Address, number>,
    readonly clients: readonly Address[],
    hasKeys: boolean,
  ) {
    const margin = hasKeys ? KEY_MARGIN : MARGIN;
    // The window can be one pixel wide while the browser takes a screenshot.
    this.radius = Math.max(60, Math.min(width / 2 - margin.x, height / 2 - margin.y));
    const room = this.radius - BAND_WIDTH / 2 - LEADER_LENGTH;
    const fitting = (COVERAGE * Math.PI * room) / (turns.size + COVERAGE * Math.PI);
    this.nodeRadius = Math.min(NODE_RADIUS_MAX, room / 7, fitting);
    this.markRadius = 1.4 * this.nodeRadius;
    this.orbit = room - this.nodeRadius;
    const gap = (ELBOW_ROOM * this.nodeRadius) / (Math.PI * this.orbit);
    this.angles = spread(turns, Math.min(gap, 0.85 / turns.size));
    const inner = clients.length === 1 ? 0 : this.orbit * 0.3;
    this.points = new Map([
      ...Array.from(this.angles, ([node, turn]) => [node, this.at(turn, this.orbit)] as const),
      ...clients.map((client, i) => [client, this.at(i / clients.length, inner)] as const),
    ]);
  }

  at(turn: number, radius: number): Point {
    const [x, y] = pointRadial(2 * Math.PI * turn, radius);
    return { x: this.width / 2 + x, y: this.height / 2 + y };
  }

  /** Returns the coordinates of a point as an SVG path writes them. */
  coordinates(turn: number, radius: number): string {
    const { x, y } = this.at(turn, radius);
    return `${x.toFixed(3)} ${y.toFixed(3)}`;
  }

  /** Returns the SVG path of a clockwise arc. */
  arc(from: number, to: number, radius: number): string {
    // One segment cannot be a full circle.
    const ends = to - from > 0.5 ? [(from + to) / 2, to] : [to];
    const segments = ends.map(
      (end) => `A${radius} ${radius} 0 0 1 ${this.coordinates(end, radius)}`,
    );
    return `M${this.coordinates(from, radius)}${segments.join('')}`;
  }
}

/**
 * Moves angles apart until neighbors are `gap` apart, by as little as possible and keeping their
 * order. Each run of crowded angles is centered on its mean.
 */
export function spread<T>(turns: ReadonlyMap<T, number>, gap: number): Map<T, number> {
  const sorted = [...turns].sort(([, a], [, b]) => a - b);
  // Open the circle at its widest gap.
  const widths = sorted.map(([, turn], i) => turn - (sorted[i - 1]?.[1] ?? sorted.at(-1)![1] - 1));
  const start = greatestIndex(widths) ?? 0;
  const line = [
    ...sorted.slice(start),
    ...sorted.slice(0, start).map(([item, turn]) => [item, turn + 1] as const),
  ];
  const runs: { sum: number; count: number }[] = [];
  const meanOf = ({ sum, count }: (typeof runs)[number]) => sum / count;
  for (const [i, [, turn]] of line.entries()) {
    const run = { sum: turn - i * gap, count: 1 };
    while (runs.length > 0 && meanOf(runs.at(-1)!) > meanOf(run)) {
      const { sum, count } = runs.pop()!;
      run.sum += sum;
      run.count += count;
    }
    runs.push(run);
  }
  const offsets = runs.flatMap((run) => Array<number>(run.count).fill(meanOf(run)));
  // Keep the two ends apart as well.
  const middle = (offsets[0]! + offsets.at(-1)!) / 2;
  const reach = (1 - line.length * gap) / 2;
  const clamp = (offset: number) => Math.max(middle - reach, Math.min(middle + reach, offset));
  return new Map(line.map(([item], i) => [item, clamp(offsets[i]!) + i * gap]));
}

/** Returns the item nearest to a click, unless it is out of reach. */
export function nearest<T>(
  points: Iterable<readonly [T, Point]>,
  { x, y }: Point,
  reach: number,
): T | undefined {
  const distanceOf = (point: Point) => Math.hypot(point.x - x, point.y - y);
  const found = least(points, ([, point]) => distanceOf(point));
  return found !== undefined && distanceOf(found[1]) < reach ? found[0] : undefined;
}
