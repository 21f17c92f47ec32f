/** A lesson is a scenario whose opening comment explains an idea, and lists what to try. */

import { element } from '../ui/dom';
import type { Opening } from './latest-run';

/** At this tick, a lesson's keys are stored, gossip is in flight, and no fault has begun. */
const START = 6150;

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

export function showLesson(panel: HTMLElement, lesson: Lesson | undefined): void {
  panel.hidden = lesson === undefined;
  if (lesson === undefined) return;
  const tasks = lesson.tasks.map((task) => element('li', '', ...formatted(task)));
  panel.replaceChildren(element('p', '', ...formatted(lesson.idea)), element('ol', '', ...tasks));
}

/** A lesson opens just before its first fault, with its first key selected. */
export const openLesson: Opening = (_, { columns }) => ({
  moment: START,
  key: columns.keys[1] ?? '',
});

function formatted(text: string): (string | Node)[] {
  // A number stays on the line of its unit.
  return text
    .replace(/(?<=\d) (?=s\b)/g, '\u00a0')
    .split('`')
    .map((part, i) => (i % 2 === 0 ? part : element('code', '', part)));
}
