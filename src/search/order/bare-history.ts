/** Starts the operations of a run in the explorer, and checks that they are linearizable. */

import { OperationRecorder } from '../../analysis/trackers/operation-recorder';
import { storeModel } from '../../analysis/linearizability/models/store';
import { Partition } from '../../analysis/linearizability/partition';
import type { Stepper } from '../../application/schedule/stepper';
import type { ViewFor } from '../../host/base/events';
import type { Operation } from '../../hash-table/messages/store-messages';
import type { AdaptedStore } from '../../plugins/running/attached-store';
import { resultFieldsOf, toStoreOperation } from '../../plugins/running/operation-events';
import type { AtomicResult, StoreNode } from '../../plugins/running/store-api';
import type { Invocation } from '../../scenario/sections/schedule';
import type { FailureIdentity } from '../../run/failure-identity';
import type { BareSetup } from './bare-setup';

/** A harder history is not worth the many schedules that would fit in its time. */
const SEARCH = { steps: 20_000, stalledSteps: 20_000, isGreedy: false };

export class BareHistory {
  private readonly recorder: OperationRecorder | undefined;
  /** The keys about which an operation has revealed something. */
  private readonly observed: string[] = [];

  constructor(
    private readonly setup: BareSetup,
    private readonly stepper: Stepper,
  ) {
    const wanted = setup.scenario.expect.find((each) => each.check === 'linearizable');
    const { isAtomic } = setup.plugin as AdaptedStore;
    this.recorder = wanted && new OperationRecorder(isAtomic || wanted.conditions === true);
  }

  /** @param node undefined if it is still recovering */
  invoke(node: StoreNode | undefined, { operation, key, value = '', expected }: Invocation): void {
    const { stepper, observed } = this;
    const request = stepper.operations.length;
    const asked = { client: 0, request, operation, key, value, options: { expected } } as Operation;
    const given = toStoreOperation(asked, this.setup.scenario.cluster.store!);
    let hasResponded = false;
    const respond = (result: AtomicResult, returned?: string) => {
      if (hasResponded) throw new Error('respond was called twice');
      hasResponded = true;
      const { outcome, reason, value } = resultFieldsOf(given, result, returned);
      stepper.onCompleted(request);
      if (outcome === 'unknown') return;
      this.record('completed', { client: 0, request, operation, outcome, reason, value });
      if (operation !== 'put' && !observed.includes(given.key)) observed.push(given.key);
    };
    this.record('invoked', asked);
    if (node === undefined) respond('unknown');
    else node.onOperation(given, respond);
  }

  failure(): FailureIdentity | undefined {
    for (const key of this.recorder ? this.observed : []) {
      const operations = this.recorder!.operations().filter((each) => each.key === key);
      const partition = new Partition(storeModel, operations, { steps: 0 });
      if (partition.search(partition.completed(), SEARCH).verdict === 'fail')
        return { check: 'linearizable', code: 'noOrder' };
    }
    return undefined;
  }

  private record(kind: 'invoked' | 'completed', data: object): void {
    const event = { kind, id: 0, time: this.stepper.now, node: 1, data };
    this.recorder?.on(event as ViewFor<OperationRecorder>);
  }
}
