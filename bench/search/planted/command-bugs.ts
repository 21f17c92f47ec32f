/** Bugs in expiry, locks, procedures and request IDs, which only some kinds of write commands reveal. */

import type { PlantedBug } from './planted-bug';

const scenario = 'testcases/commands.yaml';

export const COMMAND_BUGS: readonly PlantedBug[] = [
  {
    name: 'late expiry',
    effect: 'A key outlives its TTL by 100 ms.',
    scenario,
    file: 'hash-table/data/apply-change.ts',
    right: 'Math.min(now + time,',
    wrong: 'Math.min(now + time + 100,',
  },
  {
    name: 'early expiry',
    effect: 'A key expires after 90% of its TTL.',
    scenario,
    file: 'hash-table/data/apply-change.ts',
    right: 'Math.min(now + time,',
    wrong: 'Math.min(now + Math.ceil(0.9 * time),',
  },
  {
    name: 'PERSIST keeps the TTL',
    effect: 'A key expires although its TTL was removed.',
    scenario,
    file: 'hash-table/data/apply-change.ts',
    right: "if (expiry === 'never') return undefined;",
    wrong: "if (expiry === 'never') return entry?.expiresAt;",
  },
  {
    name: 'unlock by any owner',
    effect: 'A client whose lock has expired releases the lock of the next holder.',
    scenario,
    file: 'hash-table/data/atomic-changes.ts',
    right: "{ condition: 'equal', expected: owner, action: 'delete' }",
    wrong: "{ condition: 'present', expected: owner, action: 'delete' }",
  },
  {
    name: 'token overflow',
    effect: 'A fencing token is cut to 32 bits, so it falls every few seconds.',
    scenario,
    file: 'hash-table/requests/linearizable/ballot.ts',
    right: 'BigInt(timestamp) * BigInt(LOGICAL_RANGE)',
    wrong: 'BigInt((timestamp * LOGICAL_RANGE) >>> 0)',
  },
  {
    name: 'request ID ignored',
    effect: 'A gRPC retry is applied as a new write.',
    scenario,
    file: 'hash-table/requests/linearizable/linearizable-engine.ts',
    right: "command.id === undefined ? '' :",
    wrong: "command.id !== null ? '' :",
  },
  {
    name: 'retry with its own plan',
    effect:
      'Without atomic operations, a gRPC retry gets a new version and overwrites later writes.',
    scenario: 'testcases/grpc-retries.yaml',
    file: 'hash-table/requests/eventual/planned-writes.ts',
    right: 'if (id === undefined) follow(own);',
    wrong: 'if (id !== null) follow(own);',
  },
  {
    name: 'script applied twice',
    effect: 'A retry runs a script or transaction again, although it has a receipt.',
    scenario: 'testcases/scripts.yaml',
    file: 'hash-table/requests/linearizable/key-state.ts',
    right: 'if (receipt !== undefined) return',
    wrong: "if (receipt !== undefined && command.change.action !== 'run') return",
  },
  {
    name: 'WATCH ignores its own batch',
    effect: 'A transaction runs although an earlier command of the same round wrote its key.',
    scenario: 'testcases/scripts.yaml',
    file: 'hash-table/requests/linearizable/batch.ts',
    right: '(this.changes === 0 && ',
    wrong: '(this.changes >= 0 && ',
  },
  {
    name: 'EXEC ignores the watch',
    effect: 'A transaction runs although its watched key has changed.',
    scenario: 'testcases/production.yaml',
    file: 'node/redis/procedures/transactions.ts',
    right: 'procedure, watch?.token)',
    wrong: 'procedure)',
  },
  {
    name: 'EXEC keeps the watch',
    effect: 'The next transaction of a connection depends on the WATCH of the previous one.',
    scenario: 'testcases/production.yaml',
    file: 'node/redis/procedures/transactions.ts',
    right: 'session.endTransaction();',
    wrong: 'session.transaction = undefined;',
  },
  {
    name: 'EXEC drops a command',
    effect: 'A transaction omits the third of its queued commands.',
    scenario: 'testcases/production.yaml',
    file: 'node/redis/procedures/transactions.ts',
    right: 'transaction.commands.map(',
    wrong: 'transaction.commands.toSpliced(2, 1).map(',
  },
];
