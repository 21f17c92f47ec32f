/** Finds the values of a run that a failure's message names, and the steps that are about them. */

import { wordsIn } from '../format/payload';

interface HasValues {
  readonly values: ReadonlySet<string>;
}

/**
 * In "key9 has version 0", `key9` is the subject, and `0` matters only beside it. A subject is the
 * value that shares steps with the most other cited values, and a name is preferred to a number.
 * @returns the cited values, and those of each step that has a subject
 */
export function citedValues<Step extends HasValues>(
  message: string,
  steps: readonly Step[],
): { cited: string[]; related: Map<Step, string[]> } {
  const words = new Set(wordsIn(message));
  const isCited = (value: string) =>
    words.has(value) || (wordsIn(value).length > 1 && message.includes(value));
  const cited = [...new Set(steps.flatMap(({ values }) => [...values]))].filter(isCited);
  const own = new Map(steps.map((step) => [step, cited.filter((each) => step.values.has(each))]));
  const companions = new Map(cited.map((value) => [value, new Set<string>()]));
  for (const values of own.values())
    for (const value of values) for (const other of values) companions.get(value)!.add(other);
  const names = cited.filter((value) => !/^([\d.]+|true|false|null)$/.test(value));
  const ranked = (names.length > 0 ? names : cited).toSorted(
    (a, b) =>
      companions.get(b)!.size - companions.get(a)!.size || message.indexOf(a) - message.indexOf(b),
  );
  const subjects: string[] = [];
  for (const value of ranked)
    if (!subjects.some((subject) => companions.get(subject)!.has(value))) subjects.push(value);
  const related = [...own].filter(([, values]) => values.some((each) => subjects.includes(each)));
  return { cited: [...new Set([...subjects, ...cited])], related: new Map(related) };
}
