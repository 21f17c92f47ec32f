/**
 * The modes of a command, such as `explain` for a scenario file or for recordings. A mode refuses
 * the flags that it cannot apply, because a flag that is ignored can turn a failure into a pass.
 */

import type { ArgumentsCamelCase } from 'yargs';
import { InputError } from '../../common/input-error';
import type { DeclaredOption } from './declared-flags';

export interface Modes<Flags, Mode extends string> {
  /** What selects each mode, as an error message puts it after "with". */
  readonly names: Readonly<Record<Mode, string>>;
  readonly select: (flags: ArgumentsCamelCase<Flags>) => NoInfer<Mode>;
  /** The modes that accept each flag and positional argument. None can be left out. */
  readonly accepting: NoInfer<Readonly<Record<keyof Flags, readonly Mode[] | 'all'>>>;
}

/** @throws InputError if a flag was given that the selected mode does not accept */
export function selectMode<Flags, Mode extends string>(
  { names, select, accepting }: Modes<Flags, Mode>,
  declared: readonly DeclaredOption[],
  flags: ArgumentsCamelCase<Flags>,
): Mode {
  const mode = select(flags);
  for (const { name, defaultValue } of declared) {
    const value: unknown = flags[name];
    if (value === undefined || value === false || value === defaultValue) continue;
    const modes = accepting[name as keyof Flags];
    if (modes === 'all' || modes.includes(mode)) continue;
    const flag = `--${name}`;
    const others = modes.map((each) => names[each]).filter((each) => each !== flag);
    const fix = others.length === 0 ? '' : `; use it with ${others.join(' or ')}`;
    throw new InputError(flag, `this flag cannot be used with ${names[mode]}${fix}`);
  }
  return mode;
}
