import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { runCli } from '../support/run-cli';
import { SHORT, tempDirectoryPerTest } from '../support/cli-program';
import { describeInBrowser, tabPerTest } from '../support/tab';

const a = tempDirectoryPerTest();
const STALE = 'testcases/anomalies/S01-stale-read.fault.yaml';
/** Unless it is escaped, this closes the enclosing script element and runs its own code. */
const HOSTILE = '</script><img src=x onerror=document.title=1><!--<script>';

describeInBrowser('the viewer in a browser', () => {
  const tab = tabPerTest();

  async function open(...args: string[]): Promise<string> {
    const { here } = a;
    const { code, stderr } = await runCli(here, 'view', ...args, '--out', 'page.html');
    expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
    const url = pathToFileURL(here.at('page.html')).href;
    await tab.page.goto(url);
    await tab.page.locator('.shown').last().waitFor();
    return url;
  }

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
    const check = ['--check', 'acknowledgedWritesSurvive'];
    const { stdout } = await runCli(a.here, 'explain', STALE, '--seed', '7', ...check);
    expect(stdout).toContain((await full.textContent())!);
  });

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

  test('warns if its run differs from that of the CLI', async () => {
    const plugin = (value: string) => `module.exports = require('ringsim').membershipProtocol({
      name: 'engine', async: true, ownsNode: true,
      create() { setTimeout(() => {}, ${value}); return {}; } });`;
    a.here.write('s.yaml', 'protocol: ./engine.js\nduration: 1s\ncluster: { nodes: 1 }');
    a.here.write('engine.js', plugin('5'));
    await open('s.yaml');
    expect(await tab.page.locator('.other').textContent()).toBe('');

    // Node.js and browsers word this error differently.
    const message = `(() => { try { new URL(''); } catch (error) { return error.message; } })()`;
    a.here.write('engine.js', plugin(`${message}.length`));
    await open('s.yaml');
    const { fingerprint } = await runCli(a.here, 'run', 's.yaml', '--no-logs');
    await tab.page.getByText(`The expected fingerprint is ${fingerprint}.`).waitFor();
  });

  test('has the files of the project that the run reads, and no others', async () => {
    a.here.write('s.yaml', 'protocol: ./reader.js\nduration: 1s\ncluster: { nodes: 1 }');
    a.here.write('delay.txt', '77');
    a.here.write('unread.txt', 'a secret');
    a.here.write(
      'reader.js',
      `module.exports = { name: 'reader', async: true, ownsNode: true, create() {
        require('fs').readFile('delay.txt', 'utf8', (_, text) => setTimeout(() => {}, +text));
        return {}; } };`,
    );
    await open('s.yaml');
    const { fingerprint } = await runCli(a.here, 'run', 's.yaml', '--no-logs');
    expect(await tab.page.locator('.facts').textContent()).toContain(`fingerprint ${fingerprint}`);
    const html = await tab.page.content();
    expect([btoa('77'), btoa('a secret')].map((each) => html.includes(`"${each}"`))).toEqual([
      true,
      false,
    ]);
  });

  test('runs Lua scripts as the CLI does', async () => {
    const args = ['testcases/scripts.yaml', '--seed', '1'];
    await open(...args);
    const { fingerprint } = await runCli(a.here, 'run', ...args, '--no-logs');
    expect(await tab.page.locator('.facts').textContent()).toContain(`fingerprint ${fingerprint}`);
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
      ...Array<string[]>(2).fill(['read from n3', 'reply to n3 (not yet arrived)']).flat(),
    ]);
    const boxes = await Promise.all((await labels.all()).map((label) => label.boundingBox()));
    for (const [i, each] of boxes.slice(1).entries())
      expect(each!.y - boxes[i]!.y).toBeGreaterThanOrEqual(24);

    await page.locator('.row', { hasText: 'update succeeds' }).click();
    await page.locator('.event', { hasText: /^n1's update of "cart".* succeeded/ }).waitFor();
    expect((await page.locator('.time-line').boundingBox())!.y).toBeLessThan(box.height);
  });

  test('reruns apps, and steps through their calls and faults', async () => {
    const { page } = tab;
    a.here.write(
      'app.yaml',
      `duration: 3s
cluster: { nodes: 3, preset: production }
apps: [{ run: ${resolve('examples/apps/resend/bug.mjs')}, at: 2s, env: { REDIS_URL: $REDIS_URL } }]
faults: [{ at: 0s, interrupt: { with: reset, before: reply } }]`,
    );
    await open('app.yaml');
    const { fingerprint } = await runCli(a.here, 'run', 'app.yaml', '--no-logs');
    expect(await page.locator('.facts').textContent()).toContain(`fingerprint ${fingerprint}`);
    await page.locator('.debugger').waitFor();
    const texts = (selector: string) => page.locator(selector).allTextContents();
    expect((await texts('.words')).join()).toContain('c1 runs bug.mjs');
    expect((await texts('.row')).join('\n')).toMatch(/INCR orders \(resent\) ⇒ 2bug.mjs:9$/m);
    expect((await texts('.fault-list')).join()).toMatch(/^At .* c1 lost its connection/);
    expect((await texts('.row.fault')).join()).toContain('lost its connection before the reply');
    expect((await texts('.row.failure')).join()).toContain('always(no order is counted twice)');
    expect(await page.locator('.row.selected').textContent()).toContain('lost its connection');
    expect(await page.locator('.source .current').textContent()).toContain('incr(');
    await page.locator('.row.failure').dispatchEvent('click');
    expect(await page.locator('.site').textContent()).toBe('bug.mjs:10');
    expect(await page.locator('.source .current').textContent()).toMatch(/^ *always\(/);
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

  test("shows a custom store's events and state, and the line that throws", async () => {
    const source = readFileSync('examples/raft-store.ts', 'utf8');
    const elected = /^.*kind: 'elected'.*$/m.exec(source)![0];
    a.here.write('mine.ts', source.replace(elected, `${elected}\nthrow new Error('oops');`));
    // Jest replaces the source maps of its own process, so this test needs the real program.
    a.here.run('view', resolve('examples/raft.yaml'), '--store', 'mine.ts', '--no-open');
    const { page } = tab;
    await page.goto(pathToFileURL(a.here.at('raft.run.html')).href);
    await page.locator('.shown').waitFor();
    expect(await page.locator('.verdict').textContent()).toBe('The run stopped with an exception.');
    expect(await page.locator('.source .current').textContent()).toBe("throw new Error('oops');");
    await page.locator('.failure-panel .store-states', { hasText: 'commitIndex' }).waitFor();
    await page.locator('.store-panel', { hasText: 'commitIndex' }).waitFor();
    expect(await page.locator('.time-line').getAttribute('aria-label')).toContain('1 elected');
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
      // The missed write starts at 10 s, and the stale read ends at 10.072 s.
      expect(from).toBeGreaterThan(9.9);
      expect(from).toBeLessThan(10);
      expect(to).toBeGreaterThan(10.072);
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
    await tab.page.getByText(/^10\.072 s, event \d+$/).waitFor();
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

  test('opens a passing store run on one key and its replicas', async () => {
    const { page } = tab;
    await open('testcases/create.conf');
    const key = await page.getByLabel('Filter keys').inputValue();
    const { stdout } = await runCli(a.here, 'locate', key);
    const [first, second, third] = stdout.match(/\d+(?=:0)/g)!.map((number) => `n${number}`);
    const text = `Replicas of "${key}": ${first} primary, ${second} secondary, ${third} tertiary.`;
    await page.locator('.replicas', { hasText: key }).waitFor();
    expect(await page.locator('.replicas').textContent()).toMatch(
      new RegExp(`^${text} .*only the running nodes.*its own view`),
    );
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
    expect(await page.locator('.time-line').getAttribute('aria-label')).toContain(
      `up to ${keys!} under-replicated keys, ${stale!} stale reads`,
    );
    expect(await page.locator('.hosts').textContent()).toMatch(/n4\s*c1/);

    await page.locator('.token-walk b').first().waitFor();
    const texts = (selector: string) => page.locator(`.token-walk ${selector}`).allTextContents();
    const [position, ...tokens] = (await texts('span:first-child')).map((text) =>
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
    expect((await texts('li:not(.muted) b')).slice(1)).toEqual(next[0]!.replicas);
  });

  describe('a Raft that votes twice in a term', () => {
    beforeEach(() => {
      const source = readFileSync('examples/raft-store.ts', 'utf8');
      a.here.write('mine.ts', source.replace(' && (this.votedFor ?? candidate) === candidate', ''));
      a.here.write('raft.yaml', readFileSync('examples/raft.yaml', 'utf8'));
    });

    test('shows both elections with their votes', async () => {
      a.here.write(
        'twice.yaml',
        `duration: 1s
cluster: { nodes: 3, replication: {} }
schedule:
  pause: true
  steps:
    - { at: 400ms, wake: n3 }
    - { at: 410ms, wake: n2 }
    - { at: 420ms, deliver: requestVote, from: n3, to: n1 }
    - { at: 430ms, deliver: requestVote, from: n2, to: n1 }
    - { at: 440ms, deliver: vote, from: n1, to: n2 }
    - { at: 450ms, deliver: vote, from: n1, to: n3 }`,
      );
      await open('twice.yaml', '--store', 'mine.ts');
      const { page } = tab;
      const elections = await page.locator('.row', { hasText: 'elected' }).allTextContents();
      expect(elections).toHaveLength(2);
      for (const row of elections)
        expect(row).toMatch(/vote \{term: (\d+)}.*isLeader: ?false ?→ ?true/);
      expect(await page.locator('.row', { hasText: /requestVote.*from/ }).count()).toBe(2);
    });

    test('has a command that shrinks its generated faults', async () => {
      await open('raft.yaml', '--store', 'mine.ts', '--faults');
      expect(await tab.page.locator('.shrink code').textContent()).toMatch(
        / shrink raft.yaml --seed 1 --faults --store mine.ts$/,
      );
    });
  });

  test('steps, plays, and describes a clicked message', async () => {
    await open('testcases/create.conf');
    await tab.page.getByLabel('Filter keys').clear();
    const chosen = (id: number) => {
      return tab.page.getByText(`tick 0, event ${id}`, { exact: true }).waitFor();
    };
    await tab.page.locator('.slider').press('Home');
    await tab.page.keyboard.press('ArrowRight');
    await chosen(2);
    await tab.page.keyboard.press('ArrowRight');
    await chosen(3);
    await tab.page.keyboard.press('ArrowLeft');
    await chosen(2);

    const now = tab.page.locator('.now');
    expect(await now.textContent()).toBe('tick 0');
    await tab.page.keyboard.press('Space');
    await tab.page.locator('.now', { hasText: /^tick [1-9]/ }).waitFor();
    await tab.page.getByLabel('Pause').click();
    await tab.page.getByLabel('Play').waitFor();

    await tab.page.locator('.slider').fill('300.5');
    await tab.page.locator('.event', { hasText: /^Click an event/ }).waitFor();
    await tab.page.locator('.nodes').getByText('n3', { exact: true }).click();
    await tab.page.locator('.inside', { hasText: /State of n3.*incarnation 0/s }).waitFor();
    await tab.page.locator('.diagram').click({ position: { x: 300, y: 100 } });
    await tab.page.locator('.story', { hasText: 'Causes, latest first' }).waitFor();
  });

  test('shows a timeline tooltip, and pans the diagram without changing the current time', async () => {
    const { page } = tab;
    a.here.write('x.yaml', 'duration: 3s\ncluster: { nodes: 3 }\n');
    await open('x.yaml');
    await page.locator('.time-line').hover({ position: { x: 200, y: 20 } });
    await page.locator('.hint', { hasText: /^\d+ ms/ }).waitFor();

    for (let times = 0; times < 3; times++) await page.getByLabel('Zoom in').click();
    const now = await page.locator('.now').textContent();
    const diagram = page.locator('.diagram');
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
    expect(await page.locator('.now').textContent()).toBe(now);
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
    await told.nth(1).waitFor();

    await tab.page.locator('.slider').press('Home');
    await tab.page.keyboard.press('ArrowRight');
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
    await tab.page.keyboard.press('ArrowLeft');
    await tab.page.getByText('Full explanation').click();
    await tab.page.locator('.story pre', { hasText: 'event' }).waitFor();
    await tab.page.locator('.nodes').getByText('n2', { exact: true }).click();
    await tab.page.locator('.node-state', { hasText: 'members' }).waitFor();
    expect(await width()).toBe(390);
  });

  test('keeps keyboard focus in the key table across redraws', async () => {
    await open(STALE);
    const cart = tab.page.locator('.keys').getByText('cart', { exact: true });
    await cart.press('Enter');
    expect(await tab.page.getByLabel('Filter keys').inputValue()).toBe('cart');
    await tab.page.keyboard.press('ArrowLeft');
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
