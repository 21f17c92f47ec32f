/** The flags `--faults` and `--beyond`, which add generated faults to a scenario. */

import type { Argv } from 'yargs';
import { InputError } from '../../common/input-error';
import { isYaml } from '../../io/load-scenario';
import type { FaultMode } from '../../search/saved-search';

export interface FaultFlags {
  readonly faults?: boolean | undefined;
  readonly beyond?: boolean | undefined;
}

/** Declares the flags for a command that repeats one seed of a search. */
export function withFaultFlags<T>(flags: Argv<T>) {
  return flags
    .option('faults', {
      type: 'boolean',
      describe: 'Add the faults and checks that search --faults generates for this seed',
    } as const)
    .option('beyond', {
      type: 'boolean',
      describe: 'Add the faults and checks that search --beyond generates for this seed',
    } as const);
}

/**
 * Returns the kind of faults to generate.
 * @param files the command's inputs
 * @throws InputError if faults are requested and the inputs are not YAML scenarios
 */
export function parseFaultMode(
  { faults, beyond }: FaultFlags,
  files: readonly string[],
): FaultMode {
  const mode = beyond === true ? 'beyond' : faults === true ? 'survivable' : 'none';
  if (mode === 'none' || (files.length > 0 && files.every(isYaml))) return mode;
  throw new InputError(
    formatFaultFlag(mode).trim(),
    'this flag can be used only with a .yaml scenario',
  );
}

/** Formats the flag with a leading space, or returns an empty string if no faults are generated. */
export function formatFaultFlag(mode: FaultMode): string {
  return { none: '', survivable: ' --faults', beyond: ' --beyond' }[mode];
}
