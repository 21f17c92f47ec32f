/** What `serve` tells of a node: in plain words, or a line of JSON for each thing that happens. */

import type { StartupEvent } from '../node/cluster/cluster-events';
import type { RecordedEvent } from '../node/message';
import { nodeEvents } from '../node/node';
import type { RingStatus } from '../node/ring/ring-status';
import { onOneLine } from '../scenario/input-error';
import type { WithIds } from '../server/node-ids';
import { print, printLine } from './terminal';

/** `words` is the former name of `text`. */
export const LOG_FORMS = ['text', 'json', 'words'] as const;

/** While a disk is full each write is refused: it is said again after so long. */
const FULL_AGAIN_MS = 60_000;

type Fields = Readonly<Record<string, unknown>>;

export class ServeLog {
  private saidFullAt = -Infinity;

  constructor(
    private readonly node: string,
    private readonly form: (typeof LOG_FORMS)[number],
  ) {}

  /** @param event names what happened, for programs */
  say(event: string, text: string, fields: Fields = {}): void {
    const now = new Date();
    if (this.form === 'json') {
      const { node } = this;
      print(`${JSON.stringify({ time: now.toISOString(), node, event, fields, text })}\n`);
    } else printLine(`${now.toTimeString().slice(0, 8)} ${onOneLine(text)}`);
  }

  /** What the node itself records, where an operator wants to hear of it. */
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
    // Most are of single operations.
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

const isGone: Words = ({ member }) => `${String(member)} is gone`;

/** By the kinds of events. */
const WORDS: ReadonlyMap<string, Words> = new Map(
  Object.entries<Words>({
    joined: ({ member }) => `${String(member)} is there`,
    removed: isGone,
    left: isGone,
    ringChanged: (_, ring) => ring && ringInWords(ring),
    moveRefused: ({ member, reason }) =>
      `the ring stays as it is: ${String(member)}: ${String(reason)}`,
    recovered: ({ records }) => `${String(records)} records are stored`,
    clockSkewed: ({ direction, ticks }) =>
      `clock is ${(Number(ticks) / 1000).toFixed(1)} s ${String(direction)}: rejecting writes until it is corrected`,
    clockRecovered: () => 'clock agrees with the cluster again: accepting writes',
    memoryFull: () => 'memory limit reached: rejecting writes; delete keys or raise the limit',
    rebuilt: () => 'rebuild from peers finished',
    tornTail: ({ bytes }) =>
      `the last ${String(bytes)} bytes of the log were cut short, and are left out`,
    storageDamaged: ({ file }) => `${String(file)} is damaged and was set aside`,
    storageNewer: ({ file }) => `${String(file)} was written by a later version`,
    diskFailed: (fields) => `the disk failed: ${diskError(fields)}`,
  }),
);

function diskError({ operation, file, code }: Fields): string {
  return `${String(operation)} ${String(file)} (${String(code)})`;
}

function ringInWords({ owners, movement }: WithIds<RingStatus>): string {
  const change = movement === undefined ? '' : `; ${movement.member} ${movement.change}`;
  return `the ring has ${owners.join(' ')}${change}`;
}
