/** The flags `--faults`, `--fault-kinds` and `--beyond`, which add generated faults to a scenario. */

import type { Argv } from 'yargs';
import { FAULT_KINDS, requireFaultKinds } from '../../common/fault-kinds';
import { InputError } from '../../common/input-error';
import { isCourseFile } from '../../inputs/load-scenario';
import type { FaultMode } from '../../search/plan/options';

export interface FaultFlags {
  readonly faults?: boolean | undefined;
  readonly faultKinds?: string | undefined;
  readonly beyond?: boolean | undefined;
}

export const FAULT_KINDS_FLAG = {
  type: 'string',
  requiresArg: true,
  conflicts: 'beyond',
  describe: `Like --faults, but inject only these kinds, separated by commas, even if the cluster does not tolerate them: ${FAULT_KINDS.join(', ')}`,
} as const;

/** Declares the flags for a command that repeats one seed of a search. */
export function withFaultFlags<T>(flags: Argv<T>) {
  return flags.options({
    faults: {
      type: 'boolean',
      describe: 'Add the faults and checks that search --faults generates for this seed',
    } as const,
    'fault-kinds': FAULT_KINDS_FLAG,
    beyond: {
      type: 'boolean',
      describe: 'Add the faults and checks that search --beyond generates for this seed',
    } as const,
  });
}

/**
 * Returns the kind of faults to generate.
 * @param files the command's inputs
 * @throws InputError if faults are requested and the inputs are not YAML scenarios or modules
 */
export function parseFaultMode(
  { faults, faultKinds, beyond }: FaultFlags,
  files: readonly string[],
): FaultMode {
  const named = faultKinds?.split(',').map((name) => name.trim());
  const unnamed = beyond === true ? 'beyond' : faults === true ? 'survivable' : 'none';
  const mode = named === undefined ? unnamed : requireFaultKinds('--fault-kinds', named);
  if (mode === 'none' || (files.length > 0 && !files.some(isCourseFile))) return mode;
  throw new InputError(
    formatFaultFlag(mode).trim(),
    'this flag can be used only with a .yaml scenario',
  );
}

/** Formats the flag with a leading space, or returns an empty string if no faults are generated. */
export function formatFaultFlag(mode: FaultMode): string {
  if (typeof mode !== 'string') return ` --fault-kinds ${mode.join(',')}`;
  return { none: '', survivable: ' --faults', beyond: ' --beyond' }[mode];
}
