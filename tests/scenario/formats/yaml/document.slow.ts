/** Files of the maximum size that repeat one pathological token must be rejected within seconds. */

import { TOKENS_MAX, YamlDocument } from '../../../../src/scenario/formats/yaml/document';
import { YAML_BYTES_MAX } from '../../../../src/scenario/formats/yaml/read';

test.each(['[', ',', '"\n', '&a ', '%\n', '!a b\n', ':\n', 'a\n', '\n', '#\n', '- {}\n', '*a\n'])(
  'rejects %j repeated',
  (trouble) => {
    const most = Math.floor(YAML_BYTES_MAX / trouble.length);
    for (const count of [TOKENS_MAX - 10, most]) {
      const yaml = new YamlDocument(`a: [${trouble.repeat(Math.min(count, most - 4))}`);
      expect(yaml.problems.length).toBeGreaterThan(0);
    }
  },
);
