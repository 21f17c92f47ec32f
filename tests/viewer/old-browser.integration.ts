import { pathToFileURL } from 'node:url';
import { tempDirectoryPerTest } from '../support/cli-program';
import { runCli } from '../support/run-cli';
import { describeInBrowser, tabPerTest } from '../support/tab';
import { openView } from './open-page';

const a = tempDirectoryPerTest();

describeInBrowser('the built-ins of the browser', () => {
  const tab = tabPerTest();

  beforeEach(() => {
    a.here.write('s.yaml', 'duration: 1s\napps: [{ name: a, run: ./a.js }]');
    a.here.write(
      'a.js',
      'console.log(Temporal.Now.zonedDateTimeISO().add({ days: 1 }).toString())',
    );
  });

  test('`Temporal` gives the run of the command', async () => {
    await openView(a.here, tab, ['s.yaml']);
    const { fingerprint } = await runCli(a.here, 'run', 's.yaml');
    expect(await tab.page.locator('.facts').textContent()).toContain(`fingerprint ${fingerprint}`);
  });

  /** Opens the page again in a new tab, after a script that takes something away. */
  async function expectText(script: string, text: RegExp): Promise<void> {
    await runCli(a.here, 'view', 's.yaml', '--out', 'page.html');
    const page = await tab.page.context().browser()!.newPage();
    await page.addInitScript(script);
    await page.goto(pathToFileURL(a.here.at('page.html')).href);
    await page.getByText(text).first().waitFor();
    expect(await page.locator('body').innerText()).toMatch(text);
    await page.close();
  }

  test('a run that needs a missing `Temporal` stops by name', async () => {
    // The simulator runs in a worker, whose script is a blob.
    const script = `Blob = class extends Blob {
      constructor(parts, options) { super([/javascript/.test(options?.type) ? 'delete globalThis.Temporal;' : '', ...parts], options); } }`;
    await expectText(script, /this browser or build of Node.js lacks Temporal/);
  });

  test('an old browser gets a message', async () => {
    await expectText('delete Map.prototype.getOrInsert', /too old.* Map.prototype.getOrInsert\./);
  });
});
