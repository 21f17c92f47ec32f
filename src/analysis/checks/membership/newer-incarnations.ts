/** Checks that a node adds a member again only with a higher incarnation. */

import type { RawVerdict } from '../../../history/verdict';
import { nodeName } from '../../../host/base/address';
import type { EventSink, ViewFor } from '../../../host/base/events';
import { Violations } from '../violations';

export class NewerIncarnations implements EventSink {
  readonly kinds = ['started', 'joined', 'returned', 'removed', 'left'] as const;
  /** The latest incarnation number that each node knows for each member, keyed in that order. */
  private readonly known = new Map<number, Map<number, number>>();
  private readonly violations = new Violations();

  on({ kind, id, node, data }: ViewFor<NewerIncarnations>): void {
    if (kind === 'started') {
      this.known.set(node, new Map());
      return;
    }
    const { member, incarnation } = data;
    const known = this.known.get(node)!;
    const before = known.get(member);
    if (kind === 'removed' || kind === 'left') {
      // No earlier event gives the incarnation of a member of a prepopulated view.
      known.set(member, before ?? incarnation);
      return;
    }
    known.set(member, incarnation);
    if (member !== node) this.violations.examined++;
    if (before === undefined || incarnation > before) return;
    const description = `${nodeName(node)} added ${nodeName(member)} again at incarnation ${incarnation}, although it had already seen incarnation ${before}`;
    this.violations.add({ code: 'oldIncarnation', description }, id);
  }

  verdict(): RawVerdict {
    return this.violations.verdict(
      'newerIncarnations',
      'every node that returned had a newer incarnation',
      'views to check: no node ever added another',
    );
  }
}
