/** Bugs in the way that a node joins the ring. */

import type { PlantedBug } from './planted-bug';

const scenario = 'testcases/production.yaml';
const OWNERSHIP = 'node/cluster/ownership.ts';

export const JOIN_BUGS: readonly PlantedBug[] = [
  {
    name: 'join: unreachable',
    effect: 'A node that its peers cannot reach starts a ring change.',
    scenario,
    file: OWNERSHIP,
    right: 'reachability.check(votersOf(state))',
    wrong: 'identityStore.peers.present.map(({ number }) => number)',
    also: { file: OWNERSHIP, right: '!peers.isConnected(member) || ', wrong: '' },
  },
  {
    name: 'join: canceled',
    effect:
      'A node asks to join until it is an owner, even after an operator has canceled its join.',
    scenario,
    file: OWNERSHIP,
    right: '(isOwner(state, host.self) || state.moving.includes(host.self))',
    wrong: 'isOwner(state, host.self)',
    also: {
      file: OWNERSHIP,
      right: 'setJoinBegun(number, true)',
      wrong: 'setJoinBegun(number, false)',
    },
  },
  {
    name: 'join: flood',
    effect: 'A stream repeats its request after each period without progress.',
    scenario,
    file: 'hash-table/streaming/sessions.ts',
    right: 'backlog.probe(stream.source, stream.activeAt);',
    wrong: `for (const [number, each] of this.open) {
      if (each !== stream || hasProgressed) continue;
      this.relistMissing(stream);
      this.requestRanges(number, stream);
    }`,
  },
];
