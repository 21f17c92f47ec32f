/** Runs an atomic change of a command's key, and encodes its result. */

import { type Change, changeOf, type ChangeResult } from '../../../hash-table/data/change';
import { bulk, error, integer, nullReply, type RespVersion } from '../protocol/reply';
import { type DataCall, NOT_AN_INTEGER, parseKey, type DataCommand } from './command';
import { writeError } from './error-replies';

export type ChangeReply = (result: ChangeResult, protocol: RespVersion) => string;

const ERRORS: Readonly<Record<Exclude<ChangeResult['status'], 'applied' | 'unmet'>, string>> = {
  'not an integer': NOT_AN_INTEGER,
  overflow: 'ERR increment or decrement would overflow',
  'not a float': 'ERR value is not a valid float',
  'not finite': 'ERR increment would produce NaN or Infinity',
  'too large': 'ERR string exceeds maximum allowed size (proto-max-bulk-len)',
};

export const previousValue: ChangeReply = ({ existed, previous }, protocol) =>
  existed ? bulk(previous) : nullReply(protocol);

export const oneIfApplied: ChangeReply = ({ status }) => integer(status === 'applied' ? 1 : 0);

export function runChange(call: DataCall, change: Partial<Change>, reply: ChangeReply): void {
  const { args, protocol, store, respond } = call;
  store.submit(
    { operation: 'change', key: parseKey(args[1]!), change: changeOf(change) },
    (answer) => {
      if (answer.outcome !== 'ok') {
        respond(writeError(answer)!);
        return;
      }
      const { status } = answer;
      const isValid = status === 'applied' || status === 'unmet';
      respond(isValid ? reply(answer, protocol) : error(ERRORS[status]));
    },
  );
}

export interface ChangeCommand extends Pick<DataCommand, 'name' | 'arity' | 'summary'> {
  /** Builds the change from the arguments after the key. */
  readonly change: (args: readonly string[], now: number) => Partial<Change>;
  readonly reply: ChangeReply;
}

/** Creates a command that consists of one atomic change. */
export function changeCommand(
  group: DataCommand['group'],
  { change, reply, ...description }: ChangeCommand,
): DataCommand {
  return {
    ...description,
    group,
    isWrite: true,
    keys: [1, 1, 1],
    run: (call) => {
      runChange(call, change(call.args.slice(2), call.now()), reply);
    },
  };
}
