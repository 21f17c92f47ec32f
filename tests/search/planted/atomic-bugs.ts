/** Bugs in per-key consensus, each of which makes some history not linearizable. */

import type { PlantedBug } from './planted-bug';

const scenario = 'tests/search/planted/atomic.yaml';

export const ATOMIC_BUGS: readonly PlantedBug[] = [
  {
    name: 'put ignores promise',
    effect: 'A plain write lands between the read and the write of an atomic operation.',
    scenario: 'testcases/atomic.yaml',
    file: 'store/store.ts',
    right: 'conflictOf: (write) => this.atomic?.acceptor.conflictOf(write),',
    wrong: '',
  },
  {
    name: 'read ignores promise',
    effect: 'A read returns a record that a round of consensus in progress has not seen.',
    scenario,
    file: 'store/store.ts',
    right: 'isPromised: (key) => this.atomic?.acceptor.promises.openOf(key) !== undefined,',
    wrong: '',
  },
  {
    name: 'retry without evidence',
    effect: 'A retried command is applied again after its receipt was lost.',
    scenario,
    file: 'store/atomic/batch.ts',
    right: 'return order < 0 && covers(stamp, horizon)',
    wrong: 'return covers(stamp, horizon)',
  },
  {
    name: 'failure not proposed',
    effect: 'A failed condition is reported before a quorum has stored the value that it saw.',
    scenario,
    file: 'store/atomic/key-queue.ts',
    right: 'const { base, responses } = output;',
    wrong: `const { base, responses } = output;
      responses.forEach((each, i) => each.result?.status === 'unmet' && batch[i]!.done(each));`,
  },
  {
    name: 'promise not recovered',
    effect: 'A restarted replica accepts a version that it has promised to reject.',
    scenario,
    file: 'store/atomic/promises.ts',
    right: 'Object.assign(this.entryOf(key), { ballot, stored: ballot });',
    wrong: '',
  },
  {
    name: 'promise not streamed',
    effect: 'A new or rebuilt replica accepts a version that its predecessor promised to reject.',
    scenario,
    file: 'store/streaming/sessions.ts',
    right: 'this.view.promises?.()?.list() ?? []',
    wrong: '[]',
  },
  {
    name: 'expiry not stored',
    effect: 'A key that one node has reported as expired reappears on a node with a slower clock.',
    scenario,
    file: 'store/coordinator/coordinator.ts',
    right: "hasExpired && typeof progress.requester === 'function'",
    wrong: 'false',
  },
  {
    name: 'receipt ignored',
    effect: 'A command that a competing coordinator has adopted is applied again.',
    scenario,
    file: 'store/atomic/batch.ts',
    right: 'if (receipt !== undefined) return this.confirm(receipt);',
    wrong: '',
  },
  {
    name: 'read of a minority',
    effect: 'A read returns a record that only one replica has, and a later round discards it.',
    scenario,
    file: 'store/coordinator/coordinator.ts',
    right: "return isChosen ? undefined : 'contended';",
    wrong: 'return undefined;',
  },
];
