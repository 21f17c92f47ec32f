import { fieldAt } from '../../common/field-location';
import { InputError } from '../../common/input-error';
import { QUEUE_DEFAULT } from '../../simulation/cpu';
import { cpu as fields } from '../generated/validators';
import { linksOf } from '../model/cluster-plugins';
import { hasPrograms } from '../model/under-test';
import type { Scenario } from '../model/scenario';
import { SERVICE_TICKS_MAX } from '../sections/cluster-limits';
import { requireBetween, requireFields } from './assertions';

/** @throws InputError if `cluster.cpu` is invalid, or cannot apply to the scenario */
export function requireCpu(scenario: Scenario): void {
  const { cluster, schedule } = scenario;
  const { cpu } = cluster;
  if (cpu === undefined) return;
  requireFields('cpu', cpu, fields);
  for (const field of ['perMessageTicks', 'perKilobyteTicks'] as const)
    requireBetween(fieldAt('cpu', field), cpu[field] ?? 0, 0, SERVICE_TICKS_MAX);
  if (hasPrograms(scenario)) {
    const fix = 'remove it, and delay them with `pause` or `link` steps';
    throw new InputError(
      'cpu',
      `cannot limit the speed of servers and clients in \`apps\`; ${fix}`,
    );
  }
  if (schedule !== undefined) {
    const why = 'both decide when a message is handled; remove one of them';
    throw new InputError('cpu', `cannot be combined with \`schedule\`, because ${why}`);
  }
  if (linksOf(cluster).reliable && (cpu.queue ?? QUEUE_DEFAULT) < QUEUE_DEFAULT) {
    const why = 'a short queue drops messages, but the plug-in declares `links.reliable`';
    throw new InputError(fieldAt('cpu', 'queue'), `${why}; remove one of them`);
  }
}
