/** Draws the keys outside the band, and the way from the selected key to its replicas. */

import type { Address } from '../../host/base/address';
import { svg } from '../ui/dom';
import { Labels } from './labels';
import { BAND_WIDTH, type Point, type RingLayout } from './layout';

export interface KeyScene {
  /** The angle of each key. */
  readonly keys: ReadonlyMap<string, number>;
  readonly selected: string;
  /** The angle of the token of the selected key's last replica. */
  readonly walkEnd: number | undefined;
  /** The replicas to connect with the selected key, if the band is too dense to lead to them. */
  readonly connected: readonly Address[];
}

/** With more keys, they are dots, and only the selected one has its name. */
const NAMES_MAX = 24;
const CHARACTERS_MAX = 12;
const SELECTED_RADIUS = 7;
/** The distance of a key from the middle of the band, in pixels. */
const OFFSET = BAND_WIDTH / 2 + 8;

export function pointOfKey(layout: RingLayout, turn: number): Point {
  return layout.at(turn, layout.radius + OFFSET);
}

export function shorten(key: string, length = CHARACTERS_MAX): string {
  return key.length > length ? `${key.slice(0, length - 1)}…` : key;
}

export function drawKeys(layout: RingLayout, scene: KeyScene): SVGElement[] {
  const { keys, selected } = scene;
  const isFew = keys.size <= NAMES_MAX;
  const points = new Map(Array.from(keys, ([key, turn]) => [key, pointOfKey(layout, turn)]));
  const labels = new Labels(layout, 1, [...points.values()], SELECTED_RADIUS - 1);
  const selectedFirst = [...keys].sort(
    ([a], [b]) => Number(b === selected) - Number(a === selected),
  );
  const marks = selectedFirst.map(([key, turn]) => {
    const style = key === selected ? 'accent strong' : 'muted';
    const r = key === selected ? SELECTED_RADIUS : isFew ? 4.5 : 2;
    const { x, y } = points.get(key)!;
    const d = `M${x - r} ${y}l${r} ${-r}l${r} ${r}l${-r} ${r}z`;
    if (isFew || key === selected)
      labels
        .place([[shorten(key), style]], points.get(key)!, turn)
        ?.setAttribute('data-names', key);
    return svg('path', { class: `key-mark ${style}`, d, 'data-key': key }, svg('title', {}, key));
  });
  return [...drawWalk(layout, scene), ...labels.elements, ...marks.reverse()];
}

function drawWalk(
  layout: RingLayout,
  { keys, selected, walkEnd, connected }: KeyScene,
): SVGElement[] {
  const turn = keys.get(selected);
  if (turn === undefined || walkEnd === undefined) return [];
  const radius = layout.radius + OFFSET;
  const end = walkEnd < turn ? walkEnd + 1 : walkEnd;
  const back = end - 7 / (2 * Math.PI * radius);
  const at = (angle: number, distance: number) => layout.coordinates(angle, distance);
  const head =
    back > turn ? `M${at(back, radius - 4)}L${at(end, radius)}L${at(back, radius + 4)}` : '';
  const start = at(turn, layout.radius - BAND_WIDTH / 2);
  const edge = at(turn, layout.radius + BAND_WIDTH / 2);
  const lines = connected.map((node) => {
    const { x, y } = layout.points.get(node)!;
    return `M${start}Q${at(turn, layout.orbit / 3)} ${x} ${y}`;
  });
  return [
    svg('path', {
      class: 'walk',
      d: `M${connected.length > 0 ? start : edge}L${at(turn, radius)}${layout.arc(turn, end, radius)}${head}`,
    }),
    svg('path', { class: 'walk dotted', d: lines.join('') }),
  ];
}
