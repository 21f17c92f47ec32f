import { runCli } from '../support/run-cli';
import { tempDirectoryPerTest } from '../support/cli-program';
import { describeInBrowser, tabPerTest } from '../support/tab';
import { openView, STALE } from './open-page';

const a = tempDirectoryPerTest();
/** Unless it is escaped, this closes the enclosing script element and runs its own code. */
const HOSTILE = '</script><img src=x onerror=document.title=1><!--<script>';

describeInBrowser("the viewer's charts and controls", () => {
  const tab = tabPerTest();
  const open = (...args: string[]) => openView(a.here, tab, args);

  test("charts each node's queue", async () => {
    const file = 'testcases/anomalies/S26-retry-storm.cure.yaml';
    await open(file);
    const chart = tab.page.locator('canvas[aria-label*="queues, max 15 messages"]');
    const { width } = (await chart.boundingBox())!;
    await chart.hover({ position: { x: (width * 13) / 35, y: 50 } });
    expect(await tab.page.getByText('queued:').textContent()).toMatch(
      /^queued: \d+ at n1, \d+ at n2, \d+ at n3$/,
    );
  });

  test('opens a passing store run on one key and its replicas', async () => {
    const { page } = tab;
    await open('testcases/create.conf');
    const key = await page.getByLabel('Filter keys').inputValue();
    const { stdout } = await runCli(a.here, 'locate', key);
    const [first, second, third] = stdout.match(/\d+(?=:0)/g)!.map((number) => `n${number}`);
    await page.locator('.key-title', { hasText: key }).waitFor();
    expect(await page.locator('.replica b').allTextContents()).toEqual([first, second, third]);
  });

  test('charts stabilization, and lists the tokens that give a key its replicas', async () => {
    const { page } = tab;
    a.here.write(
      's.yaml',
      `duration: 9s
cluster: { nodes: 4, coordinator: client, replication: { n: 3, r: 1, w: 1 }, ring: { hash: murmur3, tokens: 16 } }
network: { latency: { distribution: exponential, floor: 1ms, mean: 40ms } }
workload: { clients: 3, ratePerClient: 20/s, keys: 3 }
faults: [{ at: 8s, crash: [n1, n2] }]`,
    );
    await open('s.yaml');
    const { stdout } = await runCli(a.here, 'run', 's.yaml', '--no-logs');
    const [, stale, keys] = /stale reads +(\d+).*\nreplication +up to (\d+)/.exec(stdout)!;
    expect(await page.locator('.charts').getAttribute('aria-label')).toContain(
      `up to ${keys!} under-replicated keys, ${stale!} stale reads`,
    );
    expect(await page.locator('.hosts').textContent()).toMatch(/n4\s*c1/);

    await page.locator('.token-walk b').first().waitFor();
    const texts = (selector: string) => page.locator(`.token-walk ${selector}`).allTextContents();
    const [position, ...tokens] = (await texts('.at')).map((text) =>
      Number(text.replaceAll(',', '')),
    );
    const ring = await runCli(a.here, 'ring', 's.yaml', '--json');
    const { arcs } = JSON.parse(ring.stdout) as { arcs: { last: number; replicas: string[] }[] };
    // The last range ends with the ring, and not at a token.
    const next = [...arcs.slice(0, -1).filter(({ last }) => last >= position!), ...arcs].slice(
      0,
      tokens.length,
    );
    expect(tokens).toEqual(next.map(({ last }) => last));
    expect(await texts('.replica b')).toEqual(next[0]!.replicas);
  });

  test('steps, plays, and describes a clicked message', async () => {
    await open('testcases/create.conf');
    await tab.page.getByLabel('Filter keys').clear();
    const chosen = (id: number) => {
      return tab.page.getByText(`tick 0, event ${id}`, { exact: true }).waitFor();
    };
    await tab.page.locator('.slider').press('Home');
    await tab.page.keyboard.press('Shift+ArrowRight');
    await chosen(2);
    await tab.page.keyboard.press('Shift+ArrowRight');
    await chosen(3);
    await tab.page.keyboard.press('Shift+ArrowLeft');
    await chosen(2);

    const now = tab.page.locator('.now');
    expect(await now.inputValue()).toBe('tick 0');
    await tab.page.keyboard.press('Space');
    await tab.page.locator('.slider[aria-valuetext]:not([aria-valuetext="tick 0"])').waitFor();
    await tab.page.getByLabel('Pause').click();
    await tab.page.getByLabel('Play').waitFor();

    await tab.page.locator('.slider').fill('300.5');
    await tab.page.locator('.event', { hasText: /^Click an event/ }).waitFor();
    await tab.page.locator('.nodes').getByText('n3', { exact: true }).click();
    await tab.page.locator('.members', { hasText: /n2\d+\d ticks?\d+ ticksn3\d+itself/ }).waitFor();
    await tab.page.locator('.inside', { hasText: /State of n3.*records/s }).waitFor();
    await tab.page.locator('.diagram').click({ position: { x: 300, y: 100 } });
    await tab.page.locator('.story', { hasText: 'Causes, latest first' }).waitFor();
  });

  test('shows a timeline tooltip, and pans the diagram without changing the current time', async () => {
    const { page } = tab;
    a.here.write('x.yaml', 'duration: 3s\ncluster: { nodes: 3 }\n');
    await open('x.yaml');
    await page.locator('.time-line').hover({ position: { x: 200, y: 10 } });
    await page.locator('.hint', { hasText: /^\d+ ms/ }).waitFor();

    for (let times = 0; times < 3; times++) await page.getByLabel('Zoom in').click();
    const now = await page.locator('.now').inputValue();
    const diagram = page.locator('.diagram');
    await diagram.scrollIntoViewIfNeeded();
    const picture = async () => (await diagram.screenshot()).toString('base64');
    const dragged = async (by: number) => {
      const { x, y } = (await diagram.boundingBox())!;
      await page.mouse.move(x + 300, y + 50);
      await page.mouse.down();
      await page.mouse.move(x + 300 + by, y + 50);
      await page.mouse.up();
      return picture();
    };
    const before = await picture();
    expect(await dragged(-120)).not.toBe(before);
    expect(await dragged(120)).toBe(before);
    expect(await page.locator('.now').inputValue()).toBe(now);
  });

  test('opens two runs where they diverge and steps through them together', async () => {
    const { here } = a;
    for (const seed of ['7', '8'])
      await runCli(here, STALE, '--seed', seed, '--save', `seed-${seed}`);
    await open('seed-7', 'seed-8');
    const { lastLine } = await runCli(here, 'diff', 'seed-7', 'seed-8');
    const [, event] = /event (\d+)/.exec(lastLine)!;
    await tab.page.getByText(`The runs diverge at event ${event},`).waitFor();
    const told = tab.page.getByText(new RegExp(`^[\\d.]+ m?s, event ${event}$`));
    // The other run has that event in a later tick, and stays at the time of the clock.
    await told.first().waitFor();
    await tab.page.locator('.differences', { hasText: `Event ${event} differs in` }).waitFor();

    await tab.page.locator('.slider').press('Home');
    await tab.page.keyboard.press('Shift+ArrowRight');
    await tab.page.getByText('0 s, event 2', { exact: true }).nth(1).waitFor();
  });

  test('fits a phone screen with menus open and long names', async () => {
    const { here } = a;
    const name = JSON.stringify('long'.repeat(50));
    const create = `{ at: 2s, operation: create, key: ${name}, value: ${name}, coordinator: n1 }`;
    here.write(
      'x.yaml',
      `name: ${name}\nduration: 3s\ncluster: { nodes: 3, replication: {} }\nworkload:\n  operations: [${create}]\n`,
    );
    await tab.page.setViewportSize({ width: 390, height: 800 });
    const width = () => tab.page.evaluate('document.documentElement.scrollWidth');
    await open('x.yaml');
    await tab.page.locator('.slider').press('End');
    await tab.page.locator('.keys tr', { hasText: 'longlong' }).waitFor();
    expect(await width()).toBe(390);
    for (const menu of ['Nodes', 'Messages']) {
      await tab.page.locator('summary', { hasText: menu }).click();
      expect(await width()).toBe(390);
    }
    await tab.page.keyboard.press('Escape');
    await tab.page.keyboard.press('Shift+ArrowLeft');
    await tab.page.getByText('Full explanation').click();
    await tab.page.locator('.story pre', { hasText: 'event' }).waitFor();
    await tab.page.locator('.nodes').getByText('n2', { exact: true }).click();
    await tab.page.locator('.members', { hasText: 'itself' }).waitFor();
    expect(await width()).toBe(390);
  });

  test('keeps keyboard focus in the key table across redraws', async () => {
    await open(STALE);
    const cart = tab.page.locator('.keys').getByText('cart', { exact: true });
    await cart.press('Enter');
    expect(await tab.page.getByLabel('Filter keys').inputValue()).toBe('cart');
    await tab.page.keyboard.press('Shift+ArrowLeft');
    await tab.page.locator('.event', { hasText: 'replicaReply' }).waitFor();
    await tab.page.locator('.keys .link:focus', { hasText: 'cart' }).waitFor();
  });

  test('renders user input as text', async () => {
    const { here } = a;
    const name = JSON.stringify(HOSTILE);
    const create = `{ at: 2s, operation: create, key: ${name}, value: ${name}, coordinator: n1 }`;
    here.write(
      'x.yaml',
      `name: ${name}\nduration: 3s\ncluster: { nodes: 3, replication: {} }\nworkload:\n  operations: [${create}]\n`,
    );
    await open('x.yaml');
    expect(await tab.page.locator('h1').textContent()).toBe(HOSTILE);
    expect(await tab.page.title()).toBe(`${HOSTILE}, seed 1`);
    expect(await tab.page.locator('img').count()).toBe(0);
  });
});
