/** Follows a lesson as a student with a phone does, and reads what the page shows. */

import { playgroundPerTest } from './playground-tab';

const PHONE = { width: 390, height: 800 };

/** Lists what is off the screen or clipped, and each label that covers something or has strayed. */
const LAYOUT_PROBLEMS = `{
  const all = (selector) => [...document.querySelectorAll(selector)];
  const boxOf = (element) => element.getBoundingClientRect();
  const overlap = (a, b) => a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
  const distance = (a, b) => Math.hypot(a.left + a.right - b.left - b.right, a.top + a.bottom - b.top - b.bottom);
  const hidden = all('.part.current, .track, .news, .play').filter((part) => {
    const { top, bottom } = boxOf(part);
    return top < 0 || bottom > innerHeight || part.matches('.news') && part.scrollHeight > part.clientHeight;
  });
  const misplaced = all('.ring .label').filter((label) => {
    const box = boxOf(label);
    const [nearest] = all('.disc').sort((a, b) => distance(box, boxOf(a)) - distance(box, boxOf(b)));
    const isBeside = label.dataset.names || label.textContent.startsWith(nearest.parentNode.dataset.node);
    return !isBeside || all('.disc, .member .badge, .label').some((other) => other !== label && overlap(box, boxOf(other)));
  });
  [...hidden, ...misplaced].map((part) => part.getAttribute('class') + ': ' + part.textContent);
}`;

export function studentPerTest() {
  const { tab, action, button, open, rerun } = playgroundPerTest();
  const find = (selector: string, hasText: string | RegExp) =>
    tab.page.locator(selector, { hasText }).first().waitFor({ state: 'attached' });
  const frame = () => tab.page.evaluate('new Promise(requestAnimationFrame)');

  async function centerOf(selector: string): Promise<[number, number]> {
    const { x, y, width, height } = (await tab.page.locator(selector).boundingBox())!;
    return [x + width / 2, y + height / 2];
  }

  async function reach(time: string): Promise<void> {
    await tab.page.locator(`.slider[aria-valuetext="${time}"]`).waitFor();
    await frame();
  }

  async function type(time: string): Promise<void> {
    await tab.page.getByLabel('Go to a time').fill(time);
    await tab.page.keyboard.press('Enter');
    await reach(time);
  }

  return {
    type,

    /** Runs the check of each sentence. The lesson must have exactly these sentences. */
    follow: async (file: string, checks: Readonly<Record<string, () => Promise<unknown>>>) => {
      await open(`lessons/${file}.yaml`, PHONE);
      const start = await tab.page.locator('.now').inputValue();
      const texts = await tab.page.locator('#lesson .part').allTextContents();
      const parts = texts.map((text) => text.replaceAll('\u00a0', ' ').split(/(?<=\.) /));
      expect(parts.flat()).toEqual(Object.keys(checks));
      for (const [i, sentences] of parts.entries()) {
        // The checks of the idea look around in the run, and the steps begin where it opens.
        if (i === 1) await type(start);
        if (i > 0) await button(`Step ${i}`).click();
        for (const sentence of sentences) {
          await checks[sentence]!();
          expect([sentence, await tab.page.evaluate(LAYOUT_PROBLEMS)]).toEqual([sentence, []]);
        }
      }
    },

    /** Clicks a time in the current step. */
    go: async (time: string) => {
      await tab.page
        .locator('.part.current')
        .getByRole('button', { name: time, exact: true })
        .click();
      await reach(time);
    },

    /** Presses Play. The page's clock advances by some seconds, and then stands still. */
    play: async (seconds: number, until: string) => {
      await tab.page.evaluate(`{
        performance.now = () => 0;
        document.querySelector('.play').addEventListener('click', () => (performance.now = () => ${seconds * 1000}));
      }`);
      await button('Play').click();
      await reach(until);
    },

    clickNode: async (node: string) => {
      const center = await centerOf(`[data-node=${node}] .disc`);
      await tab.page.mouse.click(...center);
      await find('.member-title', node);
      await frame();
      expect(await centerOf(`[data-node=${node}] .disc`)).toEqual(center);
    },

    clickKey: async (key: string) => {
      await tab.page.mouse.click(...(await centerOf(`[data-names=${key}]`)));
      await find('.key-title', key);
    },

    /** Clicks a third of the way from one node to another, where a lesson's gossip is at first. */
    clickMessage: async (from: string, to: string) => {
      const [x, y] = await centerOf(`[data-node=${from}] .disc`);
      const [right, down] = await centerOf(`[data-node=${to}] .disc`);
      await tab.page.mouse.click((2 * x + right) / 3, (2 * y + down) / 3);
    },

    press: (name: string) => rerun(() => action(name).click()),
    edit: (words: string) => rerun(() => button(words).click()),

    caption: (text: string | RegExp) => find('.news', text),
    /** Waits for a row of the selected node's table. */
    member: (row: RegExp) => find('.members tbody tr', row),
    /** Waits for a node's state, and what its peers believe. */
    node: (name: string, state: string, peers: string) =>
      find('.nodes tr', new RegExp(`^${name}${state}${peers}$`)),
    /** Waits for the nodes that store a key, such as `"ripe" n1 n2"green" n3`. */
    stored: (key: string, copies: string) => find('.keys tr', new RegExp(`^${key}${copies}$`)),
    /** Waits for the selected key's replicas, in their order. */
    replicas: (...nodes: string[]) =>
      find('.token-walk', new RegExp(nodes.map((node, i) => `${i + 1}${node}[pst]`).join('.*'))),
    texts: (selector: string) => tab.page.locator(selector).allTextContents(),

    /** Returns the nodes that the ring marks as doubted. */
    doubted: () =>
      tab.page.evaluate<string[]>(
        `[...document.querySelectorAll('.member:has(.doubt)')].map(({ dataset }) => dataset.node)`,
      ),

    /** Returns the tokens of the nodes and the keys, clockwise from the top. */
    clockwise: () =>
      tab.page.evaluate<string>(`{
        const centerOf = (box) => ({ x: box.x + box.width / 2, y: box.y + box.height / 2 });
        const center = centerOf(document.querySelector('.track').getBBox());
        [...document.querySelectorAll('.token.owned, .key-mark')]
          .map((mark) => {
            const { x, y } = mark.dataset.key ? centerOf(mark.getBBox()) : mark.getPointAtLength(0);
            return [mark.dataset.key ?? mark.dataset.token, Math.atan2(center.x - x, y - center.y)];
          })
          .sort(([, a], [, b]) => a - b)
          .map(([name]) => name)
          .join(' ');
      }`),

    /** Returns the number of pixels in the color of a timer that runs towards suspicion. */
    wedgePixels: (color: 'amber' | 'red' = 'amber') =>
      tab.page.evaluate<number>(`{
        const canvas = document.querySelector('.ring canvas');
        const { data } = canvas.getContext('2d').getImageData(0, 0, canvas.width, canvas.height);
        new Uint32Array(data.buffer).filter((pixel) => pixel === ${{ amber: 0xff3db5f2, red: 0xff2b31c0 }[color]}).length;
      }`),
  };
}
