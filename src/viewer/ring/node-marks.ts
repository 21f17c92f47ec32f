/** Draws the nodes and clients inside the ring. Each state has a shape and a word of its own. */

import type { TokenRing } from '../../hash-table/ring/placement/token-ring';
import { type Address, nodeName } from '../../host/base/address';
import type { NodeState } from '../data/cluster-state';
import { svg } from '../ui/dom';
import { formatShare, hueStyle } from './arcs';
import { type LabelLine, Labels } from './labels';
import { BAND_WIDTH, type RingLayout } from './layout';

export interface RingNode {
  readonly node: Address;
  readonly zone?: string | undefined;
  readonly state: NodeState | 'cut off' | 'joining' | 'leaving';
  /** What the viewpoint holds against the node, such as `suspected`, or an empty string. */
  readonly doubt: string;
  /** For a replica of the selected key: its index, and whether it has the latest value. */
  readonly replica?: { readonly rank: number; readonly holds: boolean } | undefined;
}

export interface NodeScene {
  readonly nodes: readonly RingNode[];
  /** The angle of each node's token, if each has exactly one. */
  readonly tokens?: ReadonlyMap<Address, number> | undefined;
  readonly ring?: TokenRing | undefined;
  readonly selected?: Address | undefined;
}

export const STATE_COLORS: Readonly<Record<RingNode['state'], string>> = {
  up: 'good',
  down: 'bad',
  paused: 'open',
  'cut off': 'cut',
  'not started': 'muted',
  joining: 'muted',
  leaving: 'muted',
};

const ROLES = ['primary', 'secondary', 'tertiary'];
/** The smallest radius in pixels at which a node's name fits into it. */
const NAMED_RADIUS = 9.5;
/** The smallest radius at which its share of the ring fits as well. */
const ROOMY_RADIUS = 17;
/** In a larger cluster, only the nodes that stand out get a label. */
const LABELS_MAX = 12;
const CLIENT_LABELS_MAX = 8;
/** A label should be this many times further from other nodes than from its own, best first. */
const MARGINS = [1.4, 1.15, 1.03];
const BADGE_RADIUS = 7.5;

export function roleOf(rank: number): string {
  return ROLES[rank] ?? `replica ${rank + 1}`;
}

/** The marks of fixed nodes on a fixed ring. Only those that look different are replaced. */
export class NodeMarks {
  /** The parts that never change. */
  readonly fixed: readonly SVGElement[];
  readonly members = svg('g', {});
  private readonly drawn: { mark: SVGElement; look: string }[] = [];

  constructor(
    private readonly layout: RingLayout,
    scene: NodeScene,
  ) {
    const { nodes, tokens } = scene;
    this.fixed = [
      ...(tokens
        ? nodes.map((each) => drawToken(layout, each, tokens.get(each.node)!, scene))
        : []),
      ...layout.clients.map((client) => drawClient(layout, client)),
    ];
  }

  update(scene: NodeScene): void {
    for (const [i, shown] of scene.nodes.entries()) {
      const { node, state, doubt, replica } = shown;
      const look = [state, doubt, node === scene.selected, replica?.rank, replica?.holds].join();
      const old = this.drawn[i];
      if (old?.look === look) continue;
      const mark = drawNode(this.layout, shown, scene);
      if (old === undefined) this.members.append(mark);
      else old.mark.replaceWith(mark);
      this.drawn[i] = { mark, look };
    }
  }
}

export function drawLabels(layout: RingLayout, scene: NodeScene): SVGElement[] {
  const { nodes, selected } = scene;
  const { nodeRadius, markRadius, points, angles } = layout;
  const labels = new Labels(layout, -1, [...points.values()], markRadius);
  const offset = badgeOffset(nodeRadius);
  for (const { node, replica } of nodes) {
    const { x, y } = points.get(node)!;
    if (replica !== undefined && nodeRadius >= NAMED_RADIUS)
      labels.avoid({ x: x + offset, y: y - offset }, BADGE_RADIUS);
  }
  const weightOf = ({ node, state, doubt, replica }: RingNode) =>
    4 * Number(state !== 'up' && state !== 'not started') +
    2 * Number(node === selected || replica !== undefined) +
    Number(doubt !== '');
  const labeled = nodes
    .filter((each) => nodes.length <= LABELS_MAX || weightOf(each) > 0)
    .sort((a, b) => weightOf(b) - weightOf(a))
    .slice(0, LABELS_MAX);
  for (const each of labeled) {
    const lines = linesOf(each, scene, nodeRadius);
    if (lines.length === 0) continue;
    const place = (some: readonly LabelLine[], margin: number) =>
      labels.place(some, points.get(each.node)!, angles.get(each.node)!, margin);
    // A narrower label, with the name on a line of its own, may still fit beside the node.
    const [[text, style], ...rest] = lines as [LabelLine, ...LabelLine[]];
    const narrow = [...text.split(/(?<=^\S+) /).map((part): LabelLine => [part, style]), ...rest];
    const isBeside =
      nodeRadius >= NAMED_RADIUS &&
      MARGINS.some((margin) => place(lines, margin) ?? place(narrow, margin));
    if (!isBeside && !place(lines, 0)) place(lines.slice(0, 1), 0);
  }
  return labels.elements;
}

function titleOf(shown: RingNode, scene: NodeScene): string {
  const lines = linesOf(shown, { ...scene, tokens: undefined }, 0);
  return lines.map(([text]) => text).join(', ');
}

