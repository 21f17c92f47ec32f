/** Tells which version each server with an `upgrade` ran. */

import type { Address } from '../../host/base/address';
import type { EventSink, ViewFor } from '../../host/base/events';
import { appMachines } from '../../scenario/model/machines';
import type { Scenario } from '../../scenario/model/scenario';
import { joinWithAnd } from '../../common/join-with-and';
import { timeOf } from '../format/times';

export class Versions implements EventSink {
  readonly kinds = ['appStarted'] as const;
  private readonly boots: { node: Address; time: number; run: string }[] = [];

  /** @param isOver whether the story has ended, so that later boots do not count */
  constructor(
    private readonly scenario: Scenario,
    private readonly isOver: () => boolean,
  ) {}

  on({ node, time, data }: ViewFor<Versions>): void {
    if (!this.isOver()) this.boots.push({ node, time, run: data.run });
  }

  /** Returns one line, or none if no server has a next version. */
  describe(): string[] {
    const hosts = new Map<string, string[]>();
    for (const { address, name, app } of appMachines(this.scenario)) {
      if (app.upgrade === undefined) continue;
      const [old, next] = withoutSharedDirectory(app.run, app.upgrade);
      const boot = this.boots.find(({ node, run }) => node === address && run !== app.run);
      const history = boot ? `${old}, then ${next} from ${timeOf(boot.time, this.scenario)}` : old;
      hosts.set(history, [...(hosts.get(history) ?? []), name]);
    }
    const parts = [...hosts].map(([history, names]) => `${joinWithAnd(names)} ran ${history}`);
    return parts.length === 0 ? [] : [`Versions: ${parts.join('; ')}.`];
  }
}

function withoutSharedDirectory(a: string, b: string): [string, string] {
  const first = a.split('/');
  const second = b.split('/');
  const shared = first.findIndex((name, i) => name !== second[i]);
  return [first.slice(shared).join('/'), second.slice(shared).join('/')];
}
