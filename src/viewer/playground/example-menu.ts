/** The menu of example scenarios embedded in the page. */

import { element } from '../ui/dom';
import type { Draft } from './draft';

/** Menu headings by subdirectory of `testcases`. The `course` group holds the `.conf` files. */
const GROUPS: Readonly<Record<string, string>> = {
  '': 'Scenarios',
  course: 'Course test cases',
  anomalies: 'Anomalies and their fixes',
  twins: 'Misconfigured variants',
};
/**
 * The example that opens by default. It quickly shows a stale read, which the user can fix by
 * setting the read quorum to `r: 3`.
 */
const FIRST = 'anomalies/S01-stale-read.fault.yaml';

/** Scenario texts by path relative to `testcases`. */
export type ExampleTexts = Readonly<Record<string, string>>;

export class ExampleMenu {
  /** The menu entry that is selected when the text matches no example. */
  private readonly changed = element('option', '');

  constructor(
    private readonly texts: ExampleTexts,
    private readonly menu: HTMLSelectElement,
    onChoose: (file: string) => void,
  ) {
    this.changed.value = '';
    this.changed.hidden = true;
    menu.replaceChildren(
      this.changed,
      ...Object.entries(GROUPS).map(([group, label]) => {
        const created = element('optgroup', '');
        created.label = label;
        const files = Object.keys(this.texts).filter((file) => groupOf(file) === group);
        created.append(...files.map((file) => this.optionOf(file)));
        return created;
      }),
    );
    menu.addEventListener('change', () => {
      onChoose(menu.value);
    });
  }

  get first(): Draft {
    return { file: FIRST, text: this.textOf(FIRST)!, seed: '1' };
  }

  textOf(file: string): string | undefined {
    return Object.hasOwn(this.texts, file) ? unwrapComments(this.texts[file]!) : undefined;
  }

  /** Selects the menu entry that matches the editor's text. */
  choose({ file, text }: Draft): void {
    this.changed.textContent = `${shortName(file)} (modified)`;
    this.menu.value = text === this.textOf(file) ? file : '';
  }

  private optionOf(file: string): HTMLOptionElement {
    const [, name] = /^name: (.*)$/m.exec(this.textOf(file)!) ?? [];
    const words = name === undefined ? shortName(file) : `${shortName(file)}: ${name}`;
    const option = element('option', '', words);
    option.value = file;
    return option;
  }
}

/** Joins the lines of each paragraph, so that the editor can wrap it to its own width. */
function unwrapComments(text: string): string {
  return text.replace(/\n(?<=^# \S.{70,}\n)#(?= \S)/gm, '');
}

function groupOf(file: string): string {
  return file.endsWith('.conf') ? 'course' : file.replace(/\/?[^/]*$/, '');
}

function shortName(file: string): string {
  return file.replace(/^.*\//, '').replace(/\.(yaml|conf)$/, '');
}
