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
  ['a removed node never rejoins', "case 'over':", "case 'never':", 'pause-long', 'viewsAgree'],
  [
    'a restart does not increase the incarnation',
    '(host.boot - 1) * 65536',
    '0',
    'restart-unnoticed',
    'presentLives',
  ],
  [
    'a removed member is re-added at the same incarnation',
    "return this.send('over', [from], { incarnation })",
    "this.tell('joined', from, incarnation)",
    'partition-long',
    'newerIncarnations',
  ],
  [
    'leave messages are ignored',
    'other?.incarnation === incarnation &&',
    'false &&',
    'leave',
    'unsuspected',
  ],
  [
    'failed members are never removed',
    "this.takeOut('removed'",
    "void ('removed'",
    'crash',
    'failedRemoved',
  ],
  [
    "members are added from another node's list without contact",
    'this.contacts.add(contact);',
    '{ this.contacts.add(contact); if (contact !== this.host.self && !this.others.has(contact)) this.hear(contact, 0); }',
    'newcomers',
    'failedRemoved',
  ],
  [
    'the failure timeout is too short',
    'silence < this.options.failTicks',
    'silence < this.options.periodTicks / 2',
    'pause-short',
    'noFalseRemovals',
  ],
  [
    'only the first introducer is contacted',
    'new Set(options.introducers)',
    'new Set([options.introducers[0]])',
    'introducers',
    'viewsAgree',
  ],
  [
    'removed members are never contacted again',
    "other.state = 'removed';",
    "other.state = 'removed'; this.contacts.delete(address);",
    'partition-long',
    'viewsAgree',
  ],
];

test.each(DEFECTS)('the conformance suite detects that %s', (_, part, instead, name, check) => {
  const found = CASES.find((each) => each.name === name)!;
  const module = patchedProtocol(part, instead);
  const rash = part.startsWith('silence')
    ? patchedProtocol('silence >= this.options.removeTicks', 'true', module)
    : module;
  const { result, unmet } = caseResult(found, 'beats', '1', withModule(rash));
  expect([result, unmet.map((verdict) => verdict.check)]).toEqual([
    'fail',
    expect.arrayContaining([check]),
  ]);
});
