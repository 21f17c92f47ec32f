/** Reads a command's flags, positional arguments and examples from its yargs declarations. */

import type { Argv, Options } from 'yargs';

/** A flag or a positional argument. */
export interface DeclaredOption {
  readonly name: string;
  /** Other long names of the flag, without the dashes. */
  readonly aliases: readonly string[];
  readonly describe: string;
  readonly takesValue: boolean;
  /** The allowed values; empty if any value is allowed. */
  readonly choices: readonly string[];
  /** The default as shown in the help; empty for a boolean flag or if there is no default. */
  readonly defaultValue: string;
  readonly isRequired: boolean;
  readonly isRepeatable: boolean;
}

export interface Declarations {
  readonly flags: readonly DeclaredOption[];
  readonly positionals: readonly DeclaredOption[];
  /** Usage examples for the help. In an example, `$0` stands for the CLI's name. */
  readonly examples: readonly (readonly [command: string, description: string])[];
}

/** Flags that every command accepts. */
const COMMON: readonly DeclaredOption[] = [
  toDeclaredOption('help', { type: 'boolean', describe: 'Show this help' }),
  toDeclaredOption('version', { type: 'boolean', describe: 'Show the version number' }),
];

export function readDeclarations({
  flags: declare,
}: {
  readonly flags: (flags: Argv) => unknown;
}): Declarations {
  const flags: DeclaredOption[] = [];
  const positionals: DeclaredOption[] = [];
  const examples: [string, string][] = [];
  // A fake yargs builder that records the declared flags and examples. Every method returns the
  // recorder, so that calls can be chained.
  const recorder: object = new Proxy(
    {},
    {
      get: (_, method) => (first: unknown, second: unknown) => {
        if (method === 'options')
          for (const entry of Object.entries(first as Record<string, Options>))
            flags.push(toDeclaredOption(...entry));
        if (method === 'positional')
          positionals.push(toDeclaredOption(first as string, second as Options));
        if (method === 'example') examples.push([first, second] as [string, string]);
        return recorder;
      },
    },
  );
  declare(recorder as Argv);
  return { flags: [...flags, ...COMMON], positionals, examples };
}

/** The flag's name followed by its aliases. */
export function flagNames({ name, aliases }: DeclaredOption): string[] {
  return [name, ...aliases];
}

/** Finds a flag by its name or an alias, including the camelCase forms that yargs adds. */
export function findFlag({ flags }: Declarations, key: string): DeclaredOption | undefined {
  const name = key.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
  return flags.find((flag) => flagNames(flag).includes(name));
}

function toDeclaredOption(name: string, options: Options): DeclaredOption {
  const { alias = [], describe = '', type, choices = [], array = false } = options;
  const takesValue = type !== 'boolean';
  return {
    name,
    aliases: [alias].flat(),
    describe,
    takesValue,
    choices: choices.map(String),
    defaultValue: takesValue ? String(options.default ?? '') : '',
    isRequired: options.demandOption === true,
    isRepeatable: array,
  };
}
