/** The log of `serve`: one line of text or JSON per event. */

import type { StartupEvent } from '../node/cluster/cluster-events';
import type { RecordedEvent } from '../node/message';
import { nodeEvents } from '../node/node';
import type { RingStatus } from '../node/ring/ring-status';
import { onOneLine } from '../scenario/input-error';
import type { WithIds } from '../server/node-ids';
import { describeRefusal } from '../server/ring-advice';
import { print, printLine } from './terminal';

/** `words` is the former name of `text`. */
export const LOG_FORMS = ['text', 'json', 'words'] as const;

/** Rate limit for the "disk is full" message, which every rejected write would otherwise repeat. */
const FULL_AGAIN_MS = 60_000;

type Fields = Readonly<Record<string, unknown>>;

export class ServeLog {
  private saidFullAt = -Infinity;

  constructor(
    private readonly node: string,
    private readonly form: (typeof LOG_FORMS)[number],
  ) {}

  /** @param event machine-readable event name, included only in the JSON format */
  say(event: string, text: string, fields: Fields = {}): void {
    const now = new Date();
    if (this.form === 'json') {
      const { node } = this;
      print(`${JSON.stringify({ time: now.toISOString(), node, event, fields, text })}\n`);
    } else printLine(`${now.toTimeString().slice(0, 8)} ${onOneLine(text)}`);
  }

  /** Logs a recorded event if it is relevant to operators. */
  sayEvent(
    event: RecordedEvent,
    named: <T>(value: T) => WithIds<T>,
    ring: () => RingStatus | undefined,
  ): void {
    const { kind } = event;
    if (kind === 'diskFull') this.sayFull(nodeEvents.plain(event));
    if (kind === 'startup') {
      const { step, text } = event as StartupEvent;
      // The command reports a halt when the node has stopped.
      if (step !== 'halted') this.say(kind, text, { step });
    }
    const words = WORDS.get(kind);
    // Most events concern a single operation and are not logged.
    if (words === undefined) return;
    const fields = named(nodeEvents.plain(event));
    const status = ring();
    const text = words(fields, status && named(status));
    if (text !== undefined) this.say(kind, text, fields);
  }

  private sayFull(fields: Fields): void {
    const now = performance.now();
    if (now - this.saidFullAt < FULL_AGAIN_MS) return;
    this.saidFullAt = now;
    this.say('diskFull', `the disk is full: ${diskError(fields)}; free some space`, fields);
  }
}

type Words = (fields: Fields, ring: WithIds<RingStatus> | undefined) => string | undefined;

const isGone: Words = ({ member }) => `${String(member)} is down`;

/** Message formatters by event kind. */
const WORDS: ReadonlyMap<string, Words> = new Map(
  Object.entries<Words>({
    joined: ({ member }) => `${String(member)} is up`,
    removed: isGone,
    left: isGone,
    ringChanged: (_, ring) => ring && ringInWords(ring),
    moveRefused: ({ member, reason }) =>
      `ring change for ${String(member)} rejected: ${describeRefusal(String(reason))}`,
    recovered: ({ records }) => `loaded ${String(records)} records from disk`,
    clockSkewed: ({ direction, ticks }) =>
      `clock is ${(Number(ticks) / 1000).toFixed(1)} s ${String(direction)}: rejecting writes until it is corrected`,
    clockRecovered: () => 'clock agrees with the cluster again: accepting writes',
    memoryFull: () => 'memory limit reached: rejecting writes; delete keys or raise the limit',
    rebuilt: () => 'rebuild from peers finished',
    tornTail: ({ bytes }) =>
      `discarded an incomplete write (${String(bytes)} bytes) at the end of the WAL`,
    storageDamaged: ({ file }) => `${String(file)} is damaged and was set aside`,
    storageNewer: ({ file }) => `${String(file)} was written by a newer version of ringsim`,
    diskFailed: (fields) => `the disk failed: ${diskError(fields)}`,
  }),
);

function diskError({ operation, file, code }: Fields): string {
  return `${String(operation)} ${String(file)} (${String(code)})`;
}

function ringInWords({ owners, movement }: WithIds<RingStatus>): string {
  const verb = movement?.change === 'comes' ? 'joining' : 'leaving';
  const change = movement === undefined ? '' : `; ${movement.member} is ${verb}`;
  return `ring owners: ${owners.join(' ')}${change}`;
}
