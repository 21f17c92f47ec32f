import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { ROOT, tempDirectoryPerTest } from '../support/cli-program';
import { runCli } from '../support/run-cli';
import { describeInBrowser, tabPerTest } from '../support/tab';

const a = tempDirectoryPerTest();

describeInBrowser("a plug-in's ring", () => {
  const tab = tabPerTest();

  test('is shown at the failure and at the selected time', async () => {
    const { page } = tab;
    await runCli(a.here, 'view', join(ROOT, 'examples/chord/split.yaml'), '--out', 'page.html');
    await page.goto(pathToFileURL(a.here.at('page.html')).href);
    expect(await page.locator('.failure-pointers').textContent()).toMatch(/^2 separate rings/);
    expect(await page.locator('.row').last().textContent()).toMatch(/successors: .* → /);
    await page.getByLabel('Simulated time').fill('2900');
    await page.locator('.pointers', { hasText: /^One ring of 6 nodes\.$/ }).waitFor();
  });
});
