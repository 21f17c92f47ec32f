/** Runs a transaction on several keys as one independent transaction for each key. */

import { textOf } from '../protocol/byte-string';
import { array, integer } from '../protocol/reply';
import { type CommandCall, parseKey, parseKeyword } from '../commands/command';
import { keysOf } from './command-keys';
import { type Ending, multiWriteError, procedureError } from '../commands/error-replies';
import { decodeList, type Procedure, type Words } from './procedure-encoding';
import { isScriptCall } from './script-call';
import { procedureCommand, procedureReply, requireSmallProcedure } from './submit-procedure';

/** One key's share of a command: the key, and the position among that key's commands. */
type Share = readonly [key: string, index: number];

/** No further key is started once the replies exceed this size, because they become one string. */
const REPLY_BYTES_MAX = 67_108_864;
const NOT_STARTED: Ending = {
  outcome: 'fail',
  reason: `ERR the replies exceed ${REPLY_BYTES_MAX} bytes in total; split the transaction`,
};

export function execPerKey(commands: readonly Words[], call: CommandCall): void {
  const { protocol, store, hold, respond } = call;
  const byKey = new Map<string, Words[]>();
  const [firstKey = ''] = commands.flatMap(keysOf);
  const shares = commands.map((words) =>
    split(words).map((part): Share => {
      const key = parseKey(keysOf(part)[0] ?? firstKey);
      return [key, byKey.getOrInsert(key, []).push(part) - 1];
    }),
  );
  const keys = [...byKey.keys()];
  const procedureOf = (key: string): Procedure => ({
    kind: 'part',
    protocol,
    commands: byKey.get(key)!,
  });
  keys.map(procedureOf).forEach(requireSmallProcedure);
  const replies = new Map<string, string[]>();
  let replyBytes = 0;
  let isReadOnly = true;
  store.forEach<Ending>(
    keys,
    (key, done) => {
      if (replyBytes > REPLY_BYTES_MAX) {
        done(NOT_STARTED);
        return;
      }
      const command = procedureCommand(key, procedureOf(key));
      isReadOnly &&= command.change.action === 'query';
      store.submit(command, (result) => {
        const reply = procedureReply(command, result);
        replyBytes += reply.length;
        hold(reply.length);
        replies.set(key, decodeList(reply));
        const wasAborted = result.outcome === 'ok' && reply.startsWith('-');
        done(wasAborted ? { outcome: 'fail', reason: textOf(reply.slice(1, -2)) } : result);
      });
    },
    (endings) => {
      const replyTo = (words: Words, i: number) =>
        merge(
          words,
          shares[i]!.map(([key, index]) => replies.get(key)![index]!),
        );
      const problem = isReadOnly
        ? endings.map((ending) => procedureError(ending, true)).find(Boolean)
        : multiWriteError(keys, endings);
      respond(problem ?? array(commands.map(replyTo)));
    },
  );
}

/** Splits a command such as MSET or DEL into one command for each key. */
function split(words: Words): Words[] {
  const keys = keysOf(words);
  if (keys.length <= 1 || isScriptCall(words)) return [words];
  const step = (words.length - 1) / keys.length;
  return keys.map((_, i) => [words[0]!, ...words.slice(1 + i * step, 1 + (i + 1) * step)]);
}

/** Combines the replies to the parts of a command: arrays for MGET, OK for MSET, or counts. */
function merge([command]: Words, replies: readonly string[]): string {
  const name = parseKeyword(command);
  if (replies.length === 1 || name === 'mset') return replies[0]!;
  if (name === 'mget') return array(replies.map((reply) => reply.slice('*1\r\n'.length)));
  return integer(replies.reduce((sum, reply) => sum + Number(reply.slice(1)), 0));
}
