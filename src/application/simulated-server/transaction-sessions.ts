/**
 * Sends a library client's transactions as Redis commands, as if through a proxy on its machine. The
 * history gets the outcome that the replies state, so the checks cover MULTI, EXEC and WATCH.
 */

import type { ClientOperation } from '../../node/client/client-events';
import type { Host } from '../../host/host';
import { changeCommand, type Done, failure, type Result } from '../../hash-table/requests/command';
import { queuedCommands, unexpectedReply, WATCH_COMMAND } from './procedures';
import { type Pipeline, ProxyConnection } from './proxy-connection';

/** A request, and how its reply must begin. */
type Step = readonly [words: readonly string[], reply: string];

interface Session {
  readonly connection: ProxyConnection;
  hasFailedWatch?: boolean;
}

const MULTI: Step = [['MULTI'], '+OK'];
const UNWATCH: Step = [['UNWATCH'], '+OK'];
const REJECTED_EXEC: Step = [['EXEC'], '-EXECABORT'];

export class TransactionSessions {
  /** Sessions are reused, so that state left by one transaction affects the next. */
  private readonly idle: Session[] = [];
  /** By the request number of their WATCH, oldest first. */
  private readonly watching = new Map<string, Session>();

  constructor(private readonly host: Host) {}

  /** Starts the operation and returns true, if it is a WATCH or a transaction. */
  begin(
    { request, key, command }: ClientOperation,
    submit: Pipeline['submit'],
    done: Done,
  ): boolean {
    if (command === undefined) return false;
    const isWatch = command.name === WATCH_COMMAND.name;
    const queued = queuedCommands(key, command)?.map((words): Step => [words, '+QUEUED']);
    if (queued === undefined && !isWatch) return false;
    const session = this.take(command.watch);
    const preludes = preludesOf(key, session, command.watch !== undefined);
    const own: Step[] = queued ? [MULTI, ...queued, [['EXEC'], '']] : [[['WATCH', key], '']];
    const steps = [...preludes[request % preludes.length]!, ...own];
    let stored: Result | undefined;
    session.connection.send({
      requests: steps.map(([words]) => words),
      submit: (sent, ended) => {
        // Without the limits of admission, the library handles a large value itself, as one request.
        submit(changeCommand(sent.key, sent.change), (result) => {
          stored = result;
          ended(result);
        });
      },
      onReply: (reply) => {
        const [words, expected] = steps.shift()!;
        if (steps.length > 0 ? !reply.startsWith(expected) : stored === undefined)
          throw unexpectedReply(words.join(' '), reply);
        if (steps.length > 0) return;
        const result = { ...resultOf(reply, stored!), number: String(request) };
        session.hasFailedWatch = isWatch && result.outcome !== 'ok';
        if (isWatch && !session.hasFailedWatch) this.watching.set(result.number, session);
        else this.idle.push(session);
        done(result);
      },
    });
    return true;
  }

  private take(watch: string | undefined): Session {
    // In an open loop, a client abandons all but its latest WATCH.
    for (const [name, session] of watch === undefined ? [] : this.watching) {
      this.watching.delete(name);
      if (name === watch) return session;
    }
    return this.idle.pop() ?? { connection: new ProxyConnection(this.host) };
  }
}

/** The alternatives for what precedes an operation. None may affect the key or the operation. */
function preludesOf(key: string, { hasFailedWatch }: Session, isWatching: boolean): Step[][] {
  if (isWatching) return [[], [[['WATCH', key], '+OK']]];
  const begun: Step[] = [MULTI, [['SET', key, 'never visible'], '+QUEUED']];
  const discarded: Step[] = [...begun, [['DISCARD'], '+OK']];
  if (hasFailedWatch === true) return [[UNWATCH], discarded, [...begun, REJECTED_EXEC]];
  return [[], [], discarded, [...begun, [['GET'], '-ERR'], REJECTED_EXEC]];
}

/** @param stored the store's result, for the reason of an error and for what a WATCH found */
function resultOf(reply: string, stored: Result): Result {
  if (reply.startsWith('-'))
    return failure(reply.startsWith('-UNKNOWN') ? 'unknown' : 'fail', stored.reason);
  return {
    ...stored,
    outcome: 'ok',
    previous: ['+OK\r\n', '*-1\r\n'].includes(reply) ? '' : reply,
  };
}
