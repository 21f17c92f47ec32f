/** Tells whether a run of servers and clients tested anything, and if not, why. */

import { pluralize } from '../../../common/pluralize';
import type { Address } from '../../../host/base/address';
import { LOOPBACK } from '../../../runtime/machine/addresses';
import type {
  AppAnswered,
  AppListening,
  RecordedAppEvent,
} from '../../../scenario/model/app-events';
import { appMachines } from '../../../scenario/model/machines';
import { hasClient } from '../../../scenario/model/under-test';
import type { Scenario } from '../../../scenario/model/scenario';
import { isGenerated } from '../../../scenario/model/step-ids';
import { type AppMachine, isServer } from '../../../scenario/sections/apps';

export class SystemActivity {
  private readonly machines: readonly AppMachine[];
  /** The machines whose requests are the test: the clients, or all if there is none. */
  private readonly testers: readonly Address[];
  private readonly listeners = new Map<Address, AppListening[]>();
  /** The answers other than replies, to any machine. */
  private readonly rejections: (AppAnswered & { readonly isToTester: boolean })[] = [];
  private readonly assertions = new Set<string>();
  private hasSucceeded = false;
  private hasAllowedFaults = false;

  constructor(private readonly scenario: Scenario) {
    this.machines = appMachines(scenario);
    const testers = this.machines.filter(({ app }) => app.client === true || !hasClient(scenario));
    this.testers = testers.map(({ address }) => address);
  }

  on(node: Address, event: RecordedAppEvent): void {
    if (event.kind === 'appListening') this.listeners.getOrInsert(node, []).push({ ...event });
    else if (event.kind === 'appFaults') this.hasAllowedFaults = true;
    else if (event.kind === 'appAnswered') {
      const isToTester = this.testers.includes(node);
      if (event.answer === 'replied') this.hasSucceeded ||= isToTester;
      else this.rejections.push({ ...event, isToTester });
    } else if (event.kind === 'appExited' && event.wasCalledBack && this.testers.includes(node)) {
      // A request that got an HTTP error has had its answer.
      this.hasSucceeded ||= !this.rejections.some((each) => each.isToTester && each.status > 0);
    } else if (event.kind === 'appAsserted' && event.assertion !== 'sometimes')
      this.assertions.add(event.source);
  }

  describe(): string {
    return `no program failed, and ${pluralize(this.assertions.size, 'assertion')} held`;
  }

  /** Returns why the run tested nothing, or undefined if it did test something. */
  whyEmpty(): string | undefined {
    const { scenario, assertions } = this;
    if (!hasClient(scenario)) return assertions.size > 0 ? undefined : this.whyUnanswered();
    const unanswered = this.whyUnanswered();
    if (unanswered !== undefined) return unanswered;
    if (assertions.size === 0)
      return 'no assertion ran; check the replies with node:assert, expect or ringsim/check';
    // For generated steps, the search decides this, because `inject` may stand in for `withFaults`.
    const written = scenario.faults.filter(({ id }) => !isGenerated(id));
    if (!this.hasAllowedFaults && written.some(({ during }) => during !== undefined))
      return 'no client called withFaults, so the steps with `during: faults` never ran';
    return undefined;
  }

  /** Returns the flaw in the setup that made servers reject requests, if there is one. */
  whyRejected(): string | undefined {
    const refusals = this.rejections.filter(({ answer }) => answer === 'refused');
    for (const { host } of refusals) {
      const listeners = this.listenersOf(host);
      if (listeners?.length === 0) return `${host} never listened, so it refused every connection`;
      if (listeners?.every(isLocal) === true && this.scenario.network.localhost !== 'shared')
        return `${host} listens only on ${formatListeners(listeners)}, which other machines cannot reach; listen on 0.0.0.0`;
    }
    if (this.hasSucceeded) return undefined;
    const causes = this.rejections
      .filter(({ isToTester }) => isToTester)
      .map(({ host, port, answer, status }) => {
        if (answer === 'httpError') return `${host}:${port} answered with HTTP ${status}`;
        if (LOOPBACK.test(host) && this.scenario.network.localhost !== 'shared')
          return `${host}:${port} refused the connection; that is the program's own machine, so use a server's name or $REDIS_URL`;
        const listeners = this.listenersOf(host);
        const isOtherPort = listeners?.length && listeners.every((each) => each.port !== port);
        const actual = isOtherPort ? `; it listens on ${formatListeners(listeners)}` : '';
        return `${host}:${port} refused the connection${actual}`;
      });
    return causes[0] && `no request succeeded: ${causes[0]}`;
  }

  private whyUnanswered(): string | undefined {
    const silence = 'no request succeeded: none was sent, or none got a reply';
    return this.whyRejected() ?? (this.hasSucceeded ? undefined : silence);
  }

  /** Returns undefined unless a server has this name. */
  private listenersOf(host: string): readonly AppListening[] | undefined {
    const server = this.machines.find(({ app, name }) => isServer(app) && name === host);
    return server && (this.listeners.get(server.address) ?? []);
  }
}

function isLocal({ address }: AppListening): boolean {
  return LOOPBACK.test(address) && address !== '0.0.0.0' && address !== '::';
}

function formatListeners(listeners: readonly AppListening[]): string {
  const format = (each: AppListening) =>
    isLocal(each) ? `${each.address}:${each.port}` : `port ${each.port}`;
  return [...new Set(listeners.map(format))].join(', ');
}
