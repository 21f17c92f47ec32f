/** Bugs that another mechanism hides from clients, or that only a node past one of its limits has. */

import type { PlantedBug } from './planted-bug';

const scenario = 'testcases/production.yaml';
const MEMBER_STATES = 'membership/swim/member-states.ts';

export const HIDDEN_BUGS: readonly PlantedBug[] = [
  {
    name: 'hidden: zombie',
    effect: 'An old update at the same incarnation revives a dead member.',
    scenario,
    file: MEMBER_STATES,
    right: 'if (incarnation <= known) return;\n\n    const before',
    wrong:
      'if (incarnation < known || (incarnation === known && members.stateAt(index) !== DEAD)) return;\nconst before',
    also: {
      file: MEMBER_STATES,
      right: 'return member !== host.self && members.covers(',
      wrong: 'return state !== ALIVE && member !== host.self && members.covers(',
    },
  },
  {
    name: 'hidden: hint-drop',
    effect: 'A hint is deleted when it is sent, and not when it is acknowledged.',
    scenario,
    file: 'hash-table/repair/hinted-handoff.ts',
    right: 'else replicaHints.isBlocked = true;',
    wrong: 'else replicaHints.isBlocked = true;\nthis.deleteHint(home, key);',
  },
  {
    name: 'hidden: stream-page',
    effect: 'A stream ends after its first full page.',
    scenario,
    file: 'hash-table/streaming/sessions.ts',
    right: 'if (remaining.length === 0) {',
    wrong: 'if (remaining.length === 0 || listedCount >= KEYS_PER_PAGE.on(this.host)) {',
  },
  {
    name: 'hidden: admit-leak',
    effect: 'The admission slot of an operation whose client has gone is never released.',
    scenario,
    file: 'node/cluster/client-service/connection-queue.ts',
    right: 'release();\n          if (found === undefined ||',
    wrong: 'if (!this.isCanceled) release();\nif (found === undefined ||',
  },
];
