import { closest } from 'fastest-levenshtein';
import { fieldAt } from '../../common/field-location';
import { InputError } from '../../common/input-error';
import { requireInteger } from '../../common/validators';
import { KNOBS } from '../../node/cluster/knobs';
import type { Scenario } from '../model/scenario';

/** @throws InputError if `cluster.knobs` has an unknown name, or a value that is out of range */
export function requireKnobs({ knobs = {} }: Scenario['cluster']): void {
  for (const [name, value] of Object.entries(knobs)) {
    const place = fieldAt('knobs', name);
    const knob = KNOBS.get(name);
    if (knob === undefined) {
      // The names are too many to list, and so long that a wrong one often differs in several letters.
      const similar = closest(name, [...KNOBS.keys()].sort());
      throw new InputError(place, `is not a knob; the most similar name is ${similar}`);
    }
    requireInteger(place, value, knob.extreme, knob.normal);
  }
}
