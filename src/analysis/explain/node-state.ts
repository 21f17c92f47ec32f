/** Describes whether a node was up, down or paused, and which fault step caused that. */

import type { EventKind, SimulationEvent } from '../../history/event';
import { parseAddress } from '../../node/address';
import type { Mark, Context } from './explained';
import { stepOf } from './steps';
import { timeOf } from './times';
import { inWords } from './words';

const UP: readonly EventKind[] = ['started', 'clientStarted'];
const DOWN: readonly EventKind[] = ['crashed', 'stopped', 'clientCrashed'];

/** Describes a node's lifecycle from tick `since` onward in one sentence. */
export function stateInWords(node: string, context: Context, since: number): string {
  const lives = livesOf(node, context);
  const recent = lives.filter(({ time }) => time >= since);
  const before = lives.filter(({ time }) => time < since).at(-1);
  const told = [...(before === undefined || isUp(before) ? [] : [before]), ...recent];
  if (told.length === 0 && lives.length === 0) return `${node} had not started.`;
  if (told.length === 0) return `${node} had been up continuously since ${timeOf(since, context)}.`;
  return `${told.map((event) => inWords(event, context)).join('; ')}.`;
}

/** Returns the diagram symbol for a node at a tick: `|` if up, `:` if paused, empty if down. */
export function columnAt(node: string, context: Context, time: number): string {
  const lives = livesOf(node, context);
  const before = lives.filter((event) => event.time <= time).at(-1)?.kind;
  if (before !== undefined && DOWN.includes(before)) return '';
  if (before === 'paused') return ':';
  if (before !== undefined) return '|';
  // Infer the state before the earliest retained lifecycle event from that event's kind.
  const next = lives[0]?.kind;
  return next === undefined || UP.includes(next) ? '' : next === 'resumed' ? ':' : '|';
}

/** Marks a node's last lifecycle event if a fault step caused it. The mark is always shown. */
export function lastOfLife(node: string, context: Context): Mark[] {
  const event = livesOf(node, context).at(-1);
  if (event === undefined || stepOf(event, context) === undefined) return [];
  return [{ time: event.time, node, text: LIFE_SIGNS[event.kind] ?? '', weight: 4 }];
}

/** Diagram labels for node lifecycle events. */
export const LIFE_SIGNS: Readonly<Record<string, string>> = {
  started: 'START',
  clientStarted: 'START',
  clientCrashed: 'CRASH',
  crashed: 'CRASH',
  stopped: 'LEFT',
  paused: 'PAUSE',
  resumed: 'RESUME',
};

export function livesOf(node: string, { trace }: Context): readonly SimulationEvent[] {
  return trace.livesOf(parseAddress(node)!);
}

function isUp({ kind }: SimulationEvent): boolean {
  return UP.includes(kind) || kind === 'resumed';
}
