import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { ROOT, tempDirectoryPerTest } from '../support/cli-program';
import { runCli } from '../support/run-cli';
import { describeInBrowser, tabPerTest } from '../support/tab';

const a = tempDirectoryPerTest();
const EXAMPLE = join(ROOT, 'examples/upgrade');
const VERSIONS = /shop-1 ran v1\.js, then v2\.js from \d+ ms; shop-2 ran v1\.js\./;

describeInBrowser('a run whose client injects an upgrade', () => {
  const tab = tabPerTest();

  test('is shrunk, saved and replayed, and is the same run in the viewer', async () => {
    a.here.write(
      'x.yaml',
      `apps:
  - { name: shop, run: ${EXAMPLE}/v1.js, upgrade: ${EXAMPLE}/v2.js, copies: 2, env: { SELF: $NAME } }
  - { run: ${EXAMPLE}/mixed.mjs, client: true }
faults: [{ at: 1ms, pause: { nodes: shop-2, for: 5ms } }]`,
    );
    const { stdout } = await runCli(a.here, 'search', 'x.yaml', '--seeds', '1', '--jobs', '1');
    expect(stdout).toMatch(VERSIONS);
    const file = `shrunk/${a.here.list('shrunk')[0]!}`;
    expect(a.here.read(file)).not.toContain('pause');
    const { code, fingerprint } = await runCli(a.here, 'run', file, '--save', 'saved');
    expect([code, (await runCli(a.here, 'replay', 'saved')).code]).toEqual([1, 0]);
    await runCli(a.here, 'view', file, '--out', 'page.html');
    await tab.page.goto(pathToFileURL(a.here.at('page.html')).href);
    await tab.page.locator('.shown').last().waitFor();
    expect(await tab.page.locator('.facts').textContent()).toContain(`fingerprint ${fingerprint}`);
    expect(await tab.page.locator('body').textContent()).toMatch(VERSIONS);
  });
});
