import { readFileSync } from 'node:fs';
import { runCli } from '../support/run-cli';
import { SHORT, tempDirectoryPerTest } from '../support/cli-program';
import { describeInBrowser, tabPerTest } from '../support/tab';
import { openView, STALE } from './open-page';

const a = tempDirectoryPerTest();

describeInBrowser('the viewer in a browser', () => {
  const tab = tabPerTest();
  const open = (...args: string[]) => openView(a.here, tab, args);

  test('reproduces the CLI run offline and opens at the failed check', async () => {
    const url = await open(STALE, '--seed', '7');
    const { fingerprint } = await runCli(a.here, 'run', STALE, '--seed', '7', '--no-logs');
    expect(await tab.page.locator('.facts').textContent()).toContain(`fingerprint ${fingerprint}`);
    expect(await tab.page.locator('.verdict').textContent()).toBe(
      'The run failed its expectation.',
    );
    expect(tab.requests.filter((each) => each !== url && !each.startsWith('blob:'))).toEqual([]);

    await tab.page
      .locator('.shown')
      .getByText(/^n3's read of "cart"/)
      .waitFor();
    const causes = tab.page.locator('.story li');
    expect(await causes.first().textContent()).toContain('n3 received replicaReply');
    await tab.page.locator('.keys tr', { hasText: /^cart"v1" n1"v0" n2 n3$/ }).waitFor();
    await tab.page.getByText('Full explanation').click();
    const full = tab.page.locator('.story pre', { hasText: 'Causal chain' });
    const check = ['--check', 'acknowledgedWritesSurvive', '--no-reruns', '--full'];
    const { stdout } = await runCli(a.here, 'explain', STALE, '--seed', '7', ...check);
    expect(stdout).toContain((await full.textContent())!);
  });

  test('shows the failure, its reason and readable arrows on the first screen', async () => {
    const { page } = tab;
    await page.setViewportSize({ width: 1440, height: 900 });
    await open(STALE);
    const panel = page.locator('.failure-panel');
    expect(await panel.innerText()).toMatch(
      /^acknowledgedWritesSurvive failed\n.*The read is stale.*Fault: latency of 300 ms.*fault is active/s,
    );
    const box = (await panel.boundingBox())!;
    expect(box.y + box.height).toBeLessThan(900);
    const labels = page.locator('.row:has(path) > text:not(.margin)');
    expect((await labels.allTextContents()).map((text) => text.replace(/ ⇒.*/, ''))).toEqual([
      ...['n2', 'n3'].map((to) => `update "v1" to ${to} (not yet arrived)`),
      ...['n1', 'n2'].map((to) => `read to ${to} (not yet arrived)`),
    ]);
    const boxes = await Promise.all((await labels.all()).map((label) => label.boundingBox()));
    for (const [i, each] of boxes.slice(1).entries())
      expect(each!.y - boxes[i]!.y).toBeGreaterThanOrEqual(24);

    await page.locator('.row', { hasText: 'update succeeds' }).click();
    await page.locator('.event', { hasText: /^n1's update of "cart".* succeeded/ }).waitFor();
    expect((await page.locator('.time-line').boundingBox())!.y).toBeLessThan(box.height);
  });

  test('explains a clicked course test', async () => {
    a.here.write('short.conf', SHORT);
    await open('short.conf');
    const panel = tab.page.locator('.failure-panel');
    expect(await panel.innerText()).toMatch(/^T3 part 2 failed\s+This test verifies that re-repl/);
    await tab.page.locator('.checks').getByText('T5', { exact: true }).click();
    await panel
      .locator('.reason')
      .getByText(/^At tick \d+, n\d's read of "invalidKey"/)
      .waitFor();
  });

  test('opens a passing run at an operation', async () => {
    await open(STALE.replace('fault', 'cure'));
    await tab.page.locator('.event', { hasText: 'update of "cart"' }).waitFor();
    expect(await tab.page.locator('.failure-panel').isVisible()).toBe(false);
  });

  test.each(['expect', 'expectFailure'])(
    'opens a failure under %s zoomed to its whole cause',
    async (key) => {
      a.here.write('x.yaml', readFileSync(STALE, 'utf8').replace('expect:', `${key}:`));
      await open('x.yaml');
      const label = await tab.page.getByLabel(/^Message diagram from/).getAttribute('aria-label');
      const [from, to] = label!.match(/[\d.]+(?= s)/g)!.map(Number);
      // The missed write starts at 10 s, and the stale read ends at 10.065 s.
      expect(from).toBeGreaterThan(9.9);
      expect(from).toBeLessThan(10);
      expect(to).toBeGreaterThan(10.065);
      expect(to).toBeLessThan(10.2);
    },
  );

  test('draws the operations that are not linearizable, and jumps to a clicked one', async () => {
    a.here.write('x.yaml', `${readFileSync(STALE, 'utf8')}  - linearizable\n`);
    await open('x.yaml');
    const bars = await tab.page.locator('.conflict .bar:not(.context)').all();
    const [write, read] = await Promise.all(bars.map((bar) => bar.boundingBox()));
    expect(write!.x + write!.width).toBeLessThan(read!.x);
    await tab.page.locator('.conflict button', { hasText: 'update "v1"' }).click();
    await tab.page.locator('.event', { hasText: 'update of "cart"' }).waitFor();
  });

  test('shows the times of a YAML scenario in seconds', async () => {
    await open(STALE);
    await tab.page.getByText(/^10\.065 s, event \d+$/).waitFor();
    expect(await tab.page.locator('.faults').textContent()).toContain('300 ms');
    expect(await tab.page.locator('.shown').textContent()).not.toContain('tick');
  });

  test('labels checks under expectFailure by whether they failed', async () => {
    const scenario = readFileSync(STALE, 'utf8').replace('expect:', 'expectFailure:');
    a.here.write('x.yaml', `${scenario}  - viewsAgree\n`);
    await open('x.yaml');
    const labels = tab.page.locator('.checks li > :first-child');
    expect(await labels.allTextContents()).toEqual(['passed unexpectedly', 'failed as expected']);
    expect(await tab.page.locator('.checks .fail').allTextContents()).toEqual([
      'passed unexpectedly',
      'failed as expected',
    ]);
  });

  test('shows an expected failure as a failure', async () => {
    a.here.write('x.yaml', readFileSync(STALE, 'utf8').replace('expect:', 'expectFailure:'));
    await open('x.yaml');
    expect(await tab.page.locator('.verdict.fail').textContent()).toBe(
      'The run reproduces the failure of acknowledgedWritesSurvive.',
    );
    expect(await tab.page.locator('.words h2').textContent()).toBe(
      'acknowledgedWritesSurvive failed',
    );
    expect(await tab.page.locator('.shrink').textContent()).toBe('');
  });
});
