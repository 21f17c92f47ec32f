/** `schema`: prints the JSON Schema of scenario files. */

import type { Argv } from 'yargs';
import { InputError } from '../../common/input-error';
import { command, collectPositionals } from '../flags/command';
import { formatJson } from '../terminal/json';
import { printLine } from '../terminal/terminal';

export const schema = command({
  name: 'schema',
  words: '',
  describe: 'Print the JSON Schema of YAML scenarios',
  flags: schemaFlags,
  run: async ({ _: rest }) => {
    const [word] = collectPositionals([], rest, 'schema');
    if (word !== undefined) throw new InputError(word, 'schema takes no arguments');
    const { publishedSchema } = await import('../../scenario/schema/schema.js');
    printLine(formatJson(publishedSchema()));
    return 0;
  },
});

function schemaFlags(flags: Argv) {
  return flags
    .example(
      '$0 schema > scenario.schema.json',
      'Save the schema for completion and validation in an editor',
    )
    .example('$0 schema | grep x-range', 'List the allowed ranges of values');
}
