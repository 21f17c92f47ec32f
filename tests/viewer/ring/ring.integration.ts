import type { Page } from 'playwright-core';
import { tempDirectoryPerTest } from '../../support/cli-program';
import { runCli } from '../../support/run-cli';
import { describeInBrowser, tabPerTest } from '../../support/tab';
import { openView } from '../open-page';

const a = tempDirectoryPerTest();
const SCENARIO = `duration: 45s
cluster: { nodes: 6, replication: { n: 3 }, ring: auto }
network: { latency: 200ms }
workload: { operations: [{ at: 5s, operation: put, key: apple, value: red }] }
faults: [{ at: 10s, crash: n6 }]`;

interface PrintedRing {
  readonly arcs: readonly { last: number; share: number; replicas: string[] }[];
}

/** Measures a path as the browser has drawn it: its length, and the angle of a point, in turns. */
async function measure(page: Page, selector: string, where: 'start' | 'center') {
  return page.evaluate<{ turn: number; share: number }>(`{
    const track = document.querySelector('.track');
    const path = document.querySelector('${selector}');
    const centerOf = (box) => ({ x: box.x + box.width / 2, y: box.y + box.height / 2 });
    const center = centerOf(track.getBBox());
    const { x, y } = ${where === 'start' ? 'path.getPointAtLength(0)' : 'centerOf(path.getBBox())'};
    ({
      turn: Math.atan2(x - center.x, center.y - y) / 2 / Math.PI,
      share: path.getTotalLength() / track.getTotalLength(),
    });
  }`);
}

/** The position among the 512 of the course's hash. */
const tokenOf = ({ turn }: { turn: number }) => (Math.round(turn * 512) + 512) % 512;

