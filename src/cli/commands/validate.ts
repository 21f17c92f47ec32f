/** `validate`: checks scenarios and server configuration files. */

import type { Argv } from 'yargs';
import { formatTitle } from '../../analysis/summary/run-summary';
import { InputError, escapeControlCharacters } from '../../common/input-error';
import { command, requireScenarioFiles } from '../flags/command';
import {
  formatCommand,
  readScenarios,
  formatPluginFlags,
  printWarnings,
} from '../files/scenario-file';
import { loadColors, printLine, warn } from '../terminal/terminal';
import { settingsWarnings, summarizeSettings } from '../../server/config/describe-settings';
import { loadSettingsIfConfig } from '../flags/config-file';
import { withPluginFlags } from '../flags/plugin-flags';
import { loadPlugins } from '../files/plugin-modules';
import { type PluginPaths, type Plugins } from '../../scenario/builder/plugins';
import { pluralize } from '../../common/pluralize';

const BAD_INPUT = 2;

export const validate = command({
  name: 'validate',
  words: '[files..]',
  describe: 'Check scenario and --config files; executes their plug-ins',
  flags: validateFlags,
  run: async (flags) =>
    validateFiles(requireScenarioFiles(flags, 'validate'), flags, await loadPlugins(flags)),
});

function validateFlags(flags: Argv) {
  return withPluginFlags(flags)
    .positional('files', {
      type: 'string',
      array: true,
      describe: 'Scenario files, or configuration files for "serve --config"',
    } as const)
    .example('$0 validate testcases/minority.yaml', 'Validate one scenario')
    .example('$0 validate testcases/*', 'Validate all files in a directory');
}

/** Validates each file. Returns exit code 0 if all are valid, otherwise 2. */
async function validateFiles(
  files: readonly string[],
  paths: PluginPaths,
  plugins: Plugins,
): Promise<number> {
  printLine(`Validating ${pluralize(files.length, 'file')}`);
  let wrong = 0;
  const scenarios: string[] = [];
  for (const file of files) {
    try {
      const settings = await loadSettingsIfConfig(file, printWarnings);
      if (settings === undefined) scenarios.push(file);
      const summary =
        settings === undefined
          ? summarizeScenario(file, plugins)
          : `server configuration; ${summarizeSettings(settings)}`;
      printLine(escapeControlCharacters(`${file}: ${summary}`));
      for (const warning of settings === undefined ? [] : settingsWarnings(settings))
        warn(escapeControlCharacters(`warning: ${file}: ${warning}`));
    } catch (error) {
      if (!(error instanceof InputError)) throw error;
      wrong++;
      warn(error.message);
    }
  }
  const color = await loadColors();
  if (wrong === 0) {
    const words =
      files.length === 1 ? 'The file is valid.' : `All ${files.length} files are valid.`;
    const next =
      scenarios.length === 0
        ? 'To use a configuration, pass it to serve or cluster with --config.'
        : `To run: ${formatCommand('run', ...scenarios)}${formatPluginFlags(paths)}`;
    printLine(`${color.green(words)} ${next}`);
    return 0;
  }
  printLine(
    color.red(
      `${wrong} of ${pluralize(files.length, 'file')} ${wrong === 1 ? 'has' : 'have'} errors.`,
    ),
  );
  return BAD_INPUT;
}

function summarizeScenario(file: string, plugins: Plugins): string {
  const [read] = readScenarios([file], undefined, plugins);
  const scenario = read!.scenarioFor(read!.seed);
  const { faults, expect, expectFailure } = scenario;
  const checks = expect.length + expectFailure.length;
  return `${formatTitle(scenario)}; ${pluralize(faults.length, 'fault')}, ${pluralize(checks, 'check')}`;
}
