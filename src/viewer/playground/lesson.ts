/** A lesson is a scenario whose opening comment explains an idea, and lists what to try. */

import { element, link } from '../ui/dom';
import type { OpeningState } from '../view-state';
import type { ViewerOutcome } from '../worker/protocol';

/** At this tick, a lesson's keys are stored, gossip is in flight, and no fault has begun. */
const START = 6100;
/** An edit, a point in time such as `at 8 s`, and code. A duration, such as `for 8 s`, is plain text. */
const MARKUP =
  /([Cc]hange `[^`]+` to `[^`]+`|(?<=\b(?:[Aa]t|to|[Bb]y|[Ff]rom)\s)[\d.]+\ss\b|`[^`]+`)/;

export interface Lesson {
  readonly idea: string;
  readonly tasks: readonly string[];
  /** The text below the comment. */
  readonly scenario: string;
}

export function parseLesson(text: string): Lesson {
  const [comment] = /^(#.*\n)*/.exec(text)!;
  const [idea, ...tasks] = comment
    .split(/^# \d\. /m)
    .map((part) => part.replace(/^#/gm, '').replace(/\s+/g, ' ').trim());
  return { idea: idea!, tasks, scenario: text.slice(comment.length) };
}

/** A lesson opens just before its first fault, with its first key selected. */
export function openLesson({ columns }: ViewerOutcome): OpeningState {
  return { moment: START, key: columns.keys[1] ?? '' };
}

export interface LessonActions {
  /** Goes to a time such as `35 s`. */
  readonly goTo: (time: string) => void;
  /** Replaces the scenario's text. */
  readonly edit: (text: string) => void;
}

/** Shows a lesson. On a narrow screen, the style sheet shows only the part whose tab is selected. */
export class LessonPanel {
  /** The text of the scenario, or undefined while its run is not ready. */
  private text: string | undefined;
  /** Each link, and the words that it needs to find in the scenario. */
  private readonly links = new Map<HTMLElement, string>();

  constructor(
    private readonly panel: HTMLElement,
    private readonly actions: LessonActions,
  ) {}

  show(lesson: Lesson | undefined): void {
    this.panel.hidden = lesson === undefined;
    this.links.clear();
    if (lesson === undefined) return;
    const idea = element('p', 'part', ...this.format(lesson.idea));
    const tasks = lesson.tasks.map((task) => element('li', 'part', ...this.format(task)));
    const parts = [idea, ...tasks];
    const select = (index: number) => {
      for (const [i, part] of parts.entries()) {
        part.classList.toggle('current', i === index);
        tabs[i]!.ariaPressed = String(i === index);
      }
    };
    const tabs = parts.map((_, i) => {
      const tab = element('button', '', i === 0 ? 'Idea' : `Step ${i}`);
      tab.addEventListener('click', () => {
        select(i);
      });
      return tab;
    });
    select(0);
    this.panel.replaceChildren(element('div', 'tabs', ...tabs), idea, element('ol', '', ...tasks));
  }

  /** @param text the text of the scenario, or undefined while its run is not ready */
  enable(text: string | undefined): void {
    this.text = text;
    for (const [button, needed] of this.links)
      button.ariaDisabled = String(!text?.includes(needed));
  }

  private format(text: string): (string | Node)[] {
    // A number stays on the line of its unit.
    const parts = text.replace(/(?<=\d) (?=s\b)/g, '\u00a0').split(MARKUP);
    return parts.map((part, i) => {
      if (i % 2 === 0) return part;
      const [, code, replacement] = /`(.+?)`(?: to `(.+)`)?/.exec(part) ?? [];
      if (code === undefined)
        return this.link(part, '', () => {
          this.actions.goTo(part.replace('\u00a0', ' '));
        });
      if (replacement === undefined) return element('code', '', code);
      return this.link(part.replaceAll('`', ''), ` ${code}`, () => {
        this.actions.edit(this.text!.replace(` ${code}`, ` ${replacement}`));
      });
    });
  }

  private link(words: string, needed: string, action: () => void): HTMLElement {
    const button = link(words, () => {
      if (button.ariaDisabled !== 'true') action();
    });
    this.links.set(button, needed);
    return button;
  }
}
