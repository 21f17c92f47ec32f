import { pathToFileURL } from 'node:url';
import { tempDirectoryPerTest } from '../support/cli-program';
import { runCli } from '../support/run-cli';
import { writeFailingStore } from './failing-store';
import { FIREFOX, startFirefox } from './firefox';

const a = tempDirectoryPerTest();

(FIREFOX === undefined ? describe.skip : describe)('in Firefox', () => {
  let page: Awaited<ReturnType<typeof startFirefox>>;
  beforeAll(async () => {
    page = await startFirefox();
  });
  afterAll(() => page.close());

  async function view(...args: string[]): Promise<void> {
    expect((await runCli(a.here, 'view', ...args, '--out', 'x.html', '--no-open')).code).toBe(0);
    await page.goTo(pathToFileURL(a.here.at('x.html')).href);
  }

  test('a run has the fingerprint that it has in Node.js, and shows its values', async () => {
    await view('testcases/production.yaml');
    await page.textOf('.keys li', /^".*" n\d/);
    expect(await page.textOf('.other')).toBe('');
  });

  test("a store's failure opens on its table, with the lines of the report", async () => {
    writeFailingStore(a.here);
    await view('x.yaml');
    expect(await page.textOf('.table-title')).toContain('Key "cart"');
    const { stdout } = await runCli(a.here, 'explain', 'x.yaml', '--no-reruns');
    const [result] = /read: "v0" \(mine\.ts:[\d<]+\)/.exec(stdout.replace(/\s+/g, ' '))!;
    expect(await page.textOf('.subject-table tr.selected')).toContain(result);
  });

  test('the playground reruns after an action, and its link reopens the scenario', async () => {
    await view();
    await page.textOf('#action-add[aria-disabled=false]');
    await page.evaluate("document.getElementById('action-add').click()");
    await page.textOf('#action-note', /Done at/);
    const facts = await page.textOf('.facts', /fingerprint/);
    const link = await page.evaluate('location.href');
    await page.goTo('about:blank');
    await page.goTo(link);
    expect(await page.textOf('.facts', /fingerprint/)).toBe(facts);
  });
});
