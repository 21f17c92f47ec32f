import { describeInBrowser } from '../../support/tab';
import { playgroundPerTest } from './playground-tab';

describeInBrowser("the playground's time in a browser", () => {
  const { tab, button, open, text, rerun, select } = playgroundPerTest();
  const now = () => tab.page.getByLabel('Go to a time');
  const caption = (hasText: string) => tab.page.locator('.news', { hasText }).waitFor();

  async function type(time: string): Promise<string> {
    await now().fill(time);
    await now().press('Enter');
    return now().inputValue();
  }

  test('can be typed, and the arrow keys move from one caption to the next', async () => {
    await open('lessons/4-quorums.yaml');
    expect(await tab.page.locator('.verdict').textContent()).toBe('');
    const typed = { '250ms': '250 ms', '2 min': '50 s', 'tick 9': '9 ms', '11': '11 s' };
    for (const [input, time] of Object.entries(typed)) expect(await type(input)).toBe(time);
    await type('soon');
    expect(await tab.page.locator('.now:invalid').count()).toBe(1);
    await type('11 s');
    for (const [key, time, words] of [
      ['ArrowLeft', '9.6 s', 'succeeded'],
      ['ArrowRight', '11 s', 'no longer cut off'],
      ['ArrowRight', '14 s', 'n3 asks n2 and n1'],
      [
        'Shift+ArrowRight',
        '14 s',
        'n3 asks n2 for "mango".At 14.3 s, n2 will look up "mango" and reply.',
      ],
      ['ArrowRight', '14.6 s', 'returned "ripe"'],
    ] as const) {
      await tab.page.keyboard.press(key);
      expect(await now().inputValue()).toBe(time);
      await caption(words);
    }
  });

  test('a read without a quorum has failed in every panel, and holds the caption meanwhile', async () => {
    await open('lessons/4-quorums.yaml');
    const crashes = '  - { at: 13s, crash: [n1, n2] }\n  - { at: 15s, crash: n4 }\n';
    const edited = (await text()) + crashes;
    await rerun(() => tab.page.getByLabel('Scenario text').fill(edited));
    await type('15.5');
    await caption('n3 asks n2 and n1 for "mango".');
    await button('Next operation').click();
    const verdict = 'the read of "mango" through n3 failed: no quorum.';
    await caption(verdict);
    await tab.page.locator('.event', { hasText: verdict }).waitFor();
    const legend = await tab.page.locator('.charts').getAttribute('aria-label');
    expect([legend!.includes('1 failed'), legend!.includes('1 unknown')]).toEqual([true, false]);
  });

  test.each(['lessons/1-gossip.yaml', 'anomalies/S01-stale-read.fault.yaml'])(
    'is kept by a link to %s',
    async (file) => {
      await open(file);
      await type('12.5');
      await tab.page.waitForURL(/&at=12500ms$/);
      await type('13');
      await button('Copy link').click();
      await tab.page.getByText(/^(Link copied|Cannot access the clipboard)/).waitFor();
      const link = tab.page.url();
      await tab.page.goto('about:blank');
      await tab.page.goto(link);
      await tab.page.locator('.shown').waitFor();
      expect(await now().inputValue()).toBe('13 s');
      expect(await tab.page.locator('.failure-panel').isVisible()).toBe(file.includes('fault'));
    },
  );

  test('a click on a message pauses playback, and the table of a node is in view', async () => {
    const { page } = tab;
    await open('lessons/4-quorums.yaml');
    await select('n3');
    await page.locator('.members', { hasText: 'itself' }).waitFor();
    const boxOf = async (selector: string) => (await page.locator(selector).boundingBox())!;
    const table = await boxOf('.members');
    expect(table.y + table.height).toBeLessThan((await boxOf('.news')).y);
    await type('14.15');
    await page.evaluate('performance.now = () => 0');
    await button('Play').click();
    const from = await boxOf('[data-node=n3] .disc');
    const to = await boxOf('[data-node=n1] .disc');
    await page.getByLabel('membership').uncheck();
    await page.evaluate('new Promise(requestAnimationFrame)');
    await page.mouse.click((from.x + to.x + to.width) / 2, (from.y + to.y + to.height) / 2);
    await caption('n3 asks n1 for "mango".');
    expect(await page.locator('.play').getAttribute('aria-label')).toBe('Play');
  });

  test('a run that is being replaced takes no input, and neither does an input method', async () => {
    const { page } = tab;
    await open('lessons/4-quorums.yaml');
    const before = await text();
    const field = page.getByLabel('Value to write');
    const isTaken = (keyCode: number) =>
      page.evaluate(`!document.querySelector('#action-value').dispatchEvent(
        new KeyboardEvent('keydown', { key: 'Enter', keyCode: ${keyCode}, cancelable: true }))`);
    expect(await isTaken(229)).toBe(false);
    await rerun(() => field.press('Enter'));
    expect(await text()).not.toBe(before);

    // Without an answer from the parser, the next lesson keeps loading.
    await page.evaluate('Worker.prototype.postMessage = () => {}');
    const time = await now().inputValue();
    const { x, y } = (await page.locator('.time-line').boundingBox())!;
    await page.locator('#shipped').selectOption('lessons/1-gossip.yaml');
    await page.locator('#lesson', { hasText: 'heartbeat' }).waitFor();
    await page.mouse.click(x + 400, y + 5);
    await page.keyboard.press('ArrowRight');
    await button('20 s').click({ force: true });
    expect(await page.locator('.now').inputValue()).toBe(time);
  });
});
