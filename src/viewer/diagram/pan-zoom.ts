/** Pan and zoom gestures for the diagram: drag to pan; pinch or use Ctrl+wheel to zoom. */

import { scaleLinear } from 'd3-scale';
import { select } from 'd3-selection';
import { type D3ZoomEvent, zoom, zoomIdentity } from 'd3-zoom';
import type { TimeRange } from './fit-range';
import type { TimeScale } from '../ui/time-scale';

/** Maximum mouse movement, in pixels, that still counts as a click. */
const CLICK_DISTANCE = 4;

type Gesture = D3ZoomEvent<HTMLCanvasElement, undefined>;

export class TimeZoom {
  private readonly canvas;
  private readonly zoom = zoom<HTMLCanvasElement, undefined>();
  /**
   * Maps time to pixels when the whole run is visible. The zoom transform is relative to this
   * scale.
   */
  private whole: TimeScale = scaleLinear();
  private isGestureActive = false;

  /**
   * Attaches the gestures to a canvas. `least` and `most` bound the length of the visible range, in
   * ticks.
   * @param onRangeChange called with the new visible range during a gesture
   */
  constructor(
    canvas: HTMLCanvasElement,
    private readonly durationTicks: number,
    [least, most]: readonly [number, number],
    onRangeChange: (seen: TimeRange) => void,
  ) {
    this.canvas = select<HTMLCanvasElement, undefined>(canvas);
    this.zoom
      .filter(isZoomGesture)
      .scaleExtent([durationTicks / most, durationTicks / least])
      .clickDistance(CLICK_DISTANCE)
      .on('start', () => {
        this.isGestureActive = true;
      })
      .on('zoom', ({ transform, sourceEvent }: Gesture) => {
        if (sourceEvent === null) return;
        const [from = 0, to = 0] = transform.rescaleX(this.whole).domain();
        onRangeChange({ middle: (from + to) / 2, length: to - from });
      })
      .on('end', () => {
        this.isGestureActive = false;
      });
    this.canvas.call(this.zoom).on('dblclick.zoom', null);
  }

  /**
   * Updates the zoom transform to match the visible time range, which the zoom buttons and playback
   * can change without a gesture.
   */
  sync(x: TimeScale): void {
    if (this.isGestureActive) return;
    const [from = 0, to = 0] = x.domain();
    const [left = 0, right = 0] = x.range();
    this.whole = scaleLinear([0, this.durationTicks], [left, right]);
    const factor = this.durationTicks / (to - from);
    const area: [[number, number], [number, number]] = [
      [left, 0],
      [right, 1],
    ];
    this.zoom.extent(area).translateExtent(area);
    const seen = zoomIdentity.translate(left - factor * this.whole(from), 0).scale(factor);
    this.zoom.transform(this.canvas, seen);
  }
}

/**
 * Whether an input event should pan or zoom the diagram. One-finger touches and the wheel without
 * Ctrl scroll the page instead.
 */
function isZoomGesture(event: MouseEvent | TouchEvent | WheelEvent): boolean {
  if ('touches' in event) return event.touches.length > 1;
  return event.type === 'wheel' ? event.ctrlKey : event.button === 0;
}
