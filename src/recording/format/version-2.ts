/** Reads format 2, in which a node had four commands for single keys, each with its own reply. */

import type { NodeInput } from '../../node/cluster/boundary';
import { type Change, changeOf } from '../../hash-table/data/change';
import { NO_VERSION } from '../../hash-table/data/record';
import type { HybridTime, StoredRecord } from '../../host/stored-record';
import type { Outcome, Reason } from '../../hash-table/messages/store-messages';
import {
  APPLIED,
  changeCommand,
  type Command,
  deleteCommand,
  failure,
  putCommand,
  readCommand,
  type Result,
  success,
} from '../../hash-table/requests/command';
import { withTimestamp } from '../../hash-table/requests/eventual/planned-writes';
import { resultOfResponse } from '../../hash-table/requests/linearizable/messages';
import { resultOfAnswer } from '../../hash-table/requests/operations';

/** The fields of the arguments of `route`, `change`, `write` and `replicate`. */
interface Argument {
  readonly operation: 'read' | 'put' | 'delete';
  readonly key: string;
  readonly value: string;
  readonly expiresAt?: number;
  readonly ttlTicks: number;
  readonly context?: StoredRecord;
  readonly id?: string;
  readonly change: Change;
  readonly time: HybridTime;
}

interface WriteReply {
  readonly outcome: Outcome;
  readonly reason: Reason;
  readonly previous?: string;
}

type Upgrade = readonly [command: Command, toResult: (reply: never) => Result];

const UPGRADES: Readonly<Record<string, (argument: Argument) => Upgrade>> = {
  route: (argument) => [
    plainCommandOf(argument),
    resultOfAnswer.bind(undefined, argument.operation),
  ],
  change: ({ key, change, id }) => [changeCommand(key, change, id), resultOfResponse],
  write: ({ operation, key, value, ttlTicks, context, id }) => {
    const put = {
      ...putCommand(key, value, ttlTicks, 'after').change,
      returns: 'previous',
    } as const;
    const change = operation === 'put' ? put : changeOf({ action: 'delete' });
    return [{ operation, key, change, context, id }, resultOfWrite];
  },
  replicate: (argument) => [withTimestamp(plainCommandOf(argument), argument.time), resultOfWrite],
};

/** Converts the commands of one recording, and their replies. */
export class Version2Commands {
  private readonly awaited = new Map<number, Upgrade[1]>();

  upgradeInput(input: NodeInput | undefined): NodeInput | undefined {
    if (input?.kind !== 'command') return input;
    const upgrade = UPGRADES[input.name]?.(input.argument as unknown as Argument);
    if (upgrade === undefined) return input;
    this.awaited.set(input.id, upgrade[1]);
    return { ...input, name: 'submit', argument: upgrade[0] };
  }

  upgradeReply(id: number, reply: unknown): unknown {
    const toResult = this.awaited.get(id);
    this.awaited.delete(id);
    return toResult === undefined ? reply : toResult(reply as never);
  }
}

function plainCommandOf({ operation, key, value, expiresAt, context }: Argument): Command {
  if (operation === 'put') return putCommand(key, value, expiresAt, 'at', context);
  return operation === 'read' ? readCommand(key) : deleteCommand(key);
}

function resultOfWrite({ outcome, reason, previous }: WriteReply): Result {
  if (outcome !== 'ok') return failure(outcome, reason);
  return success(
    { ...APPLIED, existed: previous !== undefined, previous: previous ?? '' },
    NO_VERSION,
  );
}
