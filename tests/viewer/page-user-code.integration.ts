import { mkdirSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { runCli } from '../support/run-cli';
import { tempDirectoryPerTest } from '../support/cli-program';
import { describeInBrowser, tabPerTest } from '../support/tab';
import { openView } from './open-page';

const a = tempDirectoryPerTest();

describeInBrowser('the viewer with user code', () => {
  const tab = tabPerTest();
  const open = (...args: string[]) => openView(a.here, tab, args);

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

  test('repeats a run that lists a directory, reads inodes and looks for a package', async () => {
    a.here.write('s.yaml', 'apps: [{ run: ./main.js, client: true }]');
    for (const name of ['a', 'listed/a', 'node_modules/a'])
      mkdirSync(a.here.at(name), { recursive: true });
    a.here.write(
      'main.js',
      `const fs = require('fs');
      console.log(fs.readdirSync('listed'), fs.statSync('s.yaml').ino);
      console.log(require.resolve(fs.readdirSync('listed')[0]));`,
    );
    await open('s.yaml');
    const { fingerprint } = await runCli(a.here, 'run', 's.yaml');
    expect(await tab.page.locator('.facts').textContent()).toContain(`fingerprint ${fingerprint}`);
  });

  test('runs Lua scripts as the CLI does', async () => {
    const args = ['testcases/scripts.yaml', '--seed', '1'];
    await open(...args);
    const { fingerprint } = await runCli(a.here, 'run', ...args, '--no-logs');
    expect(await tab.page.locator('.facts').textContent()).toContain(`fingerprint ${fingerprint}`);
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
    expect(await page.locator('.charts').getAttribute('aria-label')).toContain('1 elected');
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
});
