/** Generates bash and zsh completion scripts from the commands' declarations. */

import { quoteShellArg } from '../../../shell/shell-quote';
import type { Command } from '../../flags/command';
import { readDeclarations, type DeclaredOption, flagNames } from '../../flags/declared-flags';

export const COMPLETION_SHELLS = ['bash', 'zsh'] as const;
export type CompletionShell = (typeof COMPLETION_SHELLS)[number];

/**
 * Maps each flag or positional argument that takes a file to the glob pattern used to complete it.
 * Directory names are always completed as well.
 */
const FILE_PATTERNS: ReadonlyMap<string, string> = new Map([
  // Matches .conf, .yaml and .yml without needing extended globbing.
  ['files', '*.[cy]*[fl]'],
  ['scenario', '*.[cy]*[fl]'],
  ['log', '*dbg.log'],
  // Matches .json files for saved runs, plus the scenario files that `explain` and `view` accept.
  ['run', '*.[cjy]*[fln]'],
  ['runs', '*.[cjy]*[fln]'],
  ['protocol', '*js'],
  ['svg', '*.svg'],
  ['page', '*.html'],
]);
/** Flags and positional arguments that accept only directories. */
const DIRECTORY_OPTIONS: ReadonlySet<string> = new Set([
  'data-dir',
  'directory',
  'out',
  'program',
  'save',
]);

/**
 * The executable names that the script completes, regardless of the directory they are run from.
 */
const CLI_NAMES = 'Application ringsim';

/**
 * Generates the completion script for a shell.
 * @param commands all commands, with the default command first
 */
export function completionScript(shell: CompletionShell, commands: readonly Command[]): string {
  return shell === 'bash' ? bashScript(commands) : zshScript(commands);
}

function quoted(text: string): string {
  return quoteShellArg(text, 'posix');
}

function bashScript(commands: readonly Command[]): string {
  const names = commands.map(({ name }) => name);
  return `# ringsim completion for bash: source it in ~/.bashrc
_ringsim() {
  local word=\${COMP_WORDS[COMP_CWORD]} before=\${COMP_WORDS[COMP_CWORD - 1]}
  local command=${names[0]!} flags= words= files= folders= found
  # bash splits --flag=value into three words.
  if [[ $word == = ]]; then
    word=
  elif [[ $before == = ]]; then
    before=\${COMP_WORDS[COMP_CWORD - 2]}
  fi
  word=\${word#[\\"\\']}
  if ((COMP_CWORD > 1)); then
    case \${COMP_WORDS[1]} in
      ${names.join(' | ')}) command=\${COMP_WORDS[1]} ;;
    esac
  fi
  case $command:$before in
${commands.flatMap(bashCases).join('\n')}
  esac
  if [[ $word == -* ]]; then
    words=$flags files= folders=
  elif ((COMP_CWORD == 1)); then
    words=${quoted(names.join(' '))}
  fi
  COMPREPLY=()
  while IFS= read -r found; do
    COMPREPLY+=("$found")
  done < <(
    compgen -W "$words" -- "$word"
    if [[ -n $folders ]]; then compgen -d -- "$word"; fi
    if [[ -n $files ]]; then compgen -f -X "!$files" -- "$word"; fi
  )
}
complete -o filenames -F _ringsim ${CLI_NAMES}
`;
}

/**
 * Returns the bash `case` branches for a command: one for each flag that takes a value, and a
 * fallback that completes flag names and positional arguments.
 */
function bashCases(command: Command): string[] {
  const { flags, positionals } = readDeclarations(command);
  const values = flags.filter(({ takesValue }) => takesValue);
  const names = flags
    .flatMap(flagNames)
    .map((name) => `--${name}`)
    .join(' ');
  const rest = [`flags=${quoted(names)}`, ...positionals.map(bashValues)].join(' ');
  return [
    ...values.flatMap((flag) =>
      flagNames(flag).map((name) => `    ${command.name}:--${name}) ${bashValues(flag)} ;;`),
    ),
    `    ${command.name}:*) ${rest} ;;`,
  ];
}

function bashValues({ name, choices }: DeclaredOption): string {
  if (choices.length > 0) return `words=${quoted(choices.join(' '))}`;
  const files = FILE_PATTERNS.get(name);
  if (files !== undefined) return `files=${quoted(files)} folders=1`;
  return DIRECTORY_OPTIONS.has(name) ? 'folders=1' : '';
}

function zshScript(commands: readonly Command[]): string {
  const names = commands.map(({ name }) => name);
  const described = commands.map(({ name, describe }) => quoted(`${name}:${describe}`));
  return `# ringsim completion for zsh: source it in ~/.zshrc, after compinit
_ringsim() {
  local command=${names[0]!} ret=1
  local -a commands=(
    ${described.join('\n    ')}
  )
  if ((CURRENT == 2)); then
    _describe -t commands command commands && ret=0
  else
    case $words[2] in
      ${names.join(' | ')})
        command=$words[2]
        shift words
        ((CURRENT--))
        ;;
    esac
  fi
  case $command in
${commands.map(zshCase).join('\n')}
  esac
  return ret
}
compdef _ringsim ${CLI_NAMES}
`;
}

function zshCase(command: Command): string {
  const { flags, positionals } = readDeclarations(command);
  const specs = [
    ...flags.flatMap((flag) => {
      const about = flag.describe.replace(/[\\[\]]/g, '\\$&');
      const value = `:${flag.name}:${zshValues(flag)}`;
      return flagNames(flag).map((name) =>
        flag.takesValue ? `--${name}=[${about}]${value}` : `--${name}[${about}]`,
      );
    }),
    ...positionals.map((word) => `*:${word.name}:${zshValues(word)}`),
  ];
  const lines = specs.map((spec) => `        ${quoted(spec)}`);
  return `    ${command.name})\n      _arguments \\\n${lines.join(' \\\n')} && ret=0\n      ;;`;
}

function zshValues({ name, choices }: DeclaredOption): string {
  if (choices.length > 0) return `(${choices.join(' ')})`;
  const files = FILE_PATTERNS.get(name);
  if (files !== undefined) return `_files -g "${files}"`;
  // A space tells zsh that a value is required but that there are no candidates.
  return DIRECTORY_OPTIONS.has(name) ? '_files -/' : ' ';
}
