/** The tooltip that follows the mouse over the timeline. */

import { element } from '../ui/dom';

/**
 * Shows a tooltip while the mouse is over the canvas.
 * @param linesAt returns the tooltip lines for an x coordinate, starting with the time
 */
export function attachTooltip(canvas: HTMLCanvasElement, linesAt: (x: number) => string[]): void {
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
