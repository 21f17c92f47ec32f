import { CASES } from '../../../src/application/conformance/cases';
import { fields } from '../../../src/plugins/running/field-types';
import { createPlugins } from '../../../src/scenario/builder/plugins';
import { caseResult } from '../support/conformance-runs';
import { patchedProtocol } from '../../support/custom-protocol';

/** Evaluates a protocol module's source and returns the built-in protocols plus that one. */
function withModule(text: string) {
  const module = { exports: (given: object): unknown => given };
  // eslint-disable-next-line @typescript-eslint/no-implied-eval, @typescript-eslint/no-unsafe-call -- evaluates a module's source
  new Function('module', text)(module);
  return createPlugins({ protocol: module.exports({ fields }) }).protocols;
}

/** Planted bugs: description, original code, replacement, and the case and check that must fail. */
const DEFECTS: readonly (readonly [string, string, string, string, string])[] = [
  [
    'a removed node never rejoins',
    "kind === 'over') {",
    "kind === 'over') { return;",
    'pause-long',
    'viewsAgree',
  ],
  [
    'a restart does not increase the incarnation',
    '(host.boot - 1) * 65536',
    '0',
    'restart-unnoticed',
    'presentLives',
  ],
  [
    'a removed member is re-added at the same incarnation',
    "host.send(from, { kind: 'over', incarnation })",
    "host.updateView(from, 'alive', incarnation)",
    'partition-long',
    'newerIncarnations',
  ],
  [
    'leave messages are ignored',
    'if (incarnation === known) host',
    'if (false) host',
    'leave',
    'unsuspected',
  ],
  [
    'failed members are never removed',
    "host.updateView(member, 'removed')",
    '',
    'crash',
    'failedRemoved',
  ],
  [
    "members are added from another node's list without contact",
    'this.contacts.add(contact);',
    '{ this.contacts.add(contact); if (contact !== host.self && !this.others.has(contact)) this.onMessage(contact, { incarnation: 0, contacts: [] }); }',
    'newcomers',
    'failedRemoved',
  ],
  [
    'the failure timeout is too short',
    'silence >= options.removeTicks',
    'silence >= options.periodTicks / 2',
    'pause-short',
    'noFalseRemovals',
  ],
  [
    'only the first introducer is contacted',
    '...options.introducers',
    'options.introducers[0]',
    'introducers',
    'viewsAgree',
  ],
  [
    'removed members are never contacted again',
    "host.updateView(member, 'removed');",
    "{ host.updateView(member, 'removed'); this.contacts.delete(member); }",
    'partition-long',
    'viewsAgree',
  ],
];

test.each(DEFECTS)('the conformance suite detects that %s', (_, part, instead, name, check) => {
  const found = CASES.find((each) => each.name === name)!;
  const module = patchedProtocol(part, instead);
  const { result, unmet } = caseResult(found, 'beats', '1', withModule(module));
  expect([result, unmet.map((verdict) => verdict.check)]).toEqual([
    'fail',
    expect.arrayContaining([check]),
  ]);
});
