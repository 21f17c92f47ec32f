import { spawnSync } from 'node:child_process';
import { type TempDirectory, tempDirectoryPerTest } from '../../../support/cli-program';
import { COMMANDS, flagsOf, runShell, writeScript } from '../../support/shell-completion';

const a = tempDirectoryPerTest();

const hasZsh = spawnSync('zsh', ['--version']).status === 0;

/** Returns the arguments that the script passes to zsh's stubbed completion functions. */
async function inZsh(here: TempDirectory, ...words: string[]): Promise<string[]> {
  const script = `compdef() { echo "compdef $@" }
    _describe() { echo "describe $commands" }
    _arguments() { printf '%s\\n' "$words[*] $CURRENT" "$@" }
    source ./${await writeScript(here, 'zsh')}
    words=("$@") CURRENT=$#
    _ringsim`;
  return runShell(here, 'zsh', ['-f', '-c', script, 'zsh', ...words]);
}

(hasZsh ? describe : describe.skip)('zsh completes', () => {
  test('the commands, for both program names', async () => {
    const found = await inZsh(a.here, './Application', '');
    expect(found[0]).toBe('compdef _ringsim Application ringsim');
    expect(found[1]).toContain('describe run:Run scenarios and check their expectations grade:');
    expect(found).toContain('*:files:_files -g "*.[cy]*[fl]"');
  });

  test.each(COMMANDS)('every flag of %s', async (command) => {
    const found = await inZsh(a.here, './Application', command, '--');
    expect(found[1]).toBe(`${command} -- 2`);
    const flags = found.map((spec) => /^(--[a-z-]+)=?\[.+\]/.exec(spec)?.[1]);
    expect(flags.filter((flag) => flag !== undefined).sort()).toEqual(
      await flagsOf(a.here, command),
    );
  });

  test('flag values', async () => {
    const specs = await inZsh(a.here, './Application', 'run', '');
    expect(specs).toContainEqual(
      expect.stringMatching(/^--part=\[Course .+\]:part:\(membership store\)$/),
    );
    expect(specs).toContain(
      '--out=[Directory for the log files (default for a .conf file: the current one)]:out:_files -/',
    );
    expect(specs).toContainEqual(
      expect.stringMatching(
        /^--seed=\[Random seed.+ \(default: the scenario's seed, or 1\)\]:seed: $/,
      ),
    );
  });
});
