/** Finds the secrets that a test or a plug-in has copied from the real environment. */

import type { Scenario } from '../../scenario/model/scenario';

/** A shorter value would also occur by chance. */
const LENGTH_MIN = 8;
const SECRET_NAME = /KEY|TOKEN|SECRET|PASS|CREDENTIAL/i;
/** Matches a URL with a password, or a long word with digits. */
const SECRET_VALUE = /:\/\/[^/]*:[^/]*@|^(?=.*\d)[\w+=.-]{20,}$/;

/**
 * Describes each variable that looks like a secret, and whose value the scenario gives to its code.
 * @param more other text to search
 */
export function secretVariables({ apps = [], cluster }: Scenario, more = ''): string[] {
  const given = apps.map(({ env = {}, args }) => [Object.values(env), args]);
  const text = JSON.stringify([given, cluster.membership, cluster.customStore, more]);
  return Object.entries(process.env).flatMap(([name, value = '']) =>
    value.length >= LENGTH_MIN &&
    (SECRET_NAME.test(name) || SECRET_VALUE.test(value)) &&
    text.includes(JSON.stringify(value).slice(1, -1))
      ? `$${name} (an environment variable)`
      : [],
  );
}
