import { loadYamlReader, readLimited } from '../../io/load-scenario';
import type { ClusterSettings } from '../../server/config/settings';

/** Reads the file of `--config`, or returns the default settings if there is none. */
export async function loadSettings(file: string | undefined): Promise<ClusterSettings> {
  const { defaultSettings, readSettings } = await import('../../server/config/settings.js');
  if (file === undefined) return defaultSettings();
  return readSettings(file, readLimited(file, loadYamlReader().YAML_BYTES_MAX, 'a config file'));
}
