/** `init`: creates a starter scenario and a Jest test for it. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Argv } from 'yargs';
import { InputError, escapeControlCharacters } from '../../common/input-error';
import { command, collectPositionals } from './command';
import { OutputFiles } from '../files/output-files';
import { PROGRAM } from '../process/program-name';
import { formatCommand } from '../files/scenario-file';
import { printLine } from '../terminal/terminal';

const SCENARIO = 'scenario.yaml';
const TEST = 'scenario.test.js';
const SCHEMA = 'scenario.schema.json';

export const init = command({
  name: 'init',
  words: '[directory]',
  describe: 'Create a starter scenario and a Jest test',
  flags: initFlags,
  run: async ({ directory: word, _: rest }) => {
    const given = collectPositionals(word === undefined ? [] : [word], rest, 'init');
    const [directory = '.', ...more] = given;
    if (more.length > 0)
      throw new InputError(PROGRAM, 'the init command accepts only one directory');
    const { jsonSchema } = await import('../../scenario/schema/schema.js');
    const texts = new Map([
      [SCENARIO, SCENARIO_TEXT],
      [TEST, TEST_TEXT],
      [SCHEMA, `${JSON.stringify(jsonSchema(), null, 2)}\n`],
    ]);
    const existing = [...texts.keys()].find((name) => existsSync(join(directory, name)));
    if (existing !== undefined) {
      throw new InputError(join(directory, existing), 'already exists; nothing was written');
    }
    printLine(escapeControlCharacters(`Writing ${[...texts.keys()].join(', ')} in ${directory}`));
    const files = new OutputFiles(directory, [...texts.keys()], directory);
    for (const [name, text] of texts) files.write(name, text);
    files.commit();
    const again = formatCommand('run', join(directory, SCENARIO));
    printLine(`Done. Run the scenario with ${again}, and the test with npx jest`);
    return 0;
  },
});

function initFlags(flags: Argv) {
  return flags
    .positional('directory', {
      type: 'string',
      describe: 'Directory to create the files in (default: the current directory)',
    } as const)
    .example('$0 init', 'Create the files in the current directory')
    .example('$0 init tests/partition', 'Create the files in a new directory');
}

const SCENARIO_TEXT = `# yaml-language-server: $schema=./${SCHEMA}
# See ringsim's scenario reference for all keys. Editors use the schema for completion and validation.
name: two nodes are partitioned and rejoin
duration: 60s # simulated time, which advances in ticks of 1ms

# Five nodes with a key-value store: three replicas of each key, quorums of two.
cluster:
  nodes: 5
  ring: operator # a node keeps its keys while it is unreachable, so quorums always overlap
  replication: { n: 3, r: 2, w: 2, clock: hybrid }

# Message latency and loss rate.
network:
  latency: { distribution: uniform, min: 1ms, max: 10ms }
  loss: 1%

# Three clients, each sending ten operations per second.
workload:
  clients: 3
  ratePerClient: 10/s
  keys: 20
  mix: { read: 60%, update: 40% }
  stamp: client # a retried write keeps its timestamp, so it cannot overwrite a later write

# Faults to inject. Each time a step runs, the seed picks a value from any range in it.
faults:
  - { at: 10s, partition: { groups: [[n1, n2], [n3, n4, n5]], for: 5s..8s } }
  - { at: 30s, crash: { random: 1, restartAfter: 3s } }

# Checks that must pass despite the faults.
expect:
  - viewsAgree
  - acknowledgedWritesSurvive
  - readsWereWritten
`;

const TEST_TEXT = `const { join } = require('node:path');
const { test } = require('ringsim/jest');
const { loadScenario, runScenario } = require('ringsim');

const FILE = join(__dirname, '${SCENARIO}');

test.seeds(5)('the scenario meets its expectations', ({ seed }) => {
  const run = runScenario(loadScenario(FILE, { seed }), { seed });
  expect(run.expected.filter(({ result }) => result !== 'pass')).toEqual([]);
});
`;
