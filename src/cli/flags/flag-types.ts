/** Declares flags for yargs. Numbers are text too, because yargs turns an invalid one into NaN. */

import type { Options } from 'yargs';

/** A flag that needs a value. */
export function textFlag<const More extends Options = object>(describe: string, more?: More) {
  const flag = { type: 'string', requiresArg: true, describe } as const;
  return { ...flag, ...more } as typeof flag & NoInfer<More>;
}

/** A flag without a value, which is false unless it is given. */
export function switchFlag(describe: string) {
  return { type: 'boolean', default: false, describe } as const;
}
