/** The RING command, which shows and changes ring ownership. */

import type { OwnerChange, RingControl, RingOutcome } from './ring-control';
import {
  type CommandCall,
  type RespCommand,
  CommandError,
  unknownSubcommandError,
  parseKeyword,
  arityError,
} from './command';
import { error, verbatim, simple } from '../protocol/reply';
import { formatInfoFields } from './server-commands';
import { textOf } from '../protocol/byte-string';

function ring(call: CommandCall): void {
  const { args, protocol, server, respond } = call;
  const control = server.ring;
  if (control === undefined)
    throw new CommandError('ERR RING is not available on this server; connect to a node');
  const name = parseKeyword(args[1]);
  if (name === 'status') {
    if (args.length > 2) throw new CommandError(arityError('ring|status'));
    respond(verbatim(formatInfoFields(control.status()), protocol));
    return;
  }
  if (name === 'force-remove' || name === 'reset-votes') {
    force(name, control, call);
    return;
  }
  control.change(parseOwnerChange(name, args.slice(2)), (outcome) => {
    respond(encodeOutcome(outcome));
  });
}

/**
 * Runs a forced ring change or shows its plan. PLAN or CONFIRM must precede the node IDs, because
 * "confirm" is a valid node ID.
 */
function force(name: string, control: RingControl, { args, protocol, respond }: CommandCall): void {
  const mode = parseKeyword(args[2]);
  const ids = args.slice(3).map(textOf);
  const takesIds = name === 'force-remove';
  if ((mode !== 'plan' && mode !== 'confirm') || takesIds !== ids.length > 0) {
    const usage = `RING ${name.toUpperCase()} PLAN|CONFIRM${takesIds ? ' id [id ...]' : ''}`;
    throw new CommandError(
      `ERR syntax error, use ${usage}; run it with PLAN first to see how much data would be lost`,
    );
  }
  if (mode === 'confirm') {
    control.force(ids, (outcome) => {
      respond(encodeOutcome(outcome));
    });
    return;
  }
  const plan = control.planForce(ids);
  if (plan.outcome === 'refused') respond(encodeOutcome(plan));
  else respond(verbatim(plan.warnings.join('\r\n'), protocol));
}

function parseOwnerChange(name: string, words: readonly string[]): OwnerChange {
  if (name !== 'add' && name !== 'remove' && name !== 'replace') {
    throw new CommandError(unknownSubcommandError('ring', name));
  }
  const [first = '', second = ''] = words.map(textOf);
  if (words.length !== (name === 'replace' ? 2 : 1)) {
    throw new CommandError(arityError(`ring|${name}`));
  }
  return name === 'replace'
    ? { kind: name, replaced: first, member: second }
    : { kind: name, member: first };
}

function encodeOutcome(outcome: RingOutcome): string {
  switch (outcome.outcome) {
    case 'begun':
      return simple('Ring change started. Use RING STATUS to check its progress.');
    case 'refused':
      return error(`REFUSED ${outcome.reason}`);
    case 'unknown':
      return error(`UNKNOWN ${outcome.reason}`);
  }
}

export const ringCommand: RespCommand = {
  name: 'ring',
  arity: -2,
  summary:
    'Shows or changes the ring membership. Subcommands: STATUS, ADD, REMOVE, REPLACE, FORCE-REMOVE and RESET-VOTES.',
  group: 'server',
  run: ring,
};
