/** Validates `apps` and the fault steps that are aimed at their calls. */

import { fieldAt } from '../../common/field-location';
import { InputError } from '../../common/input-error';
import { suggestName } from '../../common/nearest-word';
import { CLIENTS_MAX } from '../../host/base/address';
import { type Scenario, workloadClientsOf } from '../model/scenario';
import { APP_VARIABLES, expandVariables } from '../parts/apps';
import { requireInteger } from '../../common/validators';
import { TICKS_MAX } from '../../common/quantities';
import { requireInterrupt } from './interrupts';

/** @throws InputError for the first invalid entry or step */
export function requireApps(scenario: Scenario): void {
  const { apps = [], cluster, durationTicks, faults } = scenario;
  if (apps.length > 0 && cluster.preset === undefined)
    throw new InputError('apps', 'needs `preset: production` under `cluster`');
  let clients = workloadClientsOf(scenario)?.count ?? 0;
  for (const [index, { copies, at = 0, restartAfter = 1, args = [], env = {} }] of apps.entries()) {
    const place = (...keys: (string | number)[]) => fieldAt('apps', index, ...keys);
    requireInteger(place('copies'), copies, 1, CLIENTS_MAX);
    requireInteger(place('at'), at, 0, durationTicks - 1);
    requireInteger(place('restartAfter'), restartAfter, 1, TICKS_MAX);
    clients += copies;
    if (clients > CLIENTS_MAX)
      throw new InputError(place('copies'), `a run can have at most ${CLIENTS_MAX} clients`);
    const texts = [
      ...args.map((text, i) => [place('args', i), text] as const),
      ...Object.entries(env).map(([name, text]) => [place('env', name), text] as const),
    ];
    for (const [location, text] of texts) {
      expandVariables(text, (name) => {
        if (APP_VARIABLES.some((known) => known === name)) return '';
        const hint = `${suggestName(name, APP_VARIABLES)} (write $$ for a dollar sign)`;
        throw new InputError(location, `unknown variable $${name}, ${hint}`);
      });
    }
  }
  for (const [index, step] of faults.entries())
    if ('interrupt' in step) requireInterrupt(step, index, scenario);
}
