import { readFileSync } from 'node:fs';
import { tempDirectoryPerTest } from '../support/cli-program';
import { describeInBrowser, tabPerTest } from '../support/tab';
import { openView } from './open-page';

const a = tempDirectoryPerTest();
const EXAMPLE = readFileSync('examples/quorum-store.ts', 'utf8');
const OWN_PLACEMENT = EXAMPLE.replaceAll('host.replicasOf(', 'this.replicasOf(').replace(
  '  inspect()',
  '  replicasOf() { return this.host.members().sort().slice(0, 3); }\n  inspect()',
);

/** @param replica a replica of the key, which misses its second write and its deletion, and then crashes */
const scenarioWith = (replica: string) => `store: ./mine.ts
duration: 40s
cluster: { nodes: 6, replication: { n: 3, r: 2, w: 2 } }
network: { latency: 10ms }
workload:
  operations:
    - { at: 5s, coordinator: n1, operation: put, key: apple, value: red }
    - { at: 7s, coordinator: n1, operation: put, key: apple, value: green }
    - { at: 9s, coordinator: n1, operation: delete, key: apple }
    - { at: 12s, coordinator: n1, operation: put, key: apple, value: ripe }
faults:
  - { at: 6s, pause: { nodes: ${replica}, for: 4s } }
  - { at: 14s, crash: ${replica} }`;

describeInBrowser("a user's store", () => {
  const tab = tabPerTest();
  const open = async (store: string, replica: string) => {
    a.here.write('mine.ts', store);
    a.here.write('x.yaml', scenarioWith(replica));
    await openView(a.here, tab, ['x.yaml']);
  };
  const expectAt = async (time: string, card: RegExp, table: RegExp) => {
    const { page } = tab;
    await page.locator('input.now').fill(time);
    await page.keyboard.press('Enter');
    await page.locator('.key-card', { hasText: card }).waitFor();
    await page.locator('.keys', { hasText: table }).waitFor();
  };
  const count = (selector: string) => tab.page.locator(selector).count();

  test('has its keys on the ring, with what each replica holds', async () => {
    await open(EXAMPLE, 'n4');
    await expectAt(
      '8 s',
      /432.*n6primary"green".*n4secondarystale "red".*n5tertiary"green"/,
      /apple"green" n5 n6"red" n4$/m,
    );
    expect([await count('[data-owner]'), await count('.ring .badge.holds')]).toEqual([6, 2]);
    await expectAt('9.5 s', /n6primarydeleted.*stale "red"/, /appledeleted n5 n6"red" n4$/m);
    await expectAt('15 s', /n6primary"ripe".*n4secondarydown/, /apple"ripe" n5 n6not yet on n1$/m);
    await expectAt('6 s', /n6primary"red"/, /apple"red" n4 n5 n6$/m);
    // The replicas have the next value, but its write has not been acknowledged yet.
    await expectAt('7.015 s', /n6primary"green" \(order unknown\)/, /apple"red" n4"green" \(/);
    const charts = await tab.page.locator('.charts').getAttribute('aria-label');
    expect(charts).toContain('up to 1 under-replicated key');
  });

  test('with its own replicasOf has those replicas, and no arcs or tokens', async () => {
    await open(OWN_PLACEMENT, 'n2');
    await expectAt(
      '8 s',
      /Replicas of apple\s*1n1primary"green"2n2secondarystale "red"3n3tertiary"green"/,
      /apple"green" n1 n3"red" n2$/m,
    );
    expect(await count('.ring .badge')).toBe(3);
    expect(await count('[data-owner], [data-token], [data-key]')).toBe(0);
    await expectAt('39 s', /n1primary"ripe".*n4tertiary"ripe"/, /apple"ripe" n1 n3 n4$/m);
    await expectAt('4 s', /Copies of apple\s*No running node stores this key/, /No keys yet/);
  });

  test('shows no keys unless it is transparent', async () => {
    await open(EXAMPLE.replace('transparent: true,', 'transparent: false,'), 'n4');
    await tab.page.locator('.store-panel', { hasText: 'apple' }).waitFor();
    expect(await count('[data-owner], .key-card:visible, .keys:visible')).toBe(0);
  });
});
