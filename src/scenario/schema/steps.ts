/** Builds the fault plan from the parsed steps of a scenario file. */

import type { EventPattern, FaultStep, Trigger } from '../model/fault-plan';
import { FAULT_NAMES, isHealable } from '../model/fault-traits';
import { healableIds } from '../model/step-ids';
import { suggestName } from '../../common/nearest-word';
import { eventKindsOf } from '../model/event-pattern';
import { buildAction } from './actions';
import type { Path } from './core/tree';
import type { StepDocument } from './step-schema';
import { quoteInput } from '../../common/input-error';
import { omitUndefined, mapDefined } from '../../common/omit-undefined';
import { UniqueIds } from './core/unique-ids';
import type { BuildContext } from './core/build-context';
import type { ValueResolver } from './core/value-resolver';

export function buildFaults(
  documents: readonly StepDocument[],
  setting: BuildContext,
): readonly FaultStep[] {
  const { values } = setting;
  const ids = new UniqueIds();
  const steps = documents.map((document, i): FaultStep => {
    const path = ['faults', i];
    const id = document.id ?? ids.generate(defaultStepId(document));
    if (document.id !== undefined && !ids.reserve(id)) {
      values.report([...path, 'id'], `two steps have the id ${quoteInput(id)}`);
    }
    values.name(path, id);
    return {
      id,
      ...omitUndefined({ during: document.during }),
      ...buildTrigger(document, path, setting),
      ...buildAction(document, path, setting),
      ...omitUndefined({ announce: document.announce }),
    };
  });
  requireHealed(documents, steps, values);
  return steps;
}

/**
 * Matches the default id of a step that can be healed, such as `partition at 5s`. If `heal` names
 * such an id and no step has it, the step may have failed to parse.
 */
const GENERATED_ID = /^(partition|link|slow|surge) (at|every|when) /;

function requireHealed(
  documents: readonly StepDocument[],
  steps: readonly FaultStep[],
  values: ValueResolver,
): void {
  const ids = steps.filter((step) => isHealable(step)).map(({ id }) => id);
  // If a step's id failed to parse, it is '', and a `heal` step may be referring to that step.
  const isUnsure = ids.includes('');
  const known = new Set(ids);
  for (const { heal } of documents) {
    // `heal` may name either a step (`cut`) or one of its repetitions (`cut #2`).
    if (heal === undefined || healableIds(heal.value).some((name) => known.has(name))) continue;
    const problem = `no partition, link, slow or surge has the id ${quoteInput(heal.value)}${values.hintOf(heal.value, ids)}`;
    values.report(
      heal.path,
      problem,
      isUnsure || GENERATED_ID.test(heal.value) ? ['faults'] : undefined,
    );
  }
}

/**
 * Returns a default step id such as `crash at 12s`. The id determines the step's random choices, so
 * it must not depend on the step's position in the list.
 */
function defaultStepId(document: StepDocument): string {
  const action = FAULT_NAMES.find((key) => key in document)!;
  return `${action} ${formatTrigger(document)}`;
}

function formatTrigger({ at, every, when }: StepDocument): string {
  if (at !== undefined) return `at ${at.text}`;
  if (every !== undefined) return `every ${every.text}`;
  return `when ${'event' in when! ? when.event.value : when!.value}`;
}

function buildTrigger(document: StepDocument, path: Path, setting: BuildContext): Trigger {
  const { values, durationTicks } = setting;
  const { at, every, when, after, times } = document;
  const last = durationTicks - 1;
  rejectUnusedTriggerOptions(document, path, values);
  if (at !== undefined) return { at: values.ticks(at, last) };
  const from = mapDefined(document.from, (found) => values.ticks(found, last));
  const to = mapDefined(document.to, (found) => values.ticks(found, last));
  if (every !== undefined) {
    const ticks = values.ticks(every);
    const window = { first: from ?? ticks, last: to ?? last };
    if (window.first > window.last)
      values.report(
        (document.from ?? every).path,
        'the step would never run: its first occurrence is after `to` or the end of the run',
      );
    return { every: ticks, ...window };
  }
  if ((from ?? 0) > (to ?? last)) values.report([...path, 'to'], '`from` is after `to`');
  return {
    ...(from === undefined ? {} : { first: from }),
    ...(to === undefined ? {} : { last: to }),
    when: buildEventPattern(when!, setting),
    after: mapDefined(after, (found) => values.ticks(found)) ?? 1,
    times: mapDefined(times, (found) => values.count(found)) ?? 1,
  };
}

/**
 * Reports an error if a fault step has `from` or `to` without `every` or `when`, or has `after` or
 * `times` without `when`.
 */
function rejectUnusedTriggerOptions(
  document: StepDocument,
  path: Path,
  values: ValueResolver,
): void {
  const repeating = ['every', 'when'] as const;
  const keys = { from: repeating, to: repeating, after: ['when'], times: ['when'] } as const;
  for (const key of Object.keys(keys) as (keyof typeof keys)[]) {
    const triggers = keys[key];
    const hasTrigger = triggers.some((trigger) => document[trigger] !== undefined);
    if (document[key] === undefined || hasTrigger) continue;
    const problem = `applies only to steps with \`${triggers.join('` or `')}\``;
    values.report([...path, key], problem, [...path, 'at']);
  }
}

function buildEventPattern(
  when: NonNullable<StepDocument['when']>,
  setting: BuildContext,
): EventPattern {
  const { values } = setting;
  const pattern: Extract<typeof when, { event: unknown }> =
    'event' in when ? when : { event: when };
  const { event, node, member, key, messages } = pattern;
  const kind = event.value;
  const known = eventKindsOf(setting.storeEvents);
  if (!known.includes(kind)) {
    values.report(event.path, `unknown event ${quoteInput(kind)}, ${suggestName(kind, known)}`);
  }
  return {
    kind,
    ...omitUndefined({
      node: mapDefined(node, (found) => values.host(found, setting)),
      member: mapDefined(member, (found) => values.host(found, setting)),
      key,
      messages,
    }),
  };
}
