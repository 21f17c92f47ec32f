/**
 * The timeline of the whole run, in two parts: an overview of the faults and what followed from
 * them, and charts of operations, latency and queues.
 */

import { sum } from 'd3-array';
import { scaleLinear } from 'd3-scale';
import { formatTime } from '../../common/time-format';
import { formatCount, isSparse, milestonesLane, operationsLane, BAR_PITCH } from './count-lanes';
import { findPart, element } from '../ui/dom';
import { faultLane } from './fault-lane';
import { formatAxisTime } from '../ui/format';
import type { Lane } from './lane';
import { type Latencies, latenciesOf, latencyLane, formatMedian } from './latency-lane';
import { layOutLegend } from './legend';
import { formatQueues, longestQueues, queueLane } from './queue-lane';
import type { Series } from './series-lane';
import { OUTCOMES } from '../data/outcomes';
import { type DrawingContext, prepareCanvas } from '../ui/canvas';
import type { ViewerOutcome, ViewerRun } from '../worker/protocol';
import { COUNTED, type TimelineCounts, countByBucket } from '../data/time-counts';
import { describeStabilization, stabilizationLanes } from './stabilization-lanes';
import { storeEventLanes } from './store-event-lanes';
import { axisTicks, type TimeScale } from '../ui/time-scale';

/** Side margin in pixels: half the slider's thumb, so that the timeline aligns with the slider. */
const EDGE = 8;
const AXIS = 22;

/** Maximum number of faults listed in the screen reader label. */
const LABEL_FAULTS_MAX = 6;

export class Timeline {
  private x: TimeScale = scaleLinear();
  private readonly queues: readonly Series[];
  private counts: TimelineCounts | undefined;
  private readonly latencies: Latencies;

  /**
   * Creates the timeline of a run.
   * @param canvases the overview and the charts; the parent of each also has a current-time marker
   * @param onClick receives the time that the user has clicked
   */
  constructor(
    private readonly canvases: readonly [HTMLCanvasElement, HTMLCanvasElement],
    private readonly run: ViewerRun,
    private readonly outcome: ViewerOutcome,
    onClick: (moment: number) => void,
  ) {
    this.latencies = latenciesOf(outcome.columns);
    this.queues = longestQueues(outcome.queues ?? []);
    for (const canvas of canvases) {
      attachTooltip(canvas, (x) => this.tooltipLines(x));
      canvas.addEventListener('click', ({ offsetX }) => {
        onClick(this.timeAt(offsetX));
      });
    }
  }

  /** Moves the line that marks the current time. */
  mark(moment: number): void {
    const share = String(moment / this.run.scenario.durationTicks);
    for (const { parentElement } of this.canvases)
      findPart(parentElement!, 'marker').style.setProperty('--at', share);
  }

  /** Converts an x coordinate to ticks. */
  private timeAt(x: number): number {
    return this.x.invert(x);
  }

  /** Redraws the timeline at the current width of its parent. */
  draw(): void {
    const { columns, faults, stabilization } = this.outcome;
    const { durationTicks, tickMicros } = this.run.scenario;
    const [overview, charts] = this.canvases;
    const inner = Math.max(BAR_PITCH, overview.parentElement!.clientWidth - 2 * EDGE);
    this.x = scaleLinear([0, durationTicks], [EDGE, EDGE + inner]).clamp(true);
    const counts = countByBucket(
      columns,
      (durationTicks * BAR_PITCH) / inner,
      Math.ceil(inner / BAR_PITCH),
    );
    this.counts = counts;
    const hasLatencies = this.latencies.ticks.length > 0 && !isSparse(counts);
    const outline = [
      ...(faults.length === 0 ? [] : [faultLane(faults)]),
      ...(this.run.scenario.cluster.nodes === 0 ? [] : [milestonesLane(counts)]),
    ];
    const faultLabels = faults.slice(0, LABEL_FAULTS_MAX).map(({ text }) => text);
    this.drawLanes(overview, outline, faultLabels);
    const lanes = [
      ...storeEventLanes(columns),
      ...(OUTCOMES.some((name) => sum(counts[name]) > 0) ? [operationsLane(counts)] : []),
      ...(hasLatencies ? [latencyLane(this.latencies, tickMicros)] : []),
      ...(this.queues.length === 0
        ? []
        : [queueLane(this.queues, this.run.scenario.cluster.nodes)]),
      ...(stabilization ? stabilizationLanes(stabilization) : []),
    ];
    charts.parentElement!.hidden = lanes.length === 0;
    this.drawLanes(charts, lanes, []);
  }

