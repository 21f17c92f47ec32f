/** DOM helpers. Strings are always inserted as text, never parsed as HTML. */

export function byId(id: string): HTMLElement {
  return document.getElementById(id)!;
}

/**
 * Finds an element inside `view` by class name. Ids cannot be used, because a page may show two
 * runs with the same markup.
 */
export function findPart(view: HTMLElement, name: string): HTMLElement {
  return view.querySelector<HTMLElement>(`.${name}`)!;
}

export function element<K extends keyof HTMLElementTagNameMap>(
  tag: K,
  className: string,
  ...content: readonly (string | Node)[]
): HTMLElementTagNameMap[K] {
  const created = document.createElement(tag);
  created.className = className;
  created.append(...content);
  return created;
}

export function svg(
  name: string,
  { style, ...attributes }: Readonly<Record<string, string | number>>,
  ...content: readonly (string | Node)[]
): SVGElement {
  const created = document.createElementNS('http://www.w3.org/2000/svg', name);
  for (const [key, value] of Object.entries(attributes)) created.setAttribute(key, String(value));
  // The page's content security policy forbids the `style` attribute.
  if (style !== undefined) created.style.cssText = String(style);
  created.append(...content);
  return created;
}

/**
 * Replaces an element's children. If a button had focus, focuses the new button with the same text.
 */
export function replaceKeepingFocus(container: Element, ...content: readonly Node[]): void {
  const { activeElement } = document;
  const focusedText = container.contains(activeElement) ? activeElement!.textContent : undefined;
  container.replaceChildren(...content);
  if (focusedText === undefined) return;
  const again = [...container.querySelectorAll('button')].find(
    (each) => each.textContent === focusedText,
  );
  again?.focus({ preventScroll: true });
}

/** Creates a button styled as a link. */
export function link(text: string, onClick: () => void): HTMLButtonElement {
  const created = element('button', 'link', text);
  created.type = 'button';
  created.addEventListener('click', onClick);
  return created;
}

/** Whether a key press is Enter, and does not just confirm the text of an input method. */
export function isEnter(event: KeyboardEvent): boolean {
  // Safari ends the composition before it sends the key, which then has only this code to show for it.
  // eslint-disable-next-line @typescript-eslint/no-deprecated
  return event.key === 'Enter' && !event.isComposing && event.keyCode !== 229;
}

/** Centers an element in its pane if it is hidden. `scrollIntoView` would also move the page. */
export function reveal(target: Element | null, pane: Element): void {
  if (target === null) return;
  const box = target.getBoundingClientRect();
  const frame = pane.getBoundingClientRect();
  if (box.top < frame.top || box.bottom > frame.bottom)
    pane.scrollTop += box.top - frame.top - Math.max(0, frame.height - box.height) / 2;
  if (box.right > frame.right) pane.scrollLeft += box.right - frame.right;
}
