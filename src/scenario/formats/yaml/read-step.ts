/** Reads a single fault step for a scenario that is already running. */

import { InputError } from '../../../common/input-error';
import { validateScenario } from '../../builder/cluster';
import type { Action } from '../../model/fault-plan';
import { kindOf } from '../../model/fault-traits';
import { appMachines, clientMachines, workloadClientsOf } from '../../model/machines';
import type { Scenario } from '../../model/scenario';
import { isProgram } from '../../sections/apps';
import { buildAction } from '../../schema/actions';
import type { Problem } from '../../schema/core/tree';
import { formatKeyPath, seededSampler, ValueResolver } from '../../schema/core/value-resolver';
import { problemsOf } from '../../schema/core/zod-problems';
import { stepSchema } from '../../schema/step-schema';
import { toFileProblem } from './error-mapping';
import { treeOf } from './plain-tree';
import { withHostNames } from './programs';
import { zonesWithClients } from '../../sections/zones';

const TIMING_KEYS = ['at', 'every', 'when', 'during', 'from', 'to', 'after', 'times'];

/**
 * @param given a step without a trigger, in the syntax of a scenario file
 * @param seed samples the step's ranges
 * @param call the place of a problem that belongs to no key of the step
 * @throws InputError for the first problem
 */
export function readStep(
  given: unknown,
  scenario: Scenario,
  seed: string,
  call = 'inject',
): { readonly id: string | undefined; readonly action: Action } {
  if (typeof given !== 'object' || given === null || Array.isArray(given))
    throw new InputError(call, "the step must be an object such as { crash: 'db-1' }");
  const timing = TIMING_KEYS.find((key) => key in given);
  if (timing !== undefined)
    throw new InputError(timing, 'does not apply, because the step runs now');
  const parsed = stepSchema.safeParse(withHostNames(treeOf({ ...given, at: '0s' }, [])));
  rejectAny(call, problemsOf(parsed.error?.issues ?? []));
  const { cluster, durationTicks, tickMicros } = scenario;
  const values = new ValueResolver(tickMicros, seededSampler(seed));
  const machines = appMachines(scenario);
  const action = buildAction(parsed.data!, [], {
    values,
    durationTicks,
    nodes: cluster.nodes,
    ringPreset: undefined,
    hasStore: cluster.store !== undefined,
    zones: cluster.zones,
    hostZones: zonesWithClients(cluster.zones, cluster.coordinator, workloadClientsOf(scenario)),
    clients: clientMachines(scenario),
    apps: machines.map(({ address }) => address),
    programs: machines.filter(({ app }) => isProgram(app)),
  });
  // A file only warns of a step that cannot have an effect.
  rejectAny(call, [...values.problems, ...values.warnings]);
  try {
    validateScenario({ ...scenario, faults: [{ id: 'step', at: 0, ...action }] });
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    const { path, text } = toFileProblem(error);
    rejectAny(kindOf(action), [{ path: path.slice(2), text }]);
  }
  return { id: parsed.data!.id, action };
}

function rejectAny(call: string, [first]: readonly Problem[]): void {
  if (first !== undefined) throw new InputError(formatKeyPath(first.path) || call, first.text);
}
