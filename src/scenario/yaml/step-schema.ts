/** The schema of a fault step: one trigger and one action. */

import * as z from 'zod';
import { FAULTS } from '../keys/faults';
import { duration, placedText } from '../keys/kinds';
import { schemasOf } from '../keys/map';
import { event, naming, ofEvery, ofWhen } from '../keys/steps';
import { described, map, type OneOf } from './fields';
import { unknownStepKey } from './step-hints';

const ACTIONS = Object.fromEntries(
  Object.entries(FAULTS).map(([name, { schema }]) => [name, schema]),
) as { readonly [K in keyof typeof FAULTS]: (typeof FAULTS)[K]['schema'] };

const TRIGGERS = {
  at: duration('Runs the step once, at this time.', { min: 0 }).schema,
  every: duration('Repeats the step at this interval.').schema,
  when: described(
    z.union([placedText('Event kind.').schema, event.schema]),
    'Runs the step after an event, given by kind or as a pattern.',
  ),
};

const ONE_TRIGGER: OneOf = { what: 'trigger', keys: Object.keys(TRIGGERS), atLeast: 1 };

export const stepSchema = map(
  {},
  {
    id: naming.id.schema,
    ...TRIGGERS,
    ...schemasOf(ofEvery),
    ...schemasOf(ofWhen),
    ...ACTIONS,
    announce: naming.announce.schema,
  },
  [ONE_TRIGGER, { what: 'action', keys: Object.keys(ACTIONS), atLeast: 1 }],
  (key, step, known) => unknownStepKey(key, step, known, ONE_TRIGGER, ACTIONS),
);

export type StepDocument = z.output<typeof stepSchema>;
