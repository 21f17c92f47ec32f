/** Declares flags for yargs. Numbers are text too, because yargs turns an invalid one into NaN. */

import type { Options } from 'yargs';

const TEXT = { type: 'string', requiresArg: true } as const;

/** A flag that needs a value. */
export function textFlag<const More extends Options = object>(
  describe: string,
  more = {} as More,
): typeof TEXT & NoInfer<More> {
  return { ...TEXT, describe, ...more };
}

/** A flag without a value, which is false unless it is given. */
export function switchFlag(describe: string) {
  return { type: 'boolean', default: false, describe } as const;
}
