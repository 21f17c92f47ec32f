/**
 * The picture of the ring. Arcs, nodes and labels are SVG images, each of which is redrawn only if it
 * has changed. Messages and timers move in every frame, on a canvas below them.
 */

import type { Address } from '../../host/base/address';
import { prepareCanvas } from '../ui/canvas';
import { element, svg } from '../ui/dom';
import type { MemberRow } from '../worker/member-timers';
import type { PlacedNode } from '../worker/protocol';
import { drawArcs } from './arcs';
import { drawKeys, type KeyScene, pointOfKey } from './key-marks';
import { nearest, type Point, RingLayout } from './layout';
import { drawMessages, nearestOnWay, type Traffic, type Way } from './messages';
import { drawLabels, NodeMarks, type NodeScene, type RingNode } from './node-marks';
import { drawPointers } from './pointer-arrows';
import { pointersOf } from './ring-pointers';
import { drawTimers } from './timer-arcs';

export interface RingScene extends NodeScene {
  readonly clients: readonly Address[];
  readonly keys?: KeyScene | undefined;
  /** A plug-in's own ring, which has pointers instead of arcs. */
  readonly placed?: readonly PlacedNode[] | undefined;
}

/** What a click selects: a host, a key, or a message by its `sent` event. */
export type Target = { node: Address | undefined } | { key: string } | { message: number };

/** How many pixels from a mark, and from the line behind a message, a click still selects it. */
const REACH = { mark: 24, line: 8 };

export class RingPicture {
  private readonly canvas = element('canvas', '');
  private readonly layers = {
    arcs: svg('g', {}),
    fixed: svg('g', {}),
    nodes: svg('g', {}),
    keys: svg('g', {}),
    labels: svg('g', {}),
  };
  private ways = new Map<number, Way>();
  /** What each layer was last drawn from, as JSON. */
  private readonly inputs = new Map<string, string>();
  private layout: RingLayout | undefined;
  private marks: NodeMarks | undefined;
  private scene: RingScene | undefined;

  /** @param box an element whose size comes from the style sheet */
  constructor(private readonly box: HTMLElement) {
    const { arcs, fixed, nodes, keys, labels } = this.layers;
    // The browser repaints a whole image, and the first two have thousands of shapes in a large cluster.
    const images = [[arcs, fixed], [nodes], [keys, labels]].map((each) => svg('svg', {}, ...each));
    box.replaceChildren(this.canvas, ...images);
  }

  /** @param scene the same object as before, if only the messages have changed */
  draw(scene: RingScene, traffic?: Traffic, timers: readonly MemberRow[] = []): void {
    const pen = prepareCanvas(this.canvas, this.box.clientHeight);
    const { width, height } = pen;
    if (scene !== this.scene || width !== this.layout?.width || height !== this.layout.height)
      this.drawLayers(scene, width, height);
    const layout = this.layout!;
    if (traffic !== undefined) {
      drawTimers(pen, layout, timers, traffic.moment);
      this.ways = drawMessages(pen, layout, traffic);
    }
    if (scene.placed !== undefined)
      drawPointers(pen, pointersOf(scene.placed), layout.points, layout.nodeRadius);
  }

  find(point: Point): Target {
    const { layout, scene } = this;
    if (layout === undefined) return { node: undefined };
    const hosts = Array.from(layout.points, ([node, at]) => [{ node }, at] as const);
    const keys = Array.from(
      scene?.keys?.keys ?? [],
      ([key, turn]) => [{ key }, pointOfKey(layout, turn)] as const,
    );
    const messages = (pointOf: (way: Way) => Point) =>
      Array.from(this.ways, ([message, way]) => [{ message }, pointOf(way)] as const);
    return (
      nearest(hosts, point, layout.markRadius) ??
      nearest<Target>([...hosts, ...keys, ...messages(({ here }) => here)], point, REACH.mark) ??
      // A moving message is hard to hit, but its line stays in place.
      nearest(
        messages((way) => nearestOnWay(way, point)),
        point,
        REACH.line,
      ) ?? { node: undefined }
    );
  }

  private drawLayers(scene: RingScene, width: number, height: number): void {
    this.scene = scene;
    const { nodes, tokens, ring, selected, clients, keys } = scene;
    const turns = tokens ?? new Map(nodes.map(({ node }, i) => [node, i / nodes.length]));
    if (this.hasChanged('layout', [width, height, [...turns]])) {
      this.layout = new RingLayout(width, height, turns, clients, keys !== undefined);
      for (const name of Object.keys(this.layers)) this.inputs.delete(name);
    }
    const layout = this.layout!;
    if (this.hasChanged('arcs', [ring?.checksum, selected]))
      this.layers.arcs.replaceChildren(...drawArcs(layout, ring, selected));
    if (this.hasChanged('keys', keys && { ...keys, keys: keys.keys.size }))
      this.layers.keys.replaceChildren(...(keys ? drawKeys(layout, keys) : []));
    if (this.hasChanged('nodes', [nodes.map(({ node, zone }) => [node, zone]), ring?.checksum])) {
      this.marks = new NodeMarks(layout, scene);
      this.layers.fixed.replaceChildren(...this.marks.fixed);
      this.layers.nodes.replaceChildren(this.marks.members);
      this.inputs.delete('states');
    }
    if (this.hasChanged('states', [nodes, selected])) {
      this.marks!.update(scene);
      this.layers.labels.replaceChildren(...drawLabels(layout, scene));
    }
  }

  private hasChanged(name: string, input: unknown): boolean {
    const text = JSON.stringify([input]);
    const isNew = text !== this.inputs.get(name);
    this.inputs.set(name, text);
    return isNew;
  }
}

/** Returns the scene of a plug-in's ring, in which a node that is up but is no member is joining. */
export function pluginScene(all: readonly RingNode[], placed: readonly PlacedNode[]): RingScene {
  const isMember = new Map(placed.map(({ node, successors }) => [node, successors.length > 0]));
  const hasMembers = placed.some(({ node }) => isMember.get(node));
  const nodes = all
    .filter(({ node }) => isMember.has(node))
    .map((each): RingNode => {
      const isJoining = hasMembers && each.state === 'up' && !isMember.get(each.node)!;
      return isJoining ? { ...each, state: 'joining' } : each;
    });
  const tokens = new Map(placed.map(({ node, position }) => [node, position]));
  return { nodes, tokens, placed, clients: [] };
}
