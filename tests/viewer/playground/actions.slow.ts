import { runCli } from '../../support/run-cli';
import { describeInBrowser } from '../../support/tab';
import { playgroundPerTest } from './playground-tab';

/** Keeps its comments, and has neither faults nor operations. */
const OWN = '# mine\nduration: 20s # short\ncluster: { nodes: 4, replication: {} }\n';

describeInBrowser("the playground's actions in a browser", () => {
  const { a, tab, action, note, open, text, fingerprint, rerun, goTo, select } =
    playgroundPerTest();

  async function openOwn(scenario = OWN): Promise<void> {
    await open();
    await rerun(() => tab.page.getByLabel('Scenario text').fill(scenario));
  }

  /** Clicks an action, and checks its step, the command line's run of the text, and the link. */
  async function expectStep(name: string, step: string): Promise<string> {
    await rerun(() => action(name).click());
    const written = await text();
    const shown = await fingerprint();
    const said = await note();
    expect((await tab.page.locator('.added').allTextContents()).join('')).toBe(step);
    a.here.write('x.yaml', written);
    expect((await runCli(a.here, 'run', 'x.yaml', '--no-logs')).fingerprint).toBe(shown);
    links.push({ url: tab.page.url(), written, shown });
    return said!.replace(/^Sent at [\d.]+ s\. /, '');
  }

  let links: { url: string; written: string; shown: string }[] = [];

  async function expectLinks(): Promise<void> {
    await tab.page.goto('about:blank');
    for (const { url, written, shown } of links) {
      await tab.page.goto(url);
      await tab.page.locator('.facts', { hasText: shown }).waitFor();
      expect(await text()).toBe(written);
    }
    links = [];
  }

  test('each action on a node becomes a step that the command line and the link reproduce', async () => {
    await openOwn();
    await goTo(5000);
    await select('n2');
    await expectStep('Crash', '{ at: 5s, crash: n2 }');
    await expectStep('Restart', '{ at: 5.001s, start: n2 }');
    await expectStep('Pause', '{ at: 5.002s, pause: n2 }');
    await expectStep('Resume', '{ at: 5.003s, resume: n2 }');
    const cut = 'id: cut n2, partition: { groups: [n2, [n1, n3, n4]] }';
    await expectStep('Cut off', `{ at: 5.004s, ${cut} }`);
    await goTo(4000);
    await action('Cut off').waitFor();
    await goTo(8000);
    await expectStep('Reconnect', '{ at: 8s, heal: cut n2 }');
    await expectStep('Restart', '{ at: 8.001s, crash: { nodes: n2, restartAfter: 1s } }');
    await expectStep('Add a node', '{ at: 8.002s, start: n5 }{ at: 8.002s, addOwner: n5 }');
    expect(await tab.page.locator('#action-node').textContent()).toBe('n5');
    expect(await text()).toMatch(/^# mine\nduration: \d+s # short\n/);
    await goTo(2000);
    const later = 'id: cut from n6, partition: { groups: [[n2], [n1, n3, n4, n6]], for: 2.996s }';
    await expectStep(
      'Add a node',
      `{ at: 5.004s, ${later} }{ at: 2s, start: n6 }{ at: 2s, addOwner: n6 }`,
    );
    await expectLinks();
  });

  test('a time that is chosen right after an action is kept', async () => {
    await openOwn();
    await goTo(5000);
    await select('n2');
    // One script, so that the new run cannot arrive in between.
    await rerun(() =>
      tab.page.evaluate(`{
        document.querySelector('#node-actions button').click();
        const slider = document.querySelector('.slider');
        slider.value = '9000';
        slider.dispatchEvent(new Event('input'));
      }`),
    );
    expect(await text()).toContain('{ at: 5s, crash: n2 }');
    expect(await tab.page.getByLabel('Simulated time').inputValue()).toBe('9000');
  });

  test('a read shows what was written as text, or why it failed', async () => {
    await openOwn(`${OWN}faults: [{ at: 1s, crash: n1 }]\n`);
    await goTo(5000);
    await tab.page.getByLabel('Key to write or read').fill('a: "b"');
    await tab.page.getByLabel('Value to write').fill('<img src=x>\n# c');
    const key = '"a: \\"b\\""';
    const value = '"<img src=x>\\n# c"';
    const put = `{ at: 5s, operation: put, key: ${key}, value: ${value}, coordinator: n2 }`;
    expect(await expectStep('Write', put)).toBe(`The write of ${key} through n2 succeeded.`);
    const read = (at: string, node: string) =>
      expectStep('Read', `{ at: ${at}, operation: read, key: ${key}, coordinator: ${node} }`);
    expect(await read('5.003s', 'n2')).toBe(`The read of ${key} through n2 returned ${value}.`);
    await goTo(20_000);
    await tab.page.getByLabel('Coordinator').selectOption('1');
    expect(await read('20s', 'n1')).toContain('failed: its coordinator was down');
    expect(await tab.page.locator('img[src]').count()).toBe(0);
    await expectLinks();
  });
});
