/** Describes how a generated or shrunk scenario came to differ from the one that the user wrote. */

import { describeKnobs } from '../../analysis/summary/describe-knobs';
import { WIDTH } from '../../analysis/wrap-line';
import { escapeControlCharacters } from '../../common/input-error';
import { pluralize } from '../../common/pluralize';
import { wrapWords } from '../../common/word-wrap';
import { stepsThatBeginFaults } from '../../explain/cause/removable-steps';
import { toFileObject } from '../../scenario/formats/yaml/write';
import type { Scenario } from '../../scenario/model/scenario';
import { kindOf } from '../../scenario/model/fault-traits';

/** Lists of which only the length is reported. */
const COUNTED = ['faults', 'operations', 'announcements', 'apps', 'steps', 'knobs'];

/** Says what the generation of faults changed in a scenario, and which kinds of step it added. */
export function generationLines(written: Scenario, generated: Scenario): string[] {
  const checks = [written, generated].map(({ expect }) => expect.length);
  const added = generated.faults.filter(({ id }) => !written.faults.some((own) => own.id === id));
  const kept = generated.faults.filter((step) => !added.includes(step));
  const changes = [
    ...differences(fieldsOf(written), fieldsOf({ ...generated, faults: kept })),
    ...(checks[0] === checks[1] ? [] : [`checks ${checks.join(' → ')}`]),
  ];
  // An explanation counts a fault and its end as one step.
  const faults = stepsThatBeginFaults(added);
  const kinds = Array.from(
    Map.groupBy(faults, kindOf),
    ([kind, { length }]) => `${length} ${kind}`,
  );
  return [
    ...sentence('The fault generator changed ', changes),
    ...(faults.length === 0
      ? ['The fault generator added no steps.']
      : sentence(`The fault generator added ${pluralize(faults.length, 'step')}: `, kinds)),
  ].map(escapeControlCharacters);
}

export function changeLines(written: Scenario, generated: Scenario, shrunk: Scenario): string[] {
  const own = fieldsOf(written);
  const searched = fieldsOf(generated);
  const all = differences(searched, fieldsOf(shrunk));
  const undone = differences(searched, own);
  const others = all.filter((change) => !undone.includes(change));
  const count = all.length - others.length;
  return [
    ...sentence('The search changed ', differences(own, searched)),
    ...(count === 0 ? [] : [`Shrinking reverted ${count} of these changes.`]),
    ...sentence('Shrinking changed ', others),
    ...describeKnobs(shrunk).flatMap((text) =>
      wrapWords(text.split(/(?<=[:,] )/), WIDTH, { indent: '  ' }),
    ),
  ];
}

function sentence(start: string, changes: readonly string[]): string[] {
  if (changes.length === 0) return [];
  const words = changes.map((change, i) => change + (i < changes.length - 1 ? ', ' : '.'));
  return wrapWords([start, ...words], WIDTH, { indent: '  ', splitsLongWords: true });
}

type Fields = Readonly<Record<string, unknown>>;

function fieldsOf(scenario: Scenario): Fields {
  const { cluster, ...others } = toFileObject({
    ...scenario,
    expect: [],
    expectFailure: [],
  }) as Fields;
  const knobs = Object.keys(scenario.cluster.knobs ?? {});
  return { ...(cluster as Fields), knobs, schedule: {}, ...others };
}

function differences(before: Fields, after: Fields, prefix = ''): string[] {
  // The other settings of a workload come and go with its clients.
  const keys =
    'clients' in before === 'clients' in after
      ? Object.keys({ ...before, ...after })
      : ['clients', 'operations'];
  return keys.flatMap((key) => {
    const a = before[key];
    const b = after[key];
    if (isMap(a) && isMap(b)) return differences(a, b, `${prefix}${key}.`);
    const [from, to] = [a, b].map((value) => {
      if (COUNTED.includes(key)) return (value as unknown[] | undefined)?.length ?? 0;
      return roundPercentages(JSON.stringify(value ?? 'unset').replaceAll('"', ''));
    });
    return from === to ? [] : `${prefix}${key} ${from!} → ${to!}`;
  });
}

/** A scenario file has every digit of a computed share, so that it gives the same run. */
function roundPercentages(text: string): string {
  return text.replace(/[\d.]+(?:e-?\d+)?(?=%)/g, (exact) => String(+Number(exact).toPrecision(4)));
}

function isMap(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
