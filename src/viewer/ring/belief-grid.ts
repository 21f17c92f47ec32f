/** The grid of who believes what: a row for each observer, and a column for each member. */

import { type Address, nodeName } from '../../host/base/address';
import type { Belief, ClusterState } from '../data/cluster-state';
import { type DrawingContext, prepareCanvas } from '../ui/canvas';
import type { Point } from './layout';

export interface GridNode {
  readonly node: Address;
  /** Whether the node is up, and no peer doubts it. */
  readonly isQuiet: boolean;
}

export const GRID_NODES_MAX = 100;

// Sizes in pixels.
const LEFT = 34;
const TOP = 18;
const CELL = { width: 40, height: 22 };
/** The height of all rows together, for a few nodes and for many. */
const HEIGHT = { few: 110, many: 240 };
/** The smallest cell that has a sign. Smaller cells still differ in lightness. */
const SIGNED = 8;

const CELLS: Readonly<Record<Belief, { fill: string; ink: string; sign: string; words: string }>> =
  {
    alive: { fill: 'alive', ink: 'good', sign: '•', words: 'believes that # is alive' },
    suspected: { fill: 'suspect', ink: 'on-suspect', sign: '?', words: 'suspects #' },
    removed: { fill: 'gone', ink: 'paper', sign: '×', words: 'has removed #' },
    unknown: { fill: 'raised', ink: 'muted', sign: '', words: 'has not heard of #' },
  };

export class BeliefGrid {
  private nodes: readonly Address[] = [];
  private cell = CELL;

  constructor(
    private readonly canvas: HTMLCanvasElement,
    private readonly state: ClusterState,
  ) {
    canvas.addEventListener('pointermove', ({ offsetX: x, offsetY: y }) => {
      canvas.title = this.describe({ x, y });
    });
  }

  /** @param selected the observer whose row is outlined */
  draw(all: readonly GridNode[], selected: Address | undefined): void {
    const { state } = this;
    const shown = all
      .toSorted((a, b) => Number(a.isQuiet) - Number(b.isQuiet))
      .slice(0, GRID_NODES_MAX);
    const nodes = (this.nodes = shown.map(({ node }) => node).sort((a, b) => a - b));
    const count = nodes.length;
    const side = (this.canvas.parentElement!.clientWidth - LEFT - 2) / nodes.length;
    const width = Math.min(CELL.width, side);
    const height = Math.min(
      CELL.height,
      side,
      Math.max(HEIGHT.few / count, Math.min(15, HEIGHT.many / count)),
    );
    this.cell = { width, height };
    const pen = prepareCanvas(this.canvas, Math.ceil(TOP + height * nodes.length + 2));
    const { context, color } = pen;
    const gap = height < SIGNED ? 0 : Math.min(2, height / 8);
    context.textAlign = 'center';
    context.font = `bold ${Math.min(13, height)}px system-ui, sans-serif`;
    for (const [row, observer] of nodes.entries()) {
      if (!state.isRunning(observer)) continue;
      const beliefs = nodes.map((member) =>
        member === observer ? undefined : state.beliefOf(observer, member),
      );
      for (let column = 0, next = 1; column < count; column = next++) {
        const belief = beliefs[column];
        if (belief === undefined) continue;
        // Without gaps, equal neighbors are one rectangle. A large grid then takes few.
        while (gap === 0 && beliefs[next] === belief) next++;
        const { fill, ink, sign } = CELLS[belief];
        const x = LEFT + column * width;
        const y = TOP + row * height;
        context.fillStyle = color(fill);
        context.fillRect(x + gap / 2, y + gap / 2, (next - column) * width - gap, height - gap);
        // Text is slow to draw, and most cells of a large grid are of live members.
        if (height < (belief === 'alive' ? 1.5 * SIGNED : SIGNED)) continue;
        context.fillStyle = color(ink);
        context.fillText(sign, x + width / 2, y + height / 2 + 1);
      }
    }
    this.drawNames(pen);
    const row = nodes.indexOf(selected ?? 0);
    if (row < 0) return;
    context.strokeStyle = color('accent');
    context.lineWidth = 1.5;
    context.strokeRect(1, TOP + row * height, LEFT + nodes.length * width - 1, height);
  }

  observerAt(y: number): Address | undefined {
    return this.nodes[Math.floor((y - TOP) / this.cell.height)];
  }

  private drawNames({ context, color, width: right }: DrawingContext): void {
    const { nodes, state } = this;
    const { width, height } = this.cell;
    context.font = '11px system-ui, sans-serif';
    const nameWidth = context.measureText(nodeName(nodes.at(-1) ?? 1)).width + 4;
    for (const [i, node] of nodes.entries()) {
      const y = TOP + (i + 0.5) * height;
      context.fillStyle = color('muted');
      const x = LEFT + (i + 0.5) * width;
      if (i % Math.ceil(nameWidth / width) === 0 && x + nameWidth / 2 <= right)
        context.fillText(nodeName(node), x, TOP / 2);
      if (i % Math.ceil(12 / height) === 0) context.fillText(nodeName(node), LEFT / 2, y);
      if (!state.isRunning(node) && height > SIGNED)
        context.fillText(state.stateOf(node), LEFT + (nodes.length * width) / 2, y);
    }
  }

  private describe({ x, y }: Point): string {
    const observer = this.observerAt(y);
    const member = this.nodes[Math.floor((x - LEFT) / this.cell.width)];
    if (observer === undefined || member === undefined || observer === member) return '';
    const words = this.state.isRunning(observer)
      ? CELLS[this.state.beliefOf(observer, member)].words.replace('#', nodeName(member))
      : 'is not running';
    return `${nodeName(observer)} ${words}`;
  }
}