/** Returns the facts about a node that a disc of this radius has no room for. */
function linesOf(shown: RingNode, { ring, tokens }: NodeScene, radius: number): LabelLine[] {
  const { node, zone, state, doubt, replica } = shown;
  const isOwner = ring?.ownerOf(node) !== undefined;
  const isOutside = ring !== undefined && !isOwner && state === 'up' && doubt === '';
  const isSmall = radius < NAMED_RADIUS;
  const hasShare = isOwner && tokens === undefined && radius < ROOMY_RADIUS;
  const lines: LabelLine[] = [
    [
      state === 'up' ? '' : state,
      state === 'not started' ? 'muted' : `strong ${STATE_COLORS[state]}`,
    ],
    [doubt, 'open'],
    [replica && isSmall ? roleOf(replica.rank) : '', 'accent'],
    [isOutside ? 'not on the ring' : '', 'muted'],
    [hasShare ? `owns ${formatShare(ring, node)}` : '', 'muted'],
    [zone ?? '', 'muted'],
  ];
  const [first, ...rest] = lines.filter(([text]) => text !== '');
  // A label can end up nearer to a neighbor, so it begins with the name.
  if (first !== undefined) return [[`${nodeName(node)} ${first[0]}`, first[1]], ...rest];
  return isSmall ? [[nodeName(node), 'strong']] : [];
}

/** Marks a node's token on the band, and leads from there to the node, which may have had to make room. */
function drawToken(
  layout: RingLayout,
  { node }: RingNode,
  turn: number,
  { ring }: NodeScene,
): SVGElement {
  const { radius, orbit, nodeRadius } = layout;
  const angle = layout.angles.get(node)!;
  const edge = radius - BAND_WIDTH / 2;
  const isOwner = ring?.ownerOf(node) !== undefined;
  const start = layout.coordinates(turn, isOwner ? radius + BAND_WIDTH / 2 : ring ? edge : radius);
  const d = `M${start}L${layout.coordinates(turn, edge - 2)}L${layout.coordinates(angle, orbit + nodeRadius + 2)}L${layout.coordinates(angle, orbit)}`;
  const style = hueStyle(node);
  return svg('path', {
    class: `token ${isOwner ? 'owned' : ''}`,
    d,
    style,
    'data-token': nodeName(node),
  });
}

function drawNode(layout: RingLayout, shown: RingNode, scene: NodeScene): SVGElement {
  const { node, state, doubt, replica } = shown;
  const r = layout.nodeRadius;
  const { x, y } = layout.points.get(node)!;
  const isNamed = r >= NAMED_RADIUS;
  const parts = [svg('title', {}, titleOf(shown, scene))];
  const halo = r + Math.min(4, r / 3);
  if (node === scene.selected)
    parts.push(svg('circle', { class: 'chosen', r: Math.max(layout.markRadius, r + 4) }));
  if (doubt !== '') parts.push(svg('circle', { class: 'doubt', r: halo }));
  parts.push(svg('circle', { class: 'disc', r, 'stroke-width': Math.min(2, r / 4) }));
  const d = signOf(state, isNamed ? r : Math.max(r, 5));
  if (d !== undefined) parts.push(svg('path', { class: 'sign', d }));
  const { ring, tokens } = scene;
  const hasShare = ring?.ownerOf(node) !== undefined && tokens === undefined && r >= ROOMY_RADIUS;
  const font = { 'font-size': Math.min(hasShare ? 12 : 13, 0.82 * r), y: hasShare ? -5 : 0 };
  if (isNamed) parts.push(svg('text', font, nodeName(node)));
  if (hasShare) parts.push(svg('text', { class: 'share', y: 6.5 }, formatShare(ring, node)));
  if (replica !== undefined && !isNamed) parts.push(svg('circle', { class: 'walk', r: r + 1 }));
  if (replica !== undefined && isNamed) {
    const offset = badgeOffset(r);
    const badge = {
      class: `badge ${replica.holds ? 'holds' : ''}`,
      transform: `translate(${offset} ${-offset})`,
    };
    parts.push(
      svg(
        'g',
        badge,
        svg('circle', { r: BADGE_RADIUS }),
        svg('text', {}, String(replica.rank + 1)),
      ),
    );
  }
  const attributes = { transform: `translate(${x} ${y})`, style: hueStyle(node) };
  return svg(
    'g',
    {
      class: d === undefined ? 'member' : 'member signed',
      'data-node': nodeName(node),
      'data-state': state,
      ...attributes,
    },
    ...parts,
  );
}

/** Returns how far above and to the right of a node's center its number as a replica is. */
function badgeOffset(nodeRadius: number): number {
  return 0.6 * nodeRadius + 5;
}

/** Returns the path of a cross for a node that is down, bars for a pause, or a slash for a cut. */
function signOf(state: RingNode['state'], radius: number): string | undefined {
  const c = 0.7 * radius;
  if (state === 'down') return `M${-c} ${-c}L${c} ${c}M${-c} ${c}L${c} ${-c}`;
  if (state === 'paused') return `M${-c / 2} ${-c}V${c}M${c / 2} ${-c}V${c}`;
  return state === 'cut off' ? `M${-radius} ${radius}L${radius} ${-radius}` : undefined;
}

function drawClient({ points, clients }: RingLayout, client: Address): SVGElement {
  const { x, y } = points.get(client)!;
  const isNamed = clients.length <= CLIENT_LABELS_MAX;
  const half = isNamed ? 10 : 3;
  const box = svg('rect', { x: -half, y: -half, width: 2 * half, height: 2 * half, rx: 2 });
  const name = svg(isNamed ? 'text' : 'title', {}, nodeName(client));
  return svg('g', { class: 'client', transform: `translate(${x} ${y})` }, box, name);
}
