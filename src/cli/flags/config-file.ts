import { existsSync, statSync } from 'node:fs';
import { isYaml, loadYamlReader, readLimited } from '../../inputs/load-scenario';
import type { ClusterSettings } from '../../server/config/settings';

/** Reads a file that may be a scenario. Returns its settings only if it is a config file. */
export async function loadSettingsIfConfig(
  file: string,
  warn?: (lines: readonly string[]) => void,
): Promise<ClusterSettings | undefined> {
  // A pipe cannot be read a second time, and the scenario reader reports what is missing.
  if (!isYaml(file) || !existsSync(file) || !statSync(file).isFile()) return undefined;
  const { isConfigFile, readSettings } = await import('../../server/config/settings.js');
  const bytes = readLimited(file, loadYamlReader().YAML_BYTES_MAX);
  return isConfigFile(file, bytes) ? readSettings(file, bytes, warn) : undefined;
}

/** Reads the file of `--config`, or returns the default settings if there is none. */
export async function loadSettings(file: string | undefined): Promise<ClusterSettings> {
  const { defaultSettings, readSettings } = await import('../../server/config/settings.js');
  if (file === undefined) return defaultSettings();
  return readSettings(file, readLimited(file, loadYamlReader().YAML_BYTES_MAX, 'a config file'));
}
