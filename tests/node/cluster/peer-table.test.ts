import { PROTOCOL } from '../../../src/node/cluster/greeting';
import type { Peer } from '../../../src/node/cluster/identity';
import { PeerTable } from '../../../src/node/cluster/peer-table';

const PEER: Peer = { number: 2, id: 'n2', boot: 1, host: 'n2', port: 7000 };
const SESSION = 1;

const tableOf = (peer: Peer) =>
  new PeerTable(
    [peer],
    () => 0,
    () => undefined,
  );

function connectedTo(peer: Peer, protocol?: number): PeerTable {
  const table = tableOf(peer);
  table.admit(peer, SESSION, protocol);
  table.observe(peer, SESSION);
  return table;
}

/** Returns the questions about the peer's release that the table answers with true. */
function factsOf(table: PeerTable): string[] {
  const answers = {
    isLegacy: table.isLegacy(PEER.number),
    isNewerThan03: table.isNewerThan03(PEER.number),
    hasOldPeer: table.hasOldPeer,
    hasSizeLimits: table.hasSizeLimits(PEER.number),
    lacksPurgeGuard: table.lacks(PEER.number, 'purgeGuard'),
    lacksPurgeScope: table.lacks(PEER.number, 'purgeScope'),
  };
  return Object.entries(answers).flatMap(([name, isTrue]) => (isTrue ? name : []));
}

test('a peer without a handshake is known to be neither old nor new', () => {
  expect(factsOf(tableOf(PEER))).toEqual([]);
});

test.each([
  ['0.2', undefined, undefined, ['isLegacy', 'hasOldPeer', 'lacksPurgeGuard', 'lacksPurgeScope']],
  ['0.3', 1, undefined, ['hasOldPeer', 'lacksPurgeGuard', 'lacksPurgeScope']],
  ['0.4', 1, 1, ['isNewerThan03', 'lacksPurgeGuard', 'lacksPurgeScope']],
  ['0.5', 1, 2, ['isNewerThan03', 'hasSizeLimits', 'lacksPurgeScope']],
  ['0.6 or later', 1, PROTOCOL, ['isNewerThan03', 'hasSizeLimits']],
])('a handshake identifies release %s', (_, storageId, protocol, facts) => {
  expect(factsOf(connectedTo({ ...PEER, storageId }, protocol))).toEqual(facts);
});

test('a peer that disconnects keeps its release, but no longer counts as legacy', () => {
  const table = connectedTo(PEER);
  table.observe(PEER, undefined);
  expect(factsOf(table)).toEqual(['hasOldPeer', 'lacksPurgeGuard', 'lacksPurgeScope']);
});
