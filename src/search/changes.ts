/** Describes how a shrunk scenario came to differ from the one that the user wrote. */

import { WIDTH } from '../analysis/explain/format/wrap-line';
import { wrapWords } from '../common/word-wrap';
import { toFileObject } from '../scenario/formats/yaml/write';
import type { Scenario } from '../scenario/model/scenario';

/** Lists of which only the length is reported. */
const COUNTED = ['faults', 'operations', 'announcements', 'apps', 'schedule'];

export function changeLines(written: Scenario, generated: Scenario, shrunk: Scenario): string[] {
  const fieldsOf = (scenario: Scenario) => {
    const { cluster, ...others } = toFileObject({
      ...scenario,
      expect: [],
      expectFailure: [],
    }) as Fields;
    return { ...(cluster as Fields), ...others };
  };
  const paragraph = (who: string, from: Scenario, to: Scenario) => {
    const changes = differences(fieldsOf(from), fieldsOf(to), '');
    const words = changes.map((change, i) => change + (i < changes.length - 1 ? ', ' : '.'));
    return words.length === 0
      ? []
      : wrapWords([`${who} changed `, ...words], WIDTH, { indent: '  ', splitsLongWords: true });
  };
  return [
    ...paragraph('The search', written, generated),
    ...paragraph('Shrinking', generated, shrunk),
  ];
}

type Fields = Readonly<Record<string, unknown>>;

function differences(before: Fields, after: Fields, prefix: string): string[] {
  // The other settings of a workload come and go with its clients.
  const keys =
    'clients' in before === 'clients' in after
      ? Object.keys({ ...before, ...after })
      : ['clients', 'operations'];
  return keys.flatMap((key) => {
    const [a, b] = [before[key], after[key]];
    if (isMap(a) && isMap(b)) return differences(a, b, `${prefix}${key}.`);
    const [from, to] = [a, b].map((value) => {
      if (COUNTED.includes(key)) return (value as unknown[] | undefined)?.length ?? 0;
      return JSON.stringify(value ?? 'unset').replaceAll('"', '');
    });
    return from === to ? [] : `${prefix}${key} ${from!} → ${to!}`;
  });
}

function isMap(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
