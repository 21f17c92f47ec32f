import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { ROOT, tempDirectoryPerTest } from '../support/cli-program';
import { runCli } from '../support/run-cli';
import { describeInBrowser, tabPerTest } from '../support/tab';

const a = tempDirectoryPerTest();

describeInBrowser("a plug-in's TCP segments", () => {
  const tab = tabPerTest();

  test('are named in the explanation of a failure', async () => {
    a.here.write(
      'x.yaml',
      `protocol: ${join(ROOT, 'tests/search/order/tcp-lock.js')}
duration: 1s
cluster: { nodes: 3 }
faults: [{ at: 450ms, crash: { nodes: n1, unsynced: lost, restartAfter: 10ms } }]`,
    );
    await runCli(a.here, 'view', 'x.yaml', '--seed', '1', '--out', 'page.html');
    await tab.page.goto(pathToFileURL(a.here.at('page.html')).href);
    await tab.page.locator('.row', { hasText: 'tcp data "lock" from' }).first().waitFor();
    expect(await tab.page.locator('body').textContent()).toContain(
      'violated the invariant oneHolder',
    );
  });
});
