import { runCli } from '../support/run-cli';
import { tempDirectoryPerTest } from '../support/cli-program';
import { linkPackages } from '../support/app-runs';
import { GOSSIP, QUORUM, withoutExpiryBug } from '../support/examples';

const a = tempDirectoryPerTest();

test.each([
  ['membership', 'protocol', GOSSIP],
  ['store', 'store', QUORUM],
])("the %s template's scenario fails until the skeleton is solved", async (name, kind, solved) => {
  const run = () => runCli(a.here, 'run', 'scenario.yaml', '--no-logs');
  expect((await runCli(a.here, 'init', '--template', name)).code).toBe(0);
  // The store's skeleton puts no key on all replicas, which leaves `stabilizes` undecided.
  expect(await run()).toMatchObject({ code: name === 'store' ? 3 : 1, stderr: '' });
  const { scripts } = JSON.parse(a.here.read('package.json')) as { scripts: { search: string } };
  const [, ...search] = scripts.search.split(' ');
  expect(await runCli(a.here, ...search, '--no-shrink', '--jobs', '1')).toMatchObject({ code: 1 });
  a.here.write(`${kind}.ts`, solved);
  expect(await run()).toMatchObject({ code: 0, stderr: '' });
});

test("the app template's search fails until its bug is fixed", async () => {
  const search = () =>
    runCli(a.here, 'search', 'scenario.yaml', '--faults', '--seeds', '1', '--no-shrink');
  expect((await runCli(a.here, 'init', '--template', 'app')).code).toBe(0);
  linkPackages(a.here.at('.'));
  expect((await search()).stdout).toContain('violated always(the counter expires)');
  a.here.write('limiter.ts', withoutExpiryBug(a.here.read('limiter.ts')));
  expect(await search()).toMatchObject({ code: 0, stderr: '' });
});

test("a template never overwrites a project's files", async () => {
  a.here.write('package.json', '{}');
  const { code, stderr } = await runCli(a.here, 'init', '--template', 'store');
  expect([code, stderr]).toEqual([2, 'package.json: already exists; nothing was written\n']);
  expect(a.here.list()).toEqual(['package.json']);
});
