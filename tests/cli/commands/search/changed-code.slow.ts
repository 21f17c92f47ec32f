import { mkdirSync } from 'node:fs';
import { runCli } from '../../../support/run-cli';
import { tempDirectoryPerTest } from '../../../support/cli-program';
import { sweep } from '../../../support/trials';
import { asWritten } from '../../../support/as-written';

const a = tempDirectoryPerTest();
const search = (...args: string[]) => runCli(a.here, 'search', ...asWritten(args), '--no-shrink');
const STORE = `module.exports = { name: 'mine', messages: {}, create: () => require('./node.js') };`;
const REPLACING = `// @ringsim-replace addon ./node.js
module.exports = { name: 'mine', async: true, create: () => require('addon') };`;
const PROGRAM = `import { always } from 'ringsim/check'; import './node.js'; always(true, 'runs');`;
const NODE = 'module.exports = { onOperation() {}, onMessage() {} };';

test.each(
  sweep<[string, string, string]>(
    [
      ["the scenario's plug-in", 'store: ./main.js', STORE],
      ['a program', 'apps: [{ run: ./main.js }]', PROGRAM],
    ],
    [
      ['a plug-in from a flag', '', STORE],
      ['a plug-in with a replaced package', 'store: ./main.js', REPLACING],
    ],
  ),
)('results are not mixed after an import of %s changes', async (_, key, main) => {
  const runShard = (n: string) =>
    search(
      ...[a.here.at(`${n}/x.yaml`), '--seeds', '2', '--shard', `${n}/2`, '--out', `${n}.json`],
      ...(key === '' ? ['--store', `${n}/main.js`] : []),
    );
  for (const n of ['1', '2']) {
    mkdirSync(a.here.at(n));
    a.here.write(
      `${n}/x.yaml`,
      `duration: 5s\ncluster: { nodes: 3, ${key.startsWith('apps') ? 'preset: production' : 'replication: { n: 3 }'} }\nexpect: [noFalseRemovals]\n${key}`,
    );
    a.here.write(`${n}/main.js`, main);
    a.here.write(`${n}/node.js`, NODE);
    expect(await runShard(n)).toMatchObject({ code: 0, stderr: '' });
  }
  expect((await search('--resume', '2.json')).code).toBe(0);

  a.here.write('2/node.js', `${NODE} exports.isEdited = true;`);
  const resumed = await search('--resume', '2.json');
  expect([resumed.code, resumed.stderr]).toEqual([2, expect.stringContaining('has changed')]);
  expect((await search('--merge', '1.json', '2.json')).code).toBe(0);

  await runShard('2');
  const merged = await search('--merge', '1.json', '2.json');
  expect([merged.code, merged.stderr]).toEqual([2, expect.stringContaining('different plug-in')]);

  // A shard without a digest, as earlier releases wrote, still merges.
  const withoutDigest = (name: string, value: unknown) =>
    name === 'codeDigest' ? undefined : value;
  a.here.write('1.json', JSON.stringify(JSON.parse(a.here.read('1.json'), withoutDigest)));
  expect((await search('--merge', '1.json', '2.json')).code).toBe(0);
});
