import { fieldAt } from '../../common/field-location';
import { InputError } from '../../common/input-error';
import { suggestName } from '../../common/nearest-word';
import { requireInteger } from '../../common/validators';
import { KNOBS } from '../../node/cluster/knobs';
import type { Scenario } from '../model/scenario';

/** @throws InputError if `cluster.knobs` has an unknown name, or a value that is out of range */
export function requireKnobs({ knobs = {} }: Scenario['cluster']): void {
  for (const [name, value] of Object.entries(knobs)) {
    const place = fieldAt('knobs', name);
    const knob = KNOBS.get(name);
    if (knob === undefined)
      throw new InputError(place, `is not a knob; ${suggestName(name, [...KNOBS.keys()].sort())}`);
    requireInteger(place, value, knob.extreme, knob.normal);
  }
}
