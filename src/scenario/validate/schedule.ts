/** Validates a schedule. */

import { type ErrorLocation, fieldAt } from '../../common/field-location';
import { InputError, quoteInput } from '../../common/input-error';
import { suggestName } from '../../common/nearest-word';
import { actionsOf, serves } from '../model/cluster-plugins';
import { pluginMessagesOf, type Scenario } from '../model/scenario';
import {
  isUntimed,
  nodeOfStep,
  type ScheduleStep,
  type Step,
  toOperation,
} from '../sections/schedule';
import { NEEDS_STORE, requireNodes } from './assertions';
import { requireActionName } from './faults';
import { requireOperation } from './operations';
import { isMessageName } from '../../host/base/segment';

type Keys = readonly (keyof ScheduleStep)[];

const ACTIONS: Readonly<Record<string, { needs?: Keys; allows?: Keys }>> = {
  deliver: { needs: ['from', 'to'], allows: ['sentBy', 'skip', 'duplicate'] },
  operation: { needs: ['key', 'to'], allows: ['value', 'expected'] },
  act: { needs: ['to'], allows: ['value'] },
  wake: { allows: ['once'] },
  wait: {},
  stall: {},
  sync: {},
  restart: { allows: ['unsynced'] },
  crash: { allows: ['unsynced'] },
  start: {},
};

const TIMED_KEYS = ['at', 'sentBy'];
const UNTIMED_KEYS = ['wait', 'once', 'wakeOnly', 'seed', 'clientsFrom', 'clientTimeout'];

/** @throws InputError for the first invalid step */
export function requireSchedule({ schedule, cluster }: Scenario): void {
  if (schedule === undefined) return;
  const kinds = pluginMessagesOf(cluster);
  if (kinds.length === 0)
    throw new InputError('schedule', 'needs a custom `store` or `protocol` that has messages');
  const { from, until = Infinity, steps } = schedule;
  const isTimed = !isUntimed(schedule);
  requireTiming(fieldAt('schedule'), schedule, isTimed);
  if (!isTimed && cluster.preset !== undefined)
    throw new InputError('schedule', 'needs `at` in each step to run with a preset');
  for (const [index, step] of steps.entries()) {
    const place = fieldAt('schedule', 'steps', index);
    const { at = from, deliver } = step;
    requireKeys(place, step);
    requireTiming(place, step, isTimed);
    if (isTimed && !('at' in step))
      throw new InputError(place, 'needs `at`, because the first step has it');
    if (isTimed && 'wake' in step && schedule.pause !== true)
      throw new InputError(fieldAt(place, 'wake'), 'needs `pause: true` in the schedule');
    requireNodes(
      place,
      ['waitTicks' in step ? 1 : nodeOfStep(step), step.from ?? 1],
      cluster.nodes,
    );
    if (at < (steps[index - 1]?.at ?? from))
      throw new InputError(fieldAt(place, 'at'), 'must not be before `from` or the previous step');
    if (deliver !== undefined && !isMessageName(deliver, kinds)) {
      const problem = `unknown message kind ${quoteInput(deliver)}, ${suggestName(deliver, kinds)}`;
      throw new InputError(fieldAt(place, 'deliver'), problem);
    }
    if (step.act !== undefined) {
      requireActionName(fieldAt(place, 'act'), step.act, actionsOf(cluster));
      if (!/^\d{1,15}$/.test(step.value ?? '0'))
        throw new InputError(fieldAt(place, 'value'), 'must be a non-negative integer with `act`');
    }
    if (step.operation === undefined) continue;
    if (cluster.store === undefined) throw new InputError(place, NEEDS_STORE);
    if (!serves(cluster, step.operation))
      throw new InputError(fieldAt(place, 'operation'), "is not among the store's `operations`");
    requireOperation(place, toOperation(step, ''), cluster);
  }
  if (until < (steps.at(-1)?.at ?? from))
    throw new InputError(
      fieldAt('schedule', 'until'),
      'must not be before `from` or the last step',
    );
}

function requireTiming(place: ErrorLocation, part: object, isTimed: boolean): void {
  const key = keysOf(part).find((each) => (isTimed ? UNTIMED_KEYS : TIMED_KEYS).includes(each));
  const problem = `is allowed only if ${isTimed ? 'no' : 'every'} step has \`at\``;
  if (key !== undefined) throw new InputError(fieldAt(place, key), problem);
}

/** Returns the keys as a scenario file spells them. */
function keysOf(part: object): string[] {
  return Object.keys(part).map((key) => key.replace(/Ticks$/, ''));
}

function requireKeys(place: ErrorLocation, step: ScheduleStep): asserts step is Step {
  const keys = keysOf(step);
  const action = keys.find((key) => key in ACTIONS);
  if (action === undefined)
    throw new InputError(place, `needs an action: ${Object.keys(ACTIONS).join(', ')}`);
  const { needs = [], allows = [] } = ACTIONS[action]!;
  const missing = needs.find((key) => !(key in step));
  if (missing !== undefined) throw new InputError(place, `\`${action}\` needs \`${missing}\``);
  const extra = keys.find((key) => !['at', action, ...needs, ...allows].includes(key));
  if (extra !== undefined)
    throw new InputError(fieldAt(place, extra), `cannot be combined with \`${action}\``);
}
