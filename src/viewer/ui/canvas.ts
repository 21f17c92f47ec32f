/** Canvas helpers: device pixel scaling, theme colors and text measurement. */

export interface DrawingContext {
  readonly context: CanvasRenderingContext2D;
  readonly width: number;
  readonly height: number;
  /** Returns the value of the CSS color variable `--name`. */
  readonly color: (name: string) => string;
}

const FONT = '12px system-ui, sans-serif';

const measuringContext = document.createElement('canvas').getContext('2d')!;
measuringContext.font = FONT;

/**
 * Returns the width of `text` in pixels. It can be called before the target canvas has been sized.
 */
export function measureText(text: string): number {
  return measuringContext.measureText(text).width;
}

/** Clears a canvas and sizes it to `height` and to the width of its parent. */
export function prepareCanvas(canvas: HTMLCanvasElement, height: number): DrawingContext {
  const width = canvas.parentElement!.clientWidth;
  const scale = devicePixelRatio;
  const across = Math.round(width * scale);
  const down = Math.round(height * scale);
  const context = canvas.getContext('2d')!;
  // Resizing reallocates the bitmap, which is slow, so do it only when the size has changed.
  if (canvas.width !== across || canvas.height !== down) {
    canvas.width = across;
    canvas.height = down;
    canvas.style.height = `${height}px`;
  }
  context.setTransform(scale, 0, 0, scale, 0, 0);
  context.clearRect(0, 0, width, height);
  context.font = FONT;
  context.textBaseline = 'middle';
  const styles = getComputedStyle(canvas);
  const colorCache = new Map<string, string>();
  const color = (name: string) =>
    colorCache.getOrInsertComputed(name, () => styles.getPropertyValue(`--${name}`));
  return { context, width, height, color };
}

/** Truncates `text` with an ellipsis to fit in `width` pixels. */
export function fitText(context: CanvasRenderingContext2D, text: string, width: number): string {
  if (context.measureText(text).width <= width) return text;
  let length = Math.min(text.length, Math.floor(width / 4));
  while (length > 0 && context.measureText(`${text.slice(0, length)}…`).width > width) length--;
  return length < 3 ? '' : `${text.slice(0, length)}…`;
}
