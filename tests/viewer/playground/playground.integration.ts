import { readFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { runCli } from '../../support/run-cli';
import { tempDirectoryPerTest } from '../../support/cli-program';
import { describeInBrowser, tabPerTest } from '../../support/tab';

const a = tempDirectoryPerTest();
const STALE = 'testcases/anomalies/S01-stale-read.fault.yaml';

describeInBrowser('the playground in a browser', () => {
  const tab = tabPerTest();
  let url: string;

  beforeEach(async () => {
    const { code, stderr } = await runCli(a.here, 'view', '--out', 'playground.html', '--no-open');
    expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
    url = pathToFileURL(a.here.at('playground.html')).href;
    await tab.page.goto(`${url}#file=${STALE.replace('testcases/', '')}`);
    await verdict('The run failed its expectation.');
  });

  function verdict(text: string): Promise<void> {
    return tab.page.locator('.verdict', { hasText: text }).waitFor();
  }

  /** Fills the editor with the example scenario, with `words` replaced by `by`. */
  async function edit(words: string, by: string): Promise<void> {
    const text = readFileSync(STALE, 'utf8');
    expect(text).toContain(words);
    await tab.page.getByLabel('Scenario text').fill(text.replace(words, by));
  }

  test('reproduces the CLI run offline and reruns on every edit', async () => {
    const { here } = a;
    const { fingerprint } = await runCli(here, 'run', STALE, '--no-logs');
    expect(await tab.page.locator('.facts').textContent()).toContain(`fingerprint ${fingerprint}`);
    await edit('r: 1', 'r: 3');
    await verdict('The run met its expectation.');
    await tab.page.getByLabel(/^Enable fault/).uncheck();
    await tab.page.locator('.cm-line', { hasText: '# - { at: 9s' }).waitFor();
    expect(
      tab.requests.filter((each) => !each.startsWith(url) && !each.startsWith('blob:')),
    ).toEqual([]);
  });

  test('shows the same error as validate at its line and keeps the last valid run', async () => {
    const { here } = a;
    await edit('15s', '15 apples');
    const remark = tab.page.locator('.cm-line', { hasText: 'duration' }).locator('.remark');
    const words = (await remark.textContent())!;
    here.write('x.yaml', 'duration: 15 apples\ncluster: { nodes: 3 }\n');
    const { stderr } = await runCli(here, 'validate', 'x.yaml');
    expect(stderr).toContain(words);
    await tab.page.getByText(/^Fix the error on line \d+ /).waitFor();
    await verdict('The run failed its expectation.');
  });

  test('shows the failing step on the first screen, and wraps YAML between entries', async () => {
    await tab.page.setViewportSize({ width: 1366, height: 768 });
    const { y, height } = (await tab.page.locator('.row.failure').boundingBox())!;
    expect(y + height).toBeLessThan(768);
    const boxOf = async (hasText: string) =>
      (await tab.page.locator('.unbroken', { hasText }).boundingBox())!;
    expect((await boxOf('latency: 300ms')).x).toBeCloseTo((await boxOf('at: 9s')).x, 0);
  });

  test('completes the keys of a .conf file', async () => {
    await tab.page.locator('#shipped').selectOption('create.conf');
    await verdict('The run earned all 3 points.');
    await tab.page.getByLabel('Scenario text').press('Control+End');
    await tab.page.keyboard.type('DROP');
    await tab.page.getByRole('option', { name: 'DROP_MSG' }).click();
    await tab.page.locator('.cm-line', { hasText: /^DROP_MSG: / }).waitFor();
  });

  test('opens a link with its scenario and seed, and reports a broken link', async () => {
    await edit('a read of', '</script><img src=x> of');
    await tab.page.getByLabel('Seed').fill('7');
    await tab.page.locator('.facts', { hasText: 'seed 7' }).waitFor();
    const link = tab.page.url();
    const facts = await tab.page.locator('.facts').textContent();
    await tab.page.goto('about:blank');
    await tab.page.goto(link);
    await tab.page.locator('h1', { hasText: '</script><img src=x>' }).waitFor();
    await tab.page.locator('.facts', { hasText: facts! }).waitFor();
    await tab.page.goto(link.slice(0, -30));
    await tab.page.getByText('Cannot open this link: it is truncated').waitFor();
  });
});
