import { readFileSync } from 'node:fs';
import { tempDirectoryPerTest } from '../support/cli-program';
import { runCli } from '../support/run-cli';
import { describeInBrowser, tabPerTest } from '../support/tab';
import { writeFailingStore } from './failing-store';
import { openView } from './open-page';

const a = tempDirectoryPerTest();
const anomaly = (name: string) => `testcases/anomalies/${name}.yaml`;

describeInBrowser('the selection', () => {
  const tab = tabPerTest();
  const find = (selector: string, hasText?: string | RegExp) =>
    tab.page.locator(selector, hasText === undefined ? {} : { hasText });
  const expectKey = async (key: string) => {
    await find('.keys tr.selected th', key).waitFor();
    await find('.key-title', key).waitFor();
    expect(await find('.key-choice').inputValue()).toBe(key);
    expect(key).toContain(await find('input.key').inputValue());
  };

  test("a store's failure opens on the table that explain prints, and all panels follow", async () => {
    writeFailingStore(a.here);
    const { stdout } = await runCli(a.here, 'explain', 'x.yaml', '--no-reruns');
    await openView(a.here, tab, ['x.yaml']);
    await find('.table-title', 'Key "cart"').waitFor();
    await expectKey('cart');
    const plain = (text: string) => text.replace(/[\s"]/g, '').replaceAll('–', '.');
    const rows = (await find('.subject-table tbody tr').allTextContents()).map(plain);
    const printed = stdout.split('\n').filter((line) => /^ *[\d.]+ s {2}/.test(line));
    expect(printed.length).toBeGreaterThan(3);
    // A short report leaves out the contents of some messages.
    for (const line of printed) expect(rows.join('\n')).toContain(plain(line.split('⇒')[0]!));

    await find('.subject-table tr:visible', /^7\.5 s"v1"/)
      .first()
      .click();
    await find('.keys tr.selected', /"v0" n2 n3"v1" \(order unknown\) n1/).waitFor();
    await find('.step-source .current').waitFor();
    await find('.subject-table th button', 'n2').click();
    await find('.nodes tr.selected', 'n2').waitFor();
    await find('.subject-table th.selected', 'n2').waitFor();

    await find('.key-choice').selectOption('apple');
    await expectKey('apple');
    await find('.store-panel tbody tr:first-child', 'apple').waitFor();
    await find('input.key').fill('ar');
    await expectKey('cart');
    await find('input.key').fill('none');
    await find('.keys-count', 'The filter matches 0 of 2 keys.').waitFor();
  });

  test("a protocol's failure opens on the table of its member, which is selected", async () => {
    a.here.write('mine.ts', readFileSync('examples/gossip-membership.ts', 'utf8'));
    a.here.write(
      'x.yaml',
      'protocol: ./mine.ts\nduration: 40s\ncluster: { nodes: 3 }\nfaults: [{ at: 5s, pause: { nodes: n2, for: 30s } }]\nexpect: [noFalseRemovals]',
    );
    await openView(a.here, tab, ['x.yaml']);
    await find('.table-title', 'n2 in each view').waitFor();
    await find('.nodes tr.selected', 'n2').waitFor();
  });

  test('in a large cluster, the diagram has the hosts of the selected event and node', async () => {
    a.here.write(
      'x.yaml',
      `duration: 2s
cluster: { nodes: 50, membership: swim, start: converged, replication: {} }
workload: { operations: [{ at: 1s, coordinator: n47, operation: put, key: k, value: v }] }`,
    );
    await openView(a.here, tab, ['x.yaml']);
    await find('.diagram[aria-label*="n47"]').waitFor();
    const holders = (await find('.keys li', '"v"').textContent())!.match(/n\d+/g)!;
    for (const node of holders) await find(`.diagram[aria-label*="${node}"]`).waitFor();
    await find('.node-choice').selectOption('n49');
    await find('.diagram[aria-label*="n49"]').waitFor();
    await find('.nodes tr.selected', 'n49').waitFor();
  });

  test('Space and the arrows stay with the player after a click, but not after Tab', async () => {
    const { page } = tab;
    await openView(a.here, tab, [anomaly('S06-lost-update.cure')]);
    for (const control of ['.closer', '.nodes button', '.on', '.traffic input']) {
      await find(control).first().click();
      await page.keyboard.press('Space');
      expect([control, await find('.play.playing').count()]).toEqual([control, 1]);
      await page.keyboard.press('ArrowLeft');
      expect([control, await find('.play.playing').count()]).toEqual([control, 0]);
    }
    await find('.closer').focus();
    await page.keyboard.press('Tab');
    await page.keyboard.press('Space');
    expect(await find('.play.playing').count()).toBe(0);
  });

  test('two runs say what differs', async () => {
    await openView(a.here, tab, [
      anomaly('S18-undead-node.fault'),
      anomaly('S18-undead-node.cure'),
    ]);
    await find('.differences', 'incarnations (left: forgotten; right: kept)').waitFor();
    await find('.differences', /Event [\d,]+ differs in incarnation \(left: 0;/).waitFor();
  });

  test('two runs with different ticks show the same time', async () => {
    for (const tick of ['1ms', '10ms'])
      a.here.write(
        `${tick}.yaml`,
        `tick: ${tick}\nduration: 6s\ncluster: { nodes: 3 }\nfaults: [{ at: 4s, crash: n2 }]`,
      );
    await openView(a.here, tab, ['10ms.yaml', '1ms.yaml']);
    await find('.differences', 'differs in time (left: "10 ms"; right: "1 ms")').waitFor();
    await find('.jumps button', 'fault').click();
    await find('.news', 'At 4 s, n2 crashed').first().waitFor();
    expect(await find('input.now').inputValue()).toBe('4 s');
    await find('input.now').fill('4.001 s');
    await tab.page.keyboard.press('Enter');
    await find('.nodes tr', /n2down/)
      .nth(1)
      .waitFor();
    await find('input.now').fill('3.999 s');
    await tab.page.keyboard.press('Enter');
    await find('.nodes tr', /n2up/).nth(1).waitFor();
  });
});
