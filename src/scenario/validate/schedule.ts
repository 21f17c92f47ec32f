/** Validates a schedule. */

import { type ErrorLocation, fieldAt } from '../../common/field-location';
import { InputError, quoteInput } from '../../common/input-error';
import { suggestName } from '../../common/nearest-word';
import { serves } from '../model/cluster-plugins';
import { pluginMessagesOf, type Scenario } from '../model/scenario';
import { nodeOfStep, type ScheduleStep, toOperation } from '../parts/schedule';
import { NEEDS_STORE, requireNodes } from './assertions';
import { requireOperation } from './operations';

type Keys = readonly (keyof ScheduleStep)[];

const ACTIONS: Readonly<Record<string, { needs?: Keys; allows?: Keys }>> = {
  deliver: { needs: ['from', 'to'], allows: ['sentBy', 'skip', 'duplicate'] },
  operation: { needs: ['key', 'to'], allows: ['value', 'expected'] },
  wake: {},
  stall: {},
  sync: {},
  restart: { allows: ['unsynced'] },
  crash: { allows: ['unsynced'] },
  start: {},
};

/** @throws InputError for the first invalid step */
export function requireSchedule({ schedule, cluster }: Scenario): void {
  if (schedule === undefined) return;
  const kinds = pluginMessagesOf(cluster);
  if (kinds.length === 0)
    throw new InputError('schedule', 'needs a custom `store` or `protocol` that has messages');
  const { from, until = Infinity, steps } = schedule;
  for (const [index, step] of steps.entries()) {
    const place = fieldAt('schedule', 'steps', index);
    const { at, deliver } = step;
    requireKeys(place, step);
    if ('wake' in step && schedule.pause !== true)
      throw new InputError(fieldAt(place, 'wake'), 'needs `pause: true` in the schedule');
    requireNodes(place, [nodeOfStep(step), step.from ?? 1], cluster.nodes);
    if (at < (steps[index - 1]?.at ?? from))
      throw new InputError(fieldAt(place, 'at'), 'must not be before `from` or the previous step');
    if (deliver !== undefined && !kinds.includes(deliver)) {
      const problem = `unknown message kind ${quoteInput(deliver)}, ${suggestName(deliver, kinds)}`;
      throw new InputError(fieldAt(place, 'deliver'), problem);
    }
    const operation = toOperation(step, '');
    if (operation && cluster.store === undefined) throw new InputError(place, NEEDS_STORE);
    if (operation && !serves(cluster, operation.operation))
      throw new InputError(fieldAt(place, 'operation'), "is not among the store's `operations`");
    if (operation) requireOperation(place, operation, cluster);
  }
  if (until < (steps.at(-1)?.at ?? from))
    throw new InputError(
      fieldAt('schedule', 'until'),
      'must not be before `from` or the last step',
    );
}

function requireKeys(place: ErrorLocation, step: ScheduleStep): void {
  const keys = Object.keys(step);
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
