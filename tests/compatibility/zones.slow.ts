/** Tests zones against the last release without them, so it needs the git history. */

import { createRequire } from 'node:module';
import { join } from 'node:path';
import type * as Library from '../../src/api/client/index';
import type { ServeProcess } from '../server/lsm/serve-process';
import { addressOf, ZonedCluster } from '../server/support/zoned-cluster';
import { releaseWithoutZones } from './support/releases';

const KEYS = Array.from({ length: 30 }, (_, i) => `k${i}`);
const REFUSAL = 'runs a release that does not support zones';

jest.setTimeout(420_000);

let cluster: ZonedCluster;
let released: string;
beforeAll(() => (released = releaseWithoutZones()));
beforeEach(() => (cluster = new ZonedCluster()));
afterEach(() => cluster.remove());

test('a released cluster refuses a zone, and gets zones by the procedure in the manual', async () => {
  const old = join(released, 'Application');
  const { connect } = createRequire(__filename)(join(released, 'dist/client.js')) as typeof Library;
  const founders = await cluster.add(3);
  const [first] = founders as [ServeProcess];
  const founding = ['--bootstrap-expect', '3'];
  for (const node of founders) await node.spawn(cluster.options(founders, founding, old));
  for (const node of founders) await node.untilHealthy();
  const before = await connect(addressOf(first));
  await Promise.all(KEYS.map((key, i) => before.put(key, `${i}`))).finally(() => {
    before.close();
  });

  const zoned = await cluster.add(4);
  const [a1, a2, b, c] = zoned as [ServeProcess, ServeProcess, ServeProcess, ServeProcess];
  const inZone = (zone: string, ...flags: string[]) =>
    cluster.options([first], ['--zone', zone, ...flags]);
  for (const node of founders) {
    // The old node need not be the one in --join.
    expect(await a1.run(inZone('a', '--spare'))).toBe(2);
    expect(a1.log).toContain(REFUSAL);
    await node.kill('SIGTERM');
    await node.start(cluster.options(founders, founding));
  }

  for (const [i, node] of [a1, b, c].entries()) {
    await node.spawn(inZone('abc'[i]!, '--spare'));
    await first.until(async () => (await first.metric('ringsim_members')) === 4 + i);
    await cluster.owners(first, 'replace', founders[i]!.id, node.id);
  }
  await a2.start(inZone('a'));
  await b.until(async () => (await b.metric('ringsim_owners')) === 4);
  expect(await cluster.owners(b)).toMatch(
    /^a +2 +50\.0% +every key keeps its quorum; ring changes stop$/m,
  );

  const [newcomer] = (await cluster.add(1)) as [ServeProcess];
  expect(await newcomer.run(cluster.options([b], ['--spare'], old))).toBe(2);
  expect(newcomer.log).toContain(`${newcomer.id} ${REFUSAL}`);
  await newcomer.spawn(cluster.options([b], ['--spare']));
  await newcomer.until(() => newcomer.log.includes('is ready for clients'));
  for (const node of [...founders, newcomer]) await node.kill('SIGTERM');
  expect(await first.run(cluster.options(founders, founding, old))).toBe(2);
  expect(first.log).toContain('format version 4');

  const client = await connect(addressOf(b), { cache: { policy: 'invalidate' } });
  try {
    expect(await Promise.all(KEYS.map((key) => client.get(key)))).toEqual(
      KEYS.map((_, i) => `${i}`),
    );
    for (const node of [a1, a2]) await node.kill();
    expect(await Promise.all(KEYS.map((key) => client.increment(key)))).toEqual(
      KEYS.map((_, i) => BigInt(i + 1)),
    );
    expect(await Promise.all(KEYS.map((key) => client.get(key)))).toEqual(
      KEYS.map((_, i) => `${i + 1}`),
    );
  } finally {
    client.close();
  }
});

test.each([0, 1])(
  'no cluster is created if founder %i is released and another has a zone',
  async (index) => {
    const founders = await cluster.add(2);
    const flags = ['--bootstrap-expect', '2'];
    const old = founders[index]!;
    await old.spawn(cluster.options(founders, flags, join(released, 'Application')));
    await founders[1 - index]!.spawn(cluster.options(founders, [...flags, '--zone', 'a']));
    await old.until(() => old.log.includes(`${old.id} ${REFUSAL}`));
    const other = founders[1 - index]!;
    await other.until(() => other.log.includes(`${old.id} ${REFUSAL}`));
    expect(founders.map(({ log }) => log).join()).not.toContain('created a new cluster');
  },
);
