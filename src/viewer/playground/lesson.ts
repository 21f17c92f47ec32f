/** A lesson is a scenario whose opening comment explains an idea, and lists what to try. */

import { element } from '../ui/dom';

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
  const tasks = lesson.tasks.map((task) => element('li', '', ...withCode(task)));
  panel.replaceChildren(element('p', '', ...withCode(lesson.idea)), element('ol', '', ...tasks));
}

function withCode(text: string): (string | Node)[] {
  return text.split('`').map((part, i) => (i % 2 === 0 ? part : element('code', '', part)));
}
