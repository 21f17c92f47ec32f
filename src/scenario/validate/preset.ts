import { customProtocolOf } from '../../membership/protocols';
import { clientNumber, isClient, nodeName } from '../../host/base/address';
import { itemAt } from '../../common/field-location';
import { InputError } from '../../common/input-error';
import type { Faults } from '../generated/validators';
import type { StepName } from '../model/fault-plan';
import { type Scenario, startingNodes } from '../model/scenario';
import { requireKeyAndValue } from './operations';

/**
 * Maximum cluster size with the production preset. Every pair of nodes performs a handshake, so the
 * cost of a run is quadratic in the node count.
 */
const NODES_MAX = 1000;

/**
 * @throws InputError if a scenario combines the `production` preset with a setting that the real
 * server does not support
 */
export function requirePreset({ cluster, tickMicros, workload, faults }: Scenario): void {
  if (cluster.preset === undefined) {
    if ('course' in workload || (workload.clients?.libraryCount ?? 0) === 0) return;
    throw new InputError('libraryClients', 'needs `preset: production` under `cluster`');
  }
  const requirements = {
    '`tick: 1ms`': tickMicros === 1000,
    '`start: joining`': cluster.start === 'joining',
    '`coordinator: node`': (cluster.coordinator ?? 'node') === 'node',
    '`replication`': cluster.store !== undefined,
    'the `operator` ring policy': cluster.ring.policy === 'operator',
    'a built-in membership protocol': customProtocolOf(cluster.membership) === undefined,
    'a node that is not in `later`': startingNodes(cluster).length > 0,
    [`at most ${NODES_MAX} nodes`]: cluster.nodes <= NODES_MAX,
  };
  const [unmet] = Object.entries(requirements).find(([, holds]) => !holds) ?? [];
  if (unmet !== undefined) throw new InputError('preset', `production needs ${unmet}`);
  for (const step of faults) if ('burst' in step) requireBurst(step, workload);
}

function requireBurst(step: Faults['burst'] & StepName, workload: Scenario['workload']): void {
  const place = itemAt('faults', step.id);
  const { count = 0, libraryCount = 0 } =
    ('clients' in workload ? workload.clients : undefined) ?? {};
  if (step.keys?.length === 0 || step.operations?.length === 0)
    throw new InputError(place, '`keys` and `operations` cannot be empty');
  for (const key of step.keys ?? []) requireKeyAndValue(place, key, '');
  for (const host of step.burst) {
    const number = isClient(host) ? clientNumber(host) : 0;
    if (number < 1 || number > count)
      throw new InputError(place, `${nodeName(host)} is not a client; see \`workload.clients\``);
    if (step.pipeline === true && number <= libraryCount)
      throw new InputError(
        place,
        `${nodeName(host)} cannot pipeline, because it runs the client library; name a client after the first ${libraryCount}`,
      );
    if (step.scan === true && number > libraryCount)
      throw new InputError(
        place,
        `${nodeName(host)} cannot scan; raise \`workload.libraryClients\``,
      );
  }
}
