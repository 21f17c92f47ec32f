import { placedVersion } from '../support/placed-ring';
import type { KeyVersion } from '../../../src/hash-table/messages/store-messages';
import { StoreClients } from '../support/store-clients';

const KEYS = Array.from({ length: 60 }, (_, i) => `key ${i}`);
const MISSED = KEYS.slice(0, 5);

/** Three nodes with Merkle anti-entropy. n3 has restarted after missing some writes. */
function returned() {
  const clients = new StoreClients({
    nodes: 3,
    store: { antiEntropy: { kind: 'merkle', everyTicks: 10_000 } },
    rules: { policy: 'operator' },
  });
  for (const key of KEYS) clients.execute('put', key, 'old');
  clients.run(30).crash(3);
  for (const key of MISSED) clients.execute('put', key, 'new');
  clients.run(30);
  const before = clients.world.history.length;
  clients.restart(3);
  const placed = [1, 2, 3].map((address) => {
    return { address, incarnation: address === 3 ? 1 : 0, position: address * 32 };
  });
  for (const reactor of clients.world.reactors.values()) {
    reactor.store.onRing(placedVersion(1, placed));
  }
  return { clients: clients.run(30), before };
}

test('a restarted node soon receives the writes that it missed', () => {
  const { clients } = returned();
  for (const key of MISSED) expect(clients.stored(key).get(3)?.value).toBe('new');
});

test('a restarted node is offered only the keys that it missed', () => {
  const { clients, before } = returned();
  const offers = clients.world.sentOf('offer', before).map(({ message }) => message);
  const offered = offers.flatMap((message) => {
    return (message as unknown as { readonly entries: readonly KeyVersion[] }).entries;
  });
  expect(clients.world.sentOf('copy', before).length).toBeGreaterThan(0);
  expect(offered.map(({ key }) => key).filter((key) => !MISSED.includes(key))).toEqual([]);
});
