/** What a node did all the while: up, down, paused, and by which step of the plan. */

import type { EventKind, SimulationEvent } from '../../history/event';
import { parseAddress } from '../../node/address';
import type { Mark, Context } from './explained';
import { stepOf } from './steps';
import { timeOf } from './times';
import { inWords } from './words';

const UP: readonly EventKind[] = ['started', 'clientStarted'];
const DOWN: readonly EventKind[] = ['crashed', 'stopped', 'clientCrashed'];

/** A sentence about a node from a tick on. */
export function stateInWords(node: string, context: Context, since: number): string {
  const lives = livesOf(node, context);
  const recent = lives.filter(({ time }) => time >= since);
  const before = lives.filter(({ time }) => time < since).at(-1);
  const told = [...(before === undefined || isUp(before) ? [] : [before]), ...recent];
  if (told.length === 0 && lives.length === 0) return `${node} had not started.`;
  if (told.length === 0) return `${node} stayed up from ${timeOf(since, context)} onward.`;
  return `${told.map((event) => inWords(event, context)).join('; ')}.`;
}

/** Whether a node was up, was paused or was down in a tick: `|`, `:` or nothing. */
export function columnAt(node: string, context: Context, time: number): string {
  const lives = livesOf(node, context);
  const before = lives.filter((event) => event.time <= time).at(-1)?.kind;
  if (before !== undefined && DOWN.includes(before)) return '';
  if (before === 'paused') return ':';
  if (before !== undefined) return '|';
  // Before the first that is known, it was what that one ended.
  const next = lives[0]?.kind;
  return next === undefined || UP.includes(next) ? '' : next === 'resumed' ? ':' : '|';
}

/** The last thing that a step did to a node's life, for a diagram in which it is always shown. */
export function lastOfLife(node: string, context: Context): Mark[] {
  const event = livesOf(node, context).at(-1);
  if (event === undefined || stepOf(event, context) === undefined) return [];
  return [{ time: event.time, node, text: LIFE_SIGNS[event.kind] ?? '', weight: 4 }];
}

/** What stands in a diagram for the events of a node's life. */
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