  /** @param more what a screen reader says besides the legends */
  private drawLanes(canvas: HTMLCanvasElement, lanes: readonly Lane[], more: string[]): void {
    const container = canvas.parentElement!;
    const labels = lanes.flatMap((lane) => lane.names.map(([text]) => text));
    canvas.setAttribute('aria-label', [...labels, ...more].join(', '));
    const legends = lanes.map(({ names }) =>
      layOutLegend(names, EDGE, container.clientWidth - EDGE),
    );
    const pen = prepareCanvas(canvas, sum([...legends, ...lanes], ({ height }) => height) + AXIS);
    const marker: string[] = [];
    let top = 0;
    for (const [i, { height, draw }] of lanes.entries()) {
      const legend = legends[i]!;
      legend.draw(pen, top);
      // Make the vertical line that marks the current time transparent where it crosses the legend.
      marker.push(`#0000 ${top}px ${top + legend.height}px`);
      top += legend.height;
      draw(pen, this.x, top);
      marker.push(`var(--accent) ${top}px ${top + height}px`);
      top += height;
    }
    drawAxis(pen, this.x, this.run.scenario.tickMicros, top);
    findPart(container, 'marker').style.background = `linear-gradient(${marker.join()})`;
  }

  /**
   * Returns the tooltip lines for an x coordinate: time, counts, median latency and active faults.
   */
  private tooltipLines(x: number): string[] {
    const { tickMicros } = this.run.scenario;
    const bar = Math.floor((x - EDGE) / BAR_PITCH);
    const [from, to] = [bar, bar + 1].map((one) => this.timeAt(EDGE + one * BAR_PITCH)) as [
      number,
      number,
    ];
    const counted = COUNTED.flatMap((name) => {
      const count = this.counts?.[name][bar] ?? 0;
      return count === 0 ? [] : [formatCount(name, count)];
    });
    const { stabilization } = this.outcome;
    const { ends, ticks } = this.latencies;
    const latenciesInBucket = ticks.filter((_, i) => ends[i]! >= from && ends[i]! < to);
    const faults = this.outcome.faults.filter((fault) => fault.from < to && fault.to >= from);
    return [
      formatTime(Math.floor(this.timeAt(x)), tickMicros),
      counted.join(', '),
      ...(stabilization ? describeStabilization(stabilization, from, to) : []),
      latenciesInBucket.length === 0
        ? ''
        : `latency: ${formatMedian(latenciesInBucket, tickMicros)}`,
      formatQueues(this.queues, to),
      ...faults.map(({ text }) => text),
    ].filter((line) => line !== '');
  }
}

function drawAxis(
  { context, color, width }: DrawingContext,
  x: TimeScale,
  tickMicros: number | undefined,
  top: number,
): void {
  context.strokeStyle = color('line');
  context.fillStyle = color('muted');
  context.beginPath();
  context.moveTo(EDGE, top + 0.5);
  context.lineTo(width - EDGE, top + 0.5);
  for (const tick of axisTicks(x, 100)) {
    context.moveTo(x(tick), top);
    context.lineTo(x(tick), top + 4);
    const text = formatAxisTime(tick, tickMicros);
    const half = context.measureText(text).width / 2;
    const middle = Math.min(Math.max(x(tick), half), width - half);
    context.fillText(text, middle - half, top + 13);
  }
  context.stroke();
}

/**
 * Shows a tooltip while the mouse is over the canvas.
 * @param linesAt returns the tooltip lines for an x coordinate, starting with the time
 */
function attachTooltip(canvas: HTMLCanvasElement, linesAt: (x: number) => string[]): void {
  const hint = element('div', 'hint');
  // Hide the tooltip from screen readers, which read the slider and the canvas label instead.
  hint.ariaHidden = 'true';
  hint.hidden = true;
  canvas.after(hint);
  canvas.addEventListener('pointermove', ({ offsetX, pointerType }) => {
    if (pointerType !== 'mouse') return;
    hint.hidden = false;
    hint.style.left = `${offsetX}px`;
    hint.classList.toggle('before', offsetX > canvas.clientWidth / 2);
    const lines = linesAt(offsetX).map((line) => element('p', '', line));
    hint.replaceChildren(element('div', '', ...lines));
  });
  canvas.addEventListener('pointerleave', () => {
    hint.hidden = true;
  });
}
