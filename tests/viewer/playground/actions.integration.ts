import { pathToFileURL } from 'node:url';
import { tempDirectoryPerTest } from '../../support/cli-program';
import { runCli } from '../../support/run-cli';
import { describeInBrowser, tabPerTest } from '../../support/tab';

const a = tempDirectoryPerTest();
/** Keeps its comments, and has neither faults nor operations. */
const OWN = '# mine\nduration: 20s # short\ncluster: { nodes: 4, replication: {} }\n';

describeInBrowser("the playground's actions in a browser", () => {
  const tab = tabPerTest();
  const button = (name: string) => tab.page.getByRole('button', { name, exact: true });
  const action = (name: string) =>
    tab.page.locator('#action-bar').getByRole('button', { name, exact: true });
  const note = () => tab.page.locator('#action-note').textContent();
  const ready = () => tab.page.locator('#action-add[aria-disabled=false]').waitFor();

  async function open(file?: string): Promise<void> {
    await runCli(a.here, 'view', '--out', 'playground.html', '--no-open');
    await tab.page.setViewportSize({ width: 1280, height: 800 });
    const { href } = pathToFileURL(a.here.at('playground.html'));
    await tab.page.goto(file === undefined ? href : `${href}#file=${file}`);
    await ready();
  }

  async function text(): Promise<string> {
    return (await tab.page.locator('.cm-line').allTextContents()).join('\n');
  }

  async function fingerprint(): Promise<string> {
    return /fingerprint (\w+)/.exec((await tab.page.locator('.facts').textContent())!)![1]!;
  }

  /** Does something that changes the scenario, and waits for the new run. */
  async function rerun(change: () => Promise<void>): Promise<void> {
    const before = await fingerprint();
    await change();
    await tab.page.locator('.facts', { hasText: before }).waitFor({ state: 'detached' });
    await ready();
  }

  async function openOwn(scenario = OWN): Promise<void> {
    await open();
    await rerun(() => tab.page.getByLabel('Scenario text').fill(scenario));
  }

  /** Goes to just before a tick, at which the next action then happens. */
  async function goTo(tick: number): Promise<void> {
    await tab.page.getByLabel('Simulated time').fill(String(tick - 1));
  }

  async function select(node: string): Promise<void> {
    await tab.page.locator('.node-choice').selectOption(node);
    await tab.page.locator('#action-node', { hasText: node }).waitFor();
  }

  /** Clicks an action, and checks its step, the command line's run of the text, and the link. */
  async function expectStep(name: string, step: string): Promise<string> {
    await rerun(() => action(name).click());
    const [written, shown, said] = [await text(), await fingerprint(), await note()];
    expect((await tab.page.locator('.added').allTextContents()).join('')).toBe(step);
    a.here.write('x.yaml', written);
    expect((await runCli(a.here, 'run', 'x.yaml', '--no-logs')).fingerprint).toBe(shown);
    links.push({ url: tab.page.url(), written, shown });
    return said!;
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
    await expectLinks();
  });

  test('a read shows what was written as text, or why it failed', async () => {
    await openOwn(`${OWN}faults: [{ at: 1s, crash: n1 }]\n`);
    await goTo(5000);
    await tab.page.getByLabel('Key to write or read').fill('a: "b"');
    await tab.page.getByLabel('Value to write').fill('<img src=x>\n# c');
    const [key, value] = ['"a: \\"b\\""', '"<img src=x>\\n# c"'];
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

  test('actions work from the keyboard, keep the focus, and are undone one by one', async () => {
    await open();
    const states = [[await text(), await fingerprint()]];
    await goTo(3000);
    await select('n2');
    await action('Pause').focus();
    for (const next of ['Resume', 'Pause']) {
      await rerun(() => tab.page.keyboard.press('Enter'));
      expect(await tab.page.locator(':focus').textContent()).toBe(next);
      states.push([await text(), await fingerprint()]);
    }
    for (const state of states.slice(0, -1).reverse()) {
      await rerun(() => button('Undo').press('Enter'));
      expect([await text(), await fingerprint()]).toEqual(state);
    }
    expect(await button('Undo').isDisabled()).toBe(true);
  });

  test('a .conf file offers its conversion, and a cluster without a store says so', async () => {
    await open('singlefailure.conf');
    const before = await fingerprint();
    await action('Add a node').click();
    expect(await note()).toContain('convert it to YAML');
    await button('Convert to YAML').click();
    await tab.page.locator('.cm-line', { hasText: 'tick: course' }).waitFor();
    await tab.page.locator('.verdict', { hasText: 'points' }).waitFor({ state: 'detached' });
    await ready();
    expect(await fingerprint()).toBe(before);
    await action('Read').click();
    expect(await note()).toContain('This cluster stores no keys');
  });

  test('the ring and the time stay after an action in a run that fails a check', async () => {
    await open('anomalies/S01-stale-read.fault.yaml');
    await tab.page.locator('.failure-panel').waitFor();
    await goTo(12_000);
    await rerun(() => action('Add a node').click());
    expect(await tab.page.locator('.verdict').textContent()).toContain('failed');
    expect(await tab.page.locator('.explaining, .failure-panel:visible').count()).toBe(0);
    expect(await tab.page.locator('.now').textContent()).toBe('12 s');
  });

  test('a lesson, its text and the ring fit the first screen, and a narrow one', async () => {
    await open('lessons/4-quorums.yaml');
    for (const part of ['#lesson', '#text', '#action-bar', '.ring', '.time']) {
      const { x, y, width, height } = (await tab.page.locator(part).boundingBox())!;
      expect([part, x + width <= 1280, y + height <= 800]).toEqual([part, true, true]);
    }
    await tab.page.setViewportSize({ width: 360, height: 700 });
    await rerun(() => action('Read').click());
    expect(await tab.page.evaluate('document.documentElement.scrollWidth')).toBe(360);
    const { y } = (await action('Read').boundingBox())!;
    expect([y > 0, y < 700]).toEqual([true, true]);
    await rerun(() => action('Undo').click());
    expect((await action('Read').boundingBox())!.y).toBe(y);
  });

  test('the lessons lead the menu, and every example has a heading of its subject', async () => {
    await open();
    const groups = tab.page.locator('#shipped optgroup');
    expect(await groups.first().locator('option').allTextContents()).toEqual([
      'Lesson 1: Gossip and failure detection',
      'Lesson 2: Consistent hashing',
      'Lesson 3: Stabilization',
      'Lesson 4: Quorums',
    ]);
    expect(await groups.last().getAttribute('label')).not.toBe('Other scenarios');
    expect(await tab.page.locator('#lesson li').first().textContent()).toMatch(/^Press Play\. n3/);
    const { fingerprint: printed } = await runCli(
      a.here,
      ...['run', 'testcases/lessons/1-gossip.yaml', '--no-logs'],
    );
    expect(await fingerprint()).toBe(printed);
  });
});
