import { readFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { tempDirectoryPerTest } from '../support/cli-program';
import { codeBlocksOf } from '../support/documents';
import { GOSSIP } from '../support/examples';
import { runCli } from '../support/run-cli';
import { describeInBrowser, tabPerTest } from '../support/tab';

const a = tempDirectoryPerTest();
const HOSTILE = '</script></svg><img src=x onerror=document.title=1><!--<script>';
const ELECTION = codeBlocksOf('docs/guides/write-a-protocol.md').find(
  ({ file }) => file === 'election.js',
)!;
const TWO_LEADERS = `protocol: ./election.js
duration: 10s
cluster: { nodes: 3 }
schedule:
  seed: 39089
  steps:
    - { wake: n1 }
    - { deliver: vote, from: n3, to: n2 }
    - { deliver: vote, from: n3, to: n3 }
    - { deliver: voteReply, from: n2, to: n3 }
    - { deliver: voteReply, from: n3, to: n3 }
    - { restart: n2 }
    - { wake: n2 }
    - { deliver: vote, from: n2, to: n1 }
    - { deliver: vote, from: n2, to: n2 }
    - { deliver: voteReply, from: n2, to: n2 }
    - { deliver: voteReply, from: n1, to: n2 }
expectFailure: [invariants]`;

describeInBrowser('a failure of user code', () => {
  const tab = tabPerTest();
  const texts = (selector: string) => tab.page.locator(selector).allTextContents();

  async function open(
    command: 'view' | 'explain',
    scenario = 'x.yaml',
    ...flags: string[]
  ): Promise<void> {
    const [flag, file] = command === 'view' ? ['--out', 'x.html'] : ['--svg', 'x.svg'];
    expect((await runCli(a.here, command, scenario, ...flags, flag, file)).stderr).toBe('');
    await tab.page.setViewportSize({ width: 1440, height: 900 });
    await tab.page.goto(pathToFileURL(a.here.at(file)).href);
    await tab.page.locator('.steps, .subject-table').waitFor();
  }

  test('of programs shows the calls of a step as text, and no ring', async () => {
    a.here.write(
      'server.js',
      `require('http').createServer((request, response) => request.on('data', (body) => {
  console.log('storing');
  require('fs').writeFileSync('value', body);
  response.end('stored');
})).listen(80);`,
    );
    a.here.write(
      'client.js',
      `fetch('http://store', { method: 'PUT', body: ${JSON.stringify(HOSTILE)} }).then(() => process.exit(1));`,
    );
    a.here.write(
      'x.yaml',
      'apps: [{ name: store, run: server.js }, { run: client.js, client: true }]',
    );
    await open('view');
    await tab.page.locator('.row', { hasText: 'wrote value' }).dispatchEvent('click');
    const titles = ['Received', 'Sent to client', 'Files changed', 'Call stacks', 'Console so far'];
    expect(await texts('.step-details h3')).toEqual(titles);
    const [request, response, files, stacks, output] = await texts('.step-details pre');
    expect(request).toMatch(/^PUT \/ HTTP\/1.1\nhost: store/);
    expect(response).toMatch(/^HTTP\/1.1 200 OK.*stored$/s);
    expect(files).toContain(`write value\n${HOSTILE}`);
    expect(stacks).toContain('at server.js:3');
    expect(output).toBe('storing');
    expect(await tab.page.locator('img').count()).toBe(0);
    expect(await tab.page.locator('.ring').isVisible()).toBe(false);
  });

  test('of programs is compared with a passing run that takes longer', async () => {
    a.here.write(
      'server.js',
      `require('http').createServer((_, response) => response.end()).listen(80);`,
    );
    a.here.write(
      'client.js',
      `fetch('http://store').then(() => setTimeout(() => require('assert').ok(true), 1000),
  () => process.exit(1));`,
    );
    a.here.write(
      'x.yaml',
      `apps: [{ name: store, run: server.js }, { run: client.js, client: true }]
faults: [{ at: 0s, interrupt: { with: reset, call: send, apps: [store] } }]`,
    );
    await open('view');
    expect(await tab.page.locator('.words').innerText()).toContain('Faults needed:');
  });

  test('has its steps, state and source on the first screen, and the same steps in an SVG', async () => {
    const { page } = tab;
    a.here.write('election.js', ELECTION.content);
    a.here.write('x.yaml', TWO_LEADERS);
    await open('view');
    expect(await page.locator('.words').innerText()).toMatch(
      /^oneLeader failed election.js:\d+\s+Cause: the schedule .*\s+The property read isLeader: n1 false, n2 true, n3 true.$/,
    );
    const rows = await texts('.row');
    expect(rows).toHaveLength(11);
    expect(rows[0]).toMatch(/^1.*timer ⇒ sent vote to n1, n2, n3election.js:\d+$/);
    expect(await page.locator('.row path').count()).toBe(8);
    for (const part of ['.steps', '.step-state', '.source .current']) {
      const { y, height } = (await page.locator(part).boundingBox())!;
      expect(y + height).toBeLessThan(900);
    }

    const shown = async () => [
      ...(await texts('.step-state :is(h2, .changed)')),
      ...(await texts('.source .current')).map((line) => line.trim().slice(0, 9)),
    ];
    await page.keyboard.press('ArrowDown');
    expect(await shown()).toEqual(['State after step 11', 'false → true', 'if (await']);
    for (const key of ['ArrowUp', 'ArrowLeft']) await page.keyboard.press(key);
    expect(await shown()).toEqual(['State after step 9', 'none → 2', 'onRequest']);
    await page.locator('.row', { hasText: 'restart' }).click();
    expect(await shown()).toEqual(['State after step 6', '3 → none']);
    expect(await texts('.step-state tbody td')).toEqual([
      ...['false', 'false', 'true'],
      ...['none', '3 → none', '3'],
    ]);
    await page.locator('.words .link').click();
    expect(await shown()).toContain('oneLeader');

    await page.getByText('Full timeline').click();
    await page.locator('.event', { hasText: /^n2 restarted/ }).waitFor();
    await page.locator('.slider').press('ArrowRight');
    expect(await shown()).toContain('State after step 6');

    await open('explain');
    expect(await texts('.row')).toEqual(rows);
  });

  test.each([
    ['a property', ELECTION.content.replace('if (await', "console.log('hi'); if (await")],
    ['an exception', ELECTION.content.replace(' votes++', '\n if (++votes > 1) null.x')],
  ])('numbers the steps of %s as the terminal does', async (_, code) => {
    a.here.write('election.js', code);
    a.here.write('x.yaml', TWO_LEADERS.replace('expectFailure', 'expect'));
    const { stdout, stderr } = await runCli(a.here, 'run', 'x.yaml', '--no-logs');
    const pattern = /^ +(\d+) +n\d +(timer|vote|reply|restart)(?:.*(election.js:\d+))?/gm;
    const steps = [...(stdout + stderr).matchAll(pattern)];
    const printed = steps.map(
      ([, , input, site = '']) => expect.stringMatching(`${input}.*${site}$`) as unknown,
    );
    for (const command of ['view', 'explain'] as const) {
      await open(command);
      expect(await texts('.row')).toEqual(printed);
      expect(await texts('.row > text:first-of-type')).toEqual(steps.map(([, number]) => number));
      expect((await texts('.words, text')).join()).not.toMatch(/in event \d|%s/);
    }
  });

  test('keeps source, names and values as text', async () => {
    const text = JSON.stringify(HOSTILE);
    a.here.write(
      '<b>.js',
      `module.exports = require('ringsim').membershipProtocol({
        name: 'markup', ownsNode: true, messages: {}, events: { set: {} },
        create(host) {
          const state = {};
          host.setTimer(5, () => { state[${text}] = ${text}; host.record({ kind: 'set' }); });
          return { onMessage() {}, inspect: () => state };
        },
        invariants: { empty: (nodes) => nodes.get('n1')[${text}] ?? true },
      });`,
    );
    a.here.write('x.yaml', 'protocol: ./<b>.js\nduration: 1s\ncluster: { nodes: 1 }');
    const injected = () => tab.page.locator('img, parsererror, .site b').count();
    await open('view');
    for (const part of ['.words h2', '.step-state tbody th', '.changed', '.source .current'])
      expect((await texts(part)).join()).toContain('</script></svg><img');
    expect(await texts('.site')).toEqual(['<b>.js:5']);
    expect(await injected()).toBe(0);
    await open('explain');
    expect((await texts('.row')).join()).toContain('</script></svg><img');
    expect(await injected()).toBe(0);
  });

  test('says where a liveness failure got stuck', async () => {
    a.here.write(
      'stuck.js',
      `module.exports = require('ringsim').protocol({
        name: 'stuck',
        create(host) {
          let round = 0;
          setTimeout(() => round++, 100);
          return { inspect: () => ({ round }) };
        },
        eventually: { finished: (nodes) => nodes.get('n1').round === 2 },
        settleTime: '1s',
      });`,
    );
    a.here.write('x.yaml', 'protocol: ./stuck.js\nduration: 3s\ncluster: { nodes: 1 }');
    const end = /n1 \{round: 1}.* since 100\sms \(stuck.js:5\)/s;
    await open('view');
    expect((await texts('.stuck')).join()).toMatch(end);
    await open('explain');
    expect((await texts('text')).join()).toMatch(end);
  });

  test("shows the mistake behind a student's lost points at its line", async () => {
    a.here.write(
      'mine.ts',
      GOSSIP.replace('silence >= options.removeTicks', 'silence >= 3').replace(
        'silence < options.removeTicks / 2',
        'silence < 2',
      ),
    );
    a.here.write('x.conf', readFileSync('testcases/singlefailure.conf', 'utf8'));
    await open('view', 'x.conf', '--protocol', 'mine.ts');
    expect((await texts('.words :is(h2, .reason)')).join()).toMatch(/^\w+ failed,.*n\d+ removed /);
    expect((await texts('.source .current')).join()).toContain('updateView(member, state)');
    await open('explain', 'x.conf', '--protocol', 'mine.ts', '--check', 'accuracy');
    expect((await texts('.row')).length).toBeLessThan(10);
  });

  test('opens the state of a store on the failing key', async () => {
    const store = readFileSync('examples/quorum-store.ts', 'utf8');
    const state = 'return Object.fromEntries(this.entries);';
    expect(store).toContain(state);
    a.here.write(
      'mine.ts',
      store.replace(state, 'return { self: this.host.self, data: this.entries };'),
    );
    const stale = readFileSync('testcases/anomalies/S01-stale-read.fault.yaml', 'utf8');
    a.here.write('x.yaml', stale);
    await open('view', 'x.yaml', '--store', 'mine.ts');
    await tab.page
      .locator('.store-panel tbody tr:first-child', { hasText: /^data\.cart.*"v1".*"v0"/ })
      .waitFor();
  });
});
