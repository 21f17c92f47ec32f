/** Texts of the largest size that are nothing but one trouble: told in seconds, whatever it is. */

import { TOKENS_MAX, YamlDocument } from '../../../../src/scenario/formats/yaml/document';
import { YAML_BYTES_MAX } from '../../../../src/scenario/formats/yaml/read';

test.each(['[', ',', '"\n', '&a ', '%\n', '!a b\n', ':\n', 'a\n', '\n', '#\n', '- {}\n', '*a\n'])(
  '%j again and again',
  (trouble) => {
    const most = Math.floor(YAML_BYTES_MAX / trouble.length);
    for (const count of [TOKENS_MAX - 10, most]) {
      const yaml = new YamlDocument(`a: [${trouble.repeat(Math.min(count, most - 4))}`);
      expect(yaml.problems.length).toBeGreaterThan(0);
    }
  },
);
