/** The RING command, which shows and changes ring ownership. */

import type { OwnerChange, RingControl, RingOutcome } from '../ring-control';
import {
  type Call,
  type Command,
  CommandError,
  unknownSubcommand,
  wordOf,
  wrongNumber,
} from './command';
import { error, plainText, simple } from './reply';
import { linesOf } from './server-commands';

function ring(call: Call): void {
  const { words, protocol, server, answer } = call;
  const control = server.ring();
  if (control === undefined) throw new CommandError('ERR RING is not available on this server');
  const name = wordOf(words[1]);
  if (name === 'status') {
    if (words.length > 2) throw new CommandError(wrongNumber('ring|status'));
    answer(plainText(linesOf(control.status()), protocol));
    return;
  }
  if (name === 'force-remove' || name === 'reset-votes') {
    force(name, control, call);
    return;
  }
  control.change(changeIn(name, words.slice(2)), (outcome) => {
    answer(replyTo(outcome));
  });
}

/** The mode comes before the IDs, because "confirm" is a valid node ID. */
function force(name: string, control: RingControl, { words, protocol, answer }: Call): void {
  const mode = wordOf(words[2]);
  const ids = words.slice(3).map((word) => word.toString('utf8'));
  const takesIds = name === 'force-remove';
  if ((mode !== 'plan' && mode !== 'confirm') || takesIds !== ids.length > 0) {
    const usage = `RING ${name.toUpperCase()} PLAN|CONFIRM${takesIds ? ' id [id ...]' : ''}`;
    throw new CommandError(`ERR syntax error, use ${usage}; PLAN shows what may be lost`);
  }
  if (mode === 'confirm') {
    control.force(ids, (outcome) => {
      answer(replyTo(outcome));
    });
    return;
  }
  const plan = control.planForce(ids);
  if (plan.outcome === 'refused') answer(replyTo(plan));
  else answer(plainText(plan.warnings.join('\r\n'), protocol));
}

function changeIn(name: string, words: readonly Buffer[]): OwnerChange {
  if (name !== 'add' && name !== 'remove' && name !== 'replace') {
    throw new CommandError(unknownSubcommand('ring', name));
  }
  const [first = '', second = ''] = words.map((word) => word.toString('utf8'));
  if (words.length !== (name === 'replace' ? 2 : 1)) {
    throw new CommandError(wrongNumber(`ring|${name}`));
  }
  return name === 'replace'
    ? { kind: name, replaced: first, member: second }
    : { kind: name, member: first };
}

function replyTo(outcome: RingOutcome): string {
  switch (outcome.outcome) {
    case 'begun':
      return simple('Ring change started. Use RING STATUS to check its progress.');
    case 'refused':
      return error(`REFUSED ${outcome.reason}`);
    case 'unknown':
      return error(`UNKNOWN ${outcome.reason}`);
  }
}

export const ringCommand: Command = {
  name: 'ring',
  arity: -2,
  summary:
    'Shows the ring with STATUS; changes it with ADD, REMOVE, REPLACE, FORCE-REMOVE or RESET-VOTES.',
  group: 'server',
  run: ring,
};
