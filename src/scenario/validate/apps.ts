/** Validates `apps` and the fault steps that are aimed at their calls. */

import { fieldAt, itemAt, withDetail } from '../../common/field-location';
import { InputError } from '../../common/input-error';
import { suggestName } from '../../common/nearest-word';
import { CLIENTS_MAX } from '../../host/base/address';
import { appMachines, workloadClientsOf } from '../model/machines';
import { hasClient, hasPlugins } from '../model/under-test';
import type { Scenario } from '../model/scenario';
import { APP_VARIABLES, expandVariables, isProgram, isServer } from '../sections/apps';
import { requireInteger } from '../../common/validators';
import { TICKS_MAX } from '../../common/quantities';
import { requireInterrupt } from './interrupts';

const HOST_NAME = /^[a-z][a-z\d-]*(\.[a-z\d-]+)*$/;
const RESERVED_NAMES = /^([nc]\d+|localhost|cluster|random|introducers)$/;

/** @throws InputError for the first invalid entry or step */
export function requireApps(scenario: Scenario): void {
  const { apps = [], cluster, durationTicks, faults } = scenario;
  if (apps.length > 0 && cluster.nodes > 0 && cluster.preset === undefined)
    throw new InputError('apps', 'needs `preset: production` under `cluster`');
  if (cluster.nodes === 0) requireNoCluster(scenario);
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
        if (cluster.nodes === 0 && (name === 'REDIS_URL' || name === 'ADDRESSES'))
          throw new InputError(
            location,
            `$${name} needs a \`cluster\` with \`preset: production\``,
          );
        if (APP_VARIABLES.some((known) => known === name)) return '';
        const hint = `${suggestName(name, APP_VARIABLES)} (write $$ for a dollar sign)`;
        throw new InputError(location, `unknown variable $${name}, ${hint}`);
      });
    }
  }
  requirePrograms(scenario);
  for (const [index, step] of faults.entries()) {
    if ('interrupt' in step) requireInterrupt(step, index, scenario);
    if (step.during === undefined) continue;
    const place = withDetail(itemAt('faults', step.id, index), 'during');
    if (!hasClient(scenario)) throw new InputError(place, 'needs an app with `client: true`');
    if ('lose' in step) throw new InputError(place, 'does not apply to `lose`');
  }
}

function requireNoCluster({ tickMicros, cluster }: Scenario): void {
  if (tickMicros !== 1000) throw new InputError('apps', 'needs `tick: 1ms`');
  if (hasPlugins(cluster)) throw new InputError('apps', 'a plug-in needs a `cluster`');
}

function requirePrograms(scenario: Scenario): void {
  const stray = scenario.apps?.findIndex(({ test, client }) => test !== undefined && !client) ?? -1;
  if (stray >= 0) throw new InputError(fieldAt('apps', stray, 'test'), 'needs `client: true`');
  const diskless =
    scenario.apps?.findIndex((app) => app.cwd !== undefined && !isProgram(app)) ?? -1;
  if (diskless >= 0)
    throw new InputError(fieldAt('apps', diskless, 'cwd'), 'needs `name` or `client: true`');
  const fixed =
    scenario.apps?.findIndex((app) => app.upgrade !== undefined && !isServer(app)) ?? -1;
  if (fixed >= 0)
    throw new InputError(
      fieldAt('apps', fixed, 'upgrade'),
      'applies only to a server, which has a `name`',
    );
  const taken = new Set<string>();
  for (const { app, name } of appMachines(scenario).filter(({ app }) => isProgram(app))) {
    const place = (key: string) => fieldAt('apps', scenario.apps!.indexOf(app), key);
    if (!HOST_NAME.test(name))
      throw new InputError(
        place('name'),
        'must be a host name in lower case, such as order-service',
      );
    if (RESERVED_NAMES.test(name)) throw new InputError(place('name'), `${name} is reserved`);
    if (taken.has(name)) throw new InputError(place('name'), `two machines are named ${name}`);
    taken.add(name);
    if (app.client === true && app.restartAfter !== undefined)
      throw new InputError(place('restartAfter'), 'does not apply to a client, which runs once');
  }
}