describeInBrowser('the ring', () => {
  const tab = tabPerTest();
  const open = async (scenario = SCENARIO) => {
    a.here.write('x.yaml', scenario);
    await openView(a.here, tab, ['x.yaml']);
  };
  const printedRing = async () =>
    JSON.parse((await runCli(a.here, 'ring', 'x.yaml', '--json')).stdout) as PrintedRing;
  const expectShares = async ({ arcs }: PrintedRing) => {
    for (const node of new Set(arcs.map(({ replicas }) => replicas[0]!))) {
      const own = arcs.filter(({ replicas }) => replicas[0] === node);
      const { share } = await measure(tab.page, `[data-owner=${node}]`, 'start');
      expect(share).toBeCloseTo(
        own.reduce((sum, arc) => sum + arc.share, 0),
        3,
      );
    }
  };
  const next = async (milestone: string, sentence: RegExp) => {
    await tab.page.getByLabel(`Next ${milestone}`).press('Enter');
    await tab.page.locator('.news', { hasText: sentence }).waitFor();
  };
  const replicas = (text: RegExp) => tab.page.locator('.token-walk', { hasText: text }).waitFor();

  test('has nodes and keys at their tokens, and arcs that change hands', async () => {
    const { page } = tab;
    await page.setViewportSize({ width: 892, height: 700 });
    await open();
    await replicas(/key.*432.*n6primary"red".*n4secondary"red".*n5tertiary"red"/);
    for (const part of ['.ring', '.beliefs', '.news', '.controls', '.time-line']) {
      const { y, height } = (await page.locator(part).boundingBox())!;
      expect([part, y > 0 && y + height <= 700]).toEqual([part, true]);
    }
    const printed = await printedRing();
    // The last range ends with the ring, and not at a token.
    const tokens = printed.arcs.slice(0, -1);
    const expectPositions = async () => {
      for (const {
        last,
        replicas: [node],
      } of tokens)
        expect(tokenOf(await measure(page, `[data-token=${node!}]`, 'start'))).toBe(last);
      expect(tokenOf(await measure(page, '[data-key=apple]', 'center'))).toBe(432);
    };
    expect((await runCli(a.here, 'locate', 'apple')).stdout).toMatch(/\b432\b/);
    await expectPositions();
    await expectShares(printed);

    await next('fault', /^At 10 s, n6 crashed\.$/);
    await replicas(/n6primarydown/);
    await expectShares(printed);
    await page.locator('.slider').press('End');
    await replicas(/n4primary"red".*n5secondary"red".*n1tertiary"red"/);
    await expectPositions();
    const arcs = printed.arcs.map((arc) => ({
      ...arc,
      replicas: arc.replicas.filter((node) => node !== 'n6'),
    }));
    await expectShares({ arcs });
  });

  test('shows the shares of nodes with 150 tokens, and magnifies the arcs at the key', async () => {
    await open(SCENARIO.replace('ring: auto', 'ring: { hash: murmur3, tokens: 150 }'));
    await replicas(/tertiary/);
    const printed = await printedRing();
    await expectShares(printed);
    const position = await tab.page.locator('.token-walk .at').first().textContent();
    const first = printed.arcs.findIndex(
      ({ last }) => last >= Number(position!.replaceAll(',', '')),
    );
    const owners = printed.arcs.slice(first, first + 3).map((arc) => arc.replicas[0]);
    const magnified = await tab.page.locator('.magnifier > span').allTextContents();
    expect(magnified.join()).toContain(owners.join());
  });

  test("shows each node's beliefs and its ring, and says why they change", async () => {
    const { page } = tab;
    await open();
    await next('suspicion', /suspected n6\.No new heartbeat of n6 .* of 5 s\. n6 was down\.$/);
    await next('removal', /^At 30 s, n1 removed n6/);
    await page.locator('.ring .label', { hasText: 'n6 downsuspected' }).waitFor();
    for (const [node, belief, primary] of [
      ['n1', 'removed', 'n4'],
      ['n3', 'suspected', 'n6'],
    ] as const) {
      await page.getByLabel('As seen by').selectOption(node);
      await replicas(new RegExp(`${primary}primary`));
      await page.locator('.ring .label', { hasText: `${belief} by ${node}` }).waitFor();
      await page.locator(`[data-node=${node}]`).click();
      await page.locator('.members tr', { hasText: new RegExp(`^n6\\d+${belief}`) }).waitFor();
      // The grid has 6 columns of 40 pixels after its names, and rows of 18 pixels.
      const position = { x: 34 + 5 * 40 + 5, y: 9 + 18 * Number(node.slice(1)) };
      await page.locator('.beliefs').hover({ position });
      expect(await page.locator('.beliefs').getAttribute('title')).toBe(
        `${node} ${belief === 'removed' ? 'has removed' : 'suspects'} n6`,
      );
      const pixel = await page.evaluate<number[]>(
        `[...document.querySelector('.beliefs').getContext('2d').getImageData(${position.x}, ${position.y}, 1, 1).data]`,
      );
      expect(pixel).toEqual(belief === 'removed' ? [158, 39, 34, 255] : [242, 181, 61, 255]);
    }
    await next('copy', /n1 stored a copy of "apple".*removed n6.* to n4, n5 and n1\.$/);
  });

  test("replaces a node's mark only if it looks different", async () => {
    const { page } = tab;
    await open();
    const mark = page.locator('[data-node=n6]');
    await page.locator('.slider').fill('5000');
    await page.locator('[data-node=n6][data-state=up]').waitFor();
    await next('removal', /^At 30 s, n1 removed n6/);
    expect(await mark.getAttribute('data-state')).toBe('down');
    expect(await mark.locator('title').textContent()).toContain('suspected');
    const drawn = await mark.elementHandle();
    await next('removal', /n[2-5] removed n6/);
    expect(await drawn.getProperty('isConnected').then((each) => each.jsonValue())).toBe(true);
  });

  test('hides each class of message, and plays at the chosen speed', async () => {
    const { page } = tab;
    await open();
    await page.locator('.slider').fill('30300');
    await page.locator('.what', { hasText: 'removed' }).waitFor();
    const inked = () =>
      page.evaluate<number>(`new Promise(requestAnimationFrame).then(() => {
        const canvas = document.querySelector('.ring canvas');
        const { data } = canvas.getContext('2d').getImageData(0, 0, canvas.width, canvas.height);
        return data.filter((value, i) => i % 4 === 3 && value > 0).length;
      })`);
    const all = await inked();
    await page.getByLabel('requests').uncheck();
    expect(await inked()).toBe(all);
    await page.getByLabel('membership').uncheck();
    expect(await inked()).toBeLessThan(all);
    expect(await inked()).toBeGreaterThan(0);
    await page.getByLabel('repair').uncheck();
    expect(await inked()).toBe(0);

    await page.getByLabel('Speed').selectOption('5×');
    // The page's clock advances by one second between the click and the first frame.
    await page.evaluate(`{
      const times = [0];
      performance.now = () => times.pop() ?? 1000;
      document.querySelector('.play').click();
    }`);
    await page.locator('.slider[aria-valuetext="35.3 s"]').waitFor();
  });
});
