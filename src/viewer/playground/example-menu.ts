/** The menu of example scenarios embedded in the page. */

import { element } from '../ui/dom';
import type { Draft } from './draft';
import { type Lesson, parseLesson } from './lesson';

const LESSONS = 'lessons/';
/** The menu's headings. An example is listed under the first whose pattern matches its path. */
const GROUPS: Readonly<Record<string, RegExp>> = {
  Lessons: new RegExp(`^${LESSONS}`),
  'Course test cases': /\.conf$/,
  'Nodes that fail, join and leave': /^(churn|crash-restart|detectors|growing|pause|scripted)\./,
  'Network faults': /^(capacity|duplicates|hold|loss|minority|one-way|rough)\./,
  'Replicas, clocks and disks': /^([\w-]*(replicas|clock|disk)[\w-]*|zones)\./,
  'Clients and load': /^([\w-]*(coordinator|retries)|cache|overload)\./,
  'Atomic operations and the production server': /^(atomic|production|commands|scripts)\b/,
  'Anomalies and their fixes': /^anomalies\//,
  'Misconfigured variants': /^twins\//,
  'Other scenarios': /^/,
};
/** The example that opens by default. */
const FIRST = 'lessons/1-gossip.yaml';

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
      ...Object.keys(GROUPS).flatMap((label) => {
        const created = element('optgroup', '');
        created.label = label;
        const files = Object.keys(this.texts).filter((file) => groupOf(file) === label);
        created.append(...files.map((file) => this.optionOf(file)));
        return files.length === 0 ? [] : created;
      }),
    );
    menu.addEventListener('change', () => {
      onChoose(menu.value);
    });
  }

  get first(): Draft {
    return { file: FIRST, text: this.textOf(FIRST)!, seed: '1' };
  }

  /** Returns the text to edit. The comment of a lesson is shown apart from it. */
  textOf(file: string): string | undefined {
    if (!Object.hasOwn(this.texts, file)) return undefined;
    return this.lessonOf(file)?.scenario ?? unwrapComments(this.texts[file]!);
  }

  lessonOf(file: string): Lesson | undefined {
    const isLesson = file.startsWith(LESSONS) && Object.hasOwn(this.texts, file);
    return isLesson ? parseLesson(this.texts[file]!) : undefined;
  }

  /** Selects the menu entry that matches the editor's text. */
  choose({ file, text }: Draft): void {
    this.changed.textContent = `${this.lessonOf(file) ? this.titleOf(file) : shortName(file)} (modified)`;
    this.menu.value = text === this.textOf(file) ? file : '';
  }

  private titleOf(file: string): string {
    const [, name] = /^name: (.*)$/m.exec(this.texts[file]!) ?? [];
    const short = shortName(file);
    if (name === undefined) return short;
    return file.startsWith(LESSONS) ? `Lesson ${parseInt(short)}: ${name}` : `${short}: ${name}`;
  }

  private optionOf(file: string): HTMLOptionElement {
    const option = element('option', '', this.titleOf(file));
    option.value = file;
    return option;
  }
}

/** Joins the lines of each paragraph, so that the editor can wrap it to its own width. */
function unwrapComments(text: string): string {
  return text.replace(/\n(?<=^# \S.{70,}\n)#(?= \S)/gm, '');
}

function groupOf(file: string): string {
  return Object.keys(GROUPS).find((label) => GROUPS[label]!.test(file))!;
}

function shortName(file: string): string {
  return file.replace(/^.*\//, '').replace(/\.(yaml|conf)$/, '');
}
