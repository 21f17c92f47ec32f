/** A plug-in's memory is not estimated from a full view, but watched while it runs. */

import { tempDirectoryPerTest } from '../support/cli-program';
import { sweep } from '../support/trials';

const a = tempDirectoryPerTest();

function run(kind: 'protocol' | 'store', nodes: number, heapMegabytes: number, onBoot: string) {
  a.here.write(
    'mine.js',
    `module.exports = {
      name: 'mine', ownsNode: true, messages: { hello: {} },
      create(host, { nodes }) {
        ${onBoot};
        return { onMessage() {}, onOperation() {} };
      },
    };`,
  );
  a.here.write('a.yaml', `${kind}: ./mine.js\nduration: 1s\ncluster: { nodes: ${nodes} }`);
  const env = { NODE_OPTIONS: `--max-old-space-size=${heapMegabytes}` };
  return a.here.runWith(env, 'run', 'a.yaml', '--no-logs');
}

test.each(sweep<'protocol' | 'store'>(['protocol'], ['store']))(
  'a %s with no view runs on 100,000 nodes',
  (kind) => {
    const greet = "host.setTimer(100, () => host.send(nodes.at(-host.self), { kind: 'hello' }))";
    const { code, stdout, stderr } = run(kind, 100_000, 1000, greet);
    expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
    expect(stdout).toMatch(/messages +100000 sent/);
  },
);

test.each([
  ['full views', "for (const node of nodes) host.updateView(node, 'alive')"],
  ['its own data', '(module.kept ??= []).push([...nodes])'],
])('a plug-in that fills the heap with %s ends with an error', (_, onBoot) => {
  const { code, stderr } = run('protocol', 10_000, 200, onBoot);
  expect(stderr).toMatch(/mine\.js: the heap is almost full.*fewer nodes.*max-old-space-size/);
  expect(code).toBe(2);
});
