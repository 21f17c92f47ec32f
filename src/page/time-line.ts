/** The timeline of the whole run: faults, operations, latency, suspicions and removals. */

import { sum } from 'd3-array';
import { scaleLinear } from 'd3-scale';
import { momentInWords } from '../scenario/time-words';
import { countInWords, membersLane, operationsLane, STEP } from './count-lanes';
import { part } from './elements';
import { faultLane } from './fault-lane';
import { tickInWords } from './in-words';
import type { Lane } from './lane';
import { type Latencies, latenciesOf, latencyLane, medianOf } from './latency-lane';
import { layOutLegend } from './legend';
import { OUTCOMES } from './outcomes';
import { type Pen, penOn } from './pen';
import type { Outcome, ShownRun } from './shown-run';
import { COUNTED, type Counts, countsOf } from './time-counts';
import { hintOn } from './time-hint';
import { namedMoments, type TimeScale } from './time-scale';

/** Side margin in pixels: half the slider's thumb, so that the timeline aligns with the slider. */
const EDGE = 8;
const AXIS = 22;

/** Maximum number of faults listed in the screen reader label. */
const FAULTS_TOLD = 6;

export class TimeLine {
  private x: TimeScale = scaleLinear();
  private counts: Counts | undefined;
  private readonly latencies: Latencies;

  /** @param canvas its parent element must also contain the current-time marker */
  constructor(
    private readonly canvas: HTMLCanvasElement,
    private readonly run: ShownRun,
    private readonly outcome: Outcome,
  ) {
    this.latencies = latenciesOf(outcome.columns);
    hintOn(canvas, (x) => this.whatIsAt(x));
  }

  /** Converts an x coordinate to ticks. */
  momentAt(x: number): number {
    return this.x.invert(x);
  }

  /** Redraws the timeline at the current width of its parent. */
  draw(): void {
    const { columns, faults } = this.outcome;
    const { durationTicks, tickMicros } = this.run.scenario;
    const inner = Math.max(STEP, this.canvas.parentElement!.clientWidth - 2 * EDGE);
    this.x = scaleLinear([0, durationTicks], [EDGE, EDGE + inner]).clamp(true);
    const counts = countsOf(columns, (durationTicks * STEP) / inner, Math.ceil(inner / STEP));
    this.counts = counts;
    const lanes = [
      ...(faults.length === 0 ? [] : [faultLane(faults)]),
      ...(OUTCOMES.some((name) => sum(counts[name]) > 0) ? [operationsLane(counts)] : []),
      ...(this.latencies.ticks.length === 0 ? [] : [latencyLane(this.latencies, tickMicros)]),
      membersLane(counts),
    ];
    this.drawLanes(lanes);
    const names = lanes.flatMap((lane) => lane.names.map(([text]) => text));
    const told = faults.slice(0, FAULTS_TOLD).map(({ text }) => text);
    this.canvas.setAttribute('aria-label', [...names, ...told].join(', '));
  }

  private drawLanes(lanes: readonly Lane[]): void {
    const place = this.canvas.parentElement!;
    const legends = lanes.map(({ names }) => layOutLegend(names, EDGE, place.clientWidth - EDGE));
    const pen = penOn(this.canvas, sum([...legends, ...lanes], ({ height }) => height) + AXIS);
    const marker: string[] = [];
    let top = 0;
    for (const [i, { height, draw }] of lanes.entries()) {
      const legend = legends[i]!;
      legend.draw(pen, top);
      // Keep the current-time marker from crossing the legend.
      marker.push(`#0000 ${top}px ${top + legend.height}px`);
      top += legend.height;
      draw(pen, this.x, top);
      marker.push(`var(--accent) ${top}px ${top + height}px`);
      top += height;
    }
    drawAxis(pen, this.x, this.run.scenario.tickMicros, top);
    part(place, 'marker').style.background = `linear-gradient(${marker.join()})`;
  }

  /**
   * Returns the tooltip lines for an x coordinate: time, counts, median latency and active faults.
   */
  private whatIsAt(x: number): string[] {
    const { tickMicros } = this.run.scenario;
    const bar = Math.floor((x - EDGE) / STEP);
    const [from, to] = [bar, bar + 1].map((one) => this.momentAt(EDGE + one * STEP)) as [
      number,
      number,
    ];
    const counted = COUNTED.flatMap((name) => {
      const count = this.counts?.[name][bar] ?? 0;
      return count === 0 ? [] : [countInWords(name, count)];
    });
    const { ends, ticks } = this.latencies;
    const took = ticks.filter((_, i) => ends[i]! >= from && ends[i]! < to);
    const faults = this.outcome.faults.filter((fault) => fault.from < to && fault.to >= from);
    return [
      momentInWords(Math.floor(this.momentAt(x)), tickMicros),
      counted.join(', '),
      took.length === 0 ? '' : `latency: ${medianOf(took, tickMicros)}`,
      ...faults.map(({ text }) => text),
    ].filter((line) => line !== '');
  }
}

function drawAxis(
  { context, colour, width }: Pen,
  x: TimeScale,
  tickMicros: number | undefined,
  top: number,
): void {
  context.strokeStyle = colour('line');
  context.fillStyle = colour('muted');
  context.beginPath();
  context.moveTo(EDGE, top + 0.5);
  context.lineTo(width - EDGE, top + 0.5);
  for (const tick of namedMoments(x, 100)) {
    context.moveTo(x(tick), top);
    context.lineTo(x(tick), top + 4);
    const text = tickInWords(tick, tickMicros);
    const half = context.measureText(text).width / 2;
    const middle = Math.min(Math.max(x(tick), half), width - half);
    context.fillText(text, middle - half, top + 13);
  }
  context.stroke();
}
