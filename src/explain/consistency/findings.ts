/** Turns what is known about each of several nodes into a few sentences. */

import { type Address, nodeName } from '../../host/base/address';
import { formatOrigin } from '../format/describe-event';
import { formatStepName } from '../../analysis/state/fault-steps';
import { groupsOf } from '../../common/group-by';
import { joinWithAnd } from '../../common/join-with-and';
import type { ExplainContext } from '../model/types';

export type Phrase = (context: ExplainContext) => string;

/** One fact about a node. Its phrases must also fit a list of nodes. */
export interface Finding {
  readonly node: string;
  /** What had been true before, such as `had applied it`. */
  readonly earlier?: string;
  readonly predicate: Phrase;
}

const SENTENCES_MAX = 3;

/** Whether a phrase rests on a step that reruns have shown the failure not to need. */
export function citesInnocent(phrase: Phrase, context: ExplainContext): boolean {
  const text = phrase({ ...context, omitsIds: false });
  return [...(context.innocent ?? [])].some((id) => text.includes(formatStepName({ id })));
}

/** Returns those of some sentences that cite no innocent step. */
export function withoutInnocent(
  describe: (context: ExplainContext) => string[],
  context: ExplainContext,
): string[] {
  return describe(context).filter(
    (_, i) => !citesInnocent((style) => describe(style)[i]!, context),
  );
}

/** Describes the findings that cite no innocent step, with one sentence for those that are alike. */
export function describeFindings(findings: readonly Finding[], context: ExplainContext): string[] {
  const relevant = findings.filter(({ predicate }) => !citesInnocent(predicate, context));
  const groups = groupsOf(relevant, ({ earlier, predicate }) => {
    const text = predicate({ ...context, omitsIds: false });
    return `${earlier === undefined} ${text.replace(/event \d+/g, '')}`;
  });
  return groups.slice(0, SENTENCES_MAX).map((group) => {
    const { earlier, predicate } = group[0]!;
    if (earlier === undefined) return `${namesOf(group)} ${predicate(context)}.`;
    const clauses = groupsOf(group, (each) => each.earlier).map(
      (alike) => `${namesOf(alike)} ${alike[0]!.earlier!}`,
    );
    return `${joinWithAnd(clauses)}, but ${clauses.length > 1 ? 'they ' : ''}${predicate(context)}.`;
  });
}

/** Says since when each of some nodes that was down or paused at an event had been so. */
export function findOutages(
  nodes: readonly Address[],
  event: number,
  context: ExplainContext,
): Finding[] {
  return nodes.flatMap((node) => {
    const start = context.trace.lifecycles.outageAt(node, event)?.start;
    if (start === undefined) return [];
    const state = start.kind === 'paused' ? 'paused' : 'down';
    const predicate: Phrase = (style) => `had been ${state} since ${formatOrigin(start, style)}`;
    return { node: nodeName(node), predicate };
  });
}

function namesOf(findings: readonly Finding[]): string {
  return joinWithAnd([...new Set(findings.map(({ node }) => node))]);
}
