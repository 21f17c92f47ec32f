/** Keeps Space and the arrow keys for the player while the user works with a pointer. */

/** An open filter menu keeps the focus, because Escape closes it. */
const CONTROLS = ':is(button, summary, select, input[type=checkbox]):not(.menu[open] *)';

/** A control that was reached with the keyboard keeps the focus, and so its keys. */
export function releaseFocusAfterClicks(signal: AbortSignal): void {
  let isPointer = false;
  const options = { signal, capture: true };
  addEventListener('pointerdown', () => (isPointer = true), options);
  addEventListener('keydown', () => (isPointer = false), options);
  const release = ({ type, target }: Event) => {
    const focused = document.activeElement;
    // A click on a list only opens it.
    if (type === 'click' && (target as Element).closest('select') !== null) return;
    if (isPointer && focused instanceof HTMLElement && focused.matches(CONTROLS)) focused.blur();
  };
  addEventListener('click', release, { signal });
  addEventListener('change', release, { signal });
}
