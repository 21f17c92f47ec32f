/** Recognizes a workload whose values do not all come from plain writes. */

import { ATOMIC_OPERATIONS, isAtomicOperation } from '../../hash-table/messages/store-messages';
import type { Scenario } from '../../scenario/model/scenario';
import { COMMAND_KINDS } from '../../scenario/sections/clients';

export function hasAtomicOperations(workload: Scenario['workload']): boolean {
  if ('course' in workload) return false;
  return (
    workload.operations.some(({ operation }) => isAtomicOperation(operation)) ||
    [...ATOMIC_OPERATIONS, ...COMMAND_KINDS].some((name) => (workload.clients?.mix[name] ?? 0) > 0)
  );
}
