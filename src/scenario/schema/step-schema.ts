/** The schema of a fault step: one trigger and one action. */

import * as z from 'zod';
import { FAULTS } from './keys/faults';
import { duration, locatedText } from './core/scalar-kinds';
import { schemasOf } from './core/container-kinds';
import { event, namingKeys, windowKeys, whenKeys } from './keys/steps';
import { withDescription, map, type ExclusiveKeys } from './core/zod-containers';
import { describeUnknownStepKey } from './step-hints';

const ACTIONS = Object.fromEntries(
  Object.entries(FAULTS).map(([name, { schema }]) => [name, schema]),
) as { readonly [K in keyof typeof FAULTS]: (typeof FAULTS)[K]['schema'] };

const TRIGGERS = {
  at: duration('Runs the step once, at this time.', { min: 0 }).schema,
  every: duration('Repeats the step at this interval.').schema,
  when: withDescription(
    z.union([locatedText('Event kind.').schema, event.schema]),
    'Runs the step after an event, given by kind or as a pattern.',
  ),
};

const ONE_TRIGGER: ExclusiveKeys = { what: 'trigger', keys: Object.keys(TRIGGERS), atLeast: 1 };

export const stepSchema = map(
  {},
  {
    id: namingKeys.id.schema,
    ...TRIGGERS,
    during: namingKeys.during.schema,
    ...schemasOf(windowKeys),
    ...schemasOf(whenKeys),
    ...ACTIONS,
    announce: namingKeys.announce.schema,
  },
  [ONE_TRIGGER, { what: 'action', keys: Object.keys(ACTIONS), atLeast: 1 }],
  (key, step, known) => describeUnknownStepKey(key, step, known, ONE_TRIGGER, ACTIONS),
);

export type StepDocument = z.output<typeof stepSchema>;
