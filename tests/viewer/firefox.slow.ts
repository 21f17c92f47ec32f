import { pathToFileURL } from 'node:url';
import { FIREFOX, startFirefox } from '../support/browser';
import { tempDirectoryPerTest } from '../support/cli-program';
import { runCli } from '../support/run-cli';
import { tabPerTest } from '../support/tab';
import { writeFailingStore } from './failing-store';
import { openView } from './open-page';

const a = tempDirectoryPerTest();
/** Firefox lacks the command with which Playwright would set any other color scheme. */
const NO_EMULATION = { colorScheme: 'no-preference' } as const;

(FIREFOX === undefined ? describe.skip : describe)('in Firefox', () => {
  const tab = tabPerTest(startFirefox, NO_EMULATION);
  const shows = (selector: string, hasText: string | RegExp) =>
    tab.page.locator(selector, { hasText }).first().waitFor();

  test('a run has the fingerprint that it has in Node.js, and shows its values', async () => {
    await openView(a.here, tab, ['testcases/production.yaml']);
    await shows('.keys li', /^".*" n\d/);
    expect(await tab.page.locator('.other').textContent()).toBe('');
    await tab.page.locator('.closer').click();
    await tab.page.keyboard.press('Space');
    await tab.page.locator('.play.playing').waitFor();
  });

  test("a store's failure opens on its table, with the lines of its code", async () => {
    writeFailingStore(a.here);
    await openView(a.here, tab, ['x.yaml']);
    await shows('.table-title', 'Key "cart"');
    await shows('.subject-table', /mine\.ts:\d+/);
    expect(await tab.page.locator('.key-choice').inputValue()).toBe('cart');
  });

  test('the playground reruns after an action, and its link reopens the scenario', async () => {
    const { page } = tab;
    await runCli(a.here, 'view', '--out', 'playground.html', '--no-open');
    await page.goto(pathToFileURL(a.here.at('playground.html')).href);
    await page.locator('#action-add[aria-disabled=false]').click();
    await shows('#action-note', 'Done at');
    const facts = (await page.locator('.facts').textContent())!;
    const link = await page.evaluate<string>('location.href');
    await page.goto('about:blank');
    await page.goto(link);
    await shows('.facts', facts);
  });
});
