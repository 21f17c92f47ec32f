/** A drop-down menu of checkboxes that filters the diagram. */

import { element } from './dom';

/**
 * Fills a drop-down menu with one checkbox per value.
 * @param onChange receives the unchecked values
 * @param signal removes the document's click listener when aborted
 */
export function mountFilterMenu<T>(
  menu: HTMLDetailsElement,
  all: readonly (readonly [value: T, name: string])[],
  onChange: (hidden: ReadonlySet<T>) => void,
  signal: AbortSignal,
): void {
  const hidden = new Set<T>();
  const boxes = all.map(([value, name]) => {
    return checkBox(name, (isChecked) => {
      if (isChecked) hidden.delete(value);
      else hidden.add(value);
      every.box.checked = hidden.size === 0;
      onChange(hidden);
    });
  });
  const every = checkBox('All', (isChecked) => {
    for (const { box } of boxes) box.checked = isChecked;
    for (const [value] of all) {
      if (isChecked) hidden.delete(value);
      else hidden.add(value);
    }
    onChange(hidden);
  });
  menu.querySelector('div')!.replaceChildren(...[every, ...boxes].map(({ label }) => label));
  menu.addEventListener('keydown', ({ key }) => {
    if (key !== 'Escape') return;
    menu.open = false;
    menu.querySelector('summary')!.focus();
  });
  const closeOutside = ({ target }: Event) => {
    if (!menu.contains(target as Node)) menu.open = false;
  };
  document.addEventListener('click', closeOutside, { signal });
}

function checkBox(name: string, onChange: (isChecked: boolean) => void) {
  const box = element('input', '');
  box.type = 'checkbox';
  box.checked = true;
  box.addEventListener('change', () => {
    onChange(box.checked);
  });
  return { box, label: element('label', '', box, name) };
}
