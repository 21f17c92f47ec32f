import { runCli } from '../../support/run-cli';
import { describeInBrowser } from '../../support/tab';
import { playgroundPerTest } from './playground-tab';

describeInBrowser("the playground's menu, layout and controls in a browser", () => {
  const { a, tab, button, action, note, ready, open, text, fingerprint, rerun, goTo, select } =
    playgroundPerTest();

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
    expect(await tab.page.locator('.now').inputValue()).toBe('12 s');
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
    await action('Undo').scrollIntoViewIfNeeded();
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
    expect(await tab.page.locator('#lesson li').first().textContent()).toMatch(/^Click n1\./);
    const { fingerprint: printed } = await runCli(
      a.here,
      ...['run', 'testcases/lessons/1-gossip.yaml', '--no-logs'],
    );
    expect(await fingerprint()).toBe(printed);
  });
});
