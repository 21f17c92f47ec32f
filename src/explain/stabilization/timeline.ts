/** Turns what happened to a key into the steps of a story, with the lines of a plug-in's handlers. */

import { EVENT_LEVELS } from '../../history/history';
import { nodeName } from '../../host/base/address';
import { replay } from '../../run/replay';
import { wholeRun } from '../../run/sources/source';
import type { Task } from '../../run/task';
import type { Scenario } from '../../scenario/model/scenario';
import type { Source, StoryStep } from '../model/story';
import type { AnySection } from '../model/types';
import { CallRecorder } from '../story/call-recorder';
import { type Call, CallGraph } from '../trace/call-graph';
import type { Act } from './copy-trace';

/** A handler call, by the ID of the event that began it, or else a fault or a state. */
export interface Row extends Act {
  /** By default, the message or timer that the handler received. */
  readonly input?: string | undefined;
  readonly effects: readonly string[];
  readonly isFault?: boolean;
  /** The ID of an effect whose line stands for the call. */
  readonly exact?: number | undefined;
  readonly source?: Source | undefined;
}

/** Adds the input and, for a plug-in, the source line of each handler call. */
export function* locate(scenario: Scenario, rows: readonly Row[]): Task<Row[]> {
  const handlers = rows.filter(({ isFault }) => isFault !== true);
  const graph = new CallGraph(handlers.map(({ id }) => id));
  yield* replay(wholeRun([{ kinds: EVENT_LEVELS.messages, on: graph.on.bind(graph) }]));
  const calls = handlers.flatMap(({ id }) => graph.callOf.get(id) ?? []);
  const recorder = new CallRecorder(
    graph,
    calls,
    rows.flatMap(({ exact }) => exact ?? []),
  );
  if (scenario.cluster.customStore !== undefined)
    yield* replay({ sinks: [recorder], isEnough: () => recorder.isDone });
  return rows.map((row) => {
    if (row.isFault === true) return row;
    const call = graph.callOf.get(row.id);
    return {
      ...row,
      input: row.input ?? inputOf(call),
      source: recorder.records.get(call)?.source,
    };
  });
}

function inputOf(call: Call | undefined): string {
  if (call?.input === undefined) return call?.trigger.kind ?? 'handler';
  return `${call.input.type} from ${call.input.from}`;
}

export function timeline({ cluster }: Scenario, finding: string, rows: readonly Row[]): AnySection {
  if (cluster.customStore === undefined) {
    const lines = rows.map(({ id, time, node, input, effects }) => {
      const what = [input, ...effects].join(': ');
      return { id, time, text: node === 0 ? what : `${nodeName(node)} ${what}` };
    });
    return { title: 'What happened to the key', isPicture: true, lines };
  }
  const steps = rows.map(({ id, time, node, input = '', effects, source }): StoryStep => {
    const place = {
      event: id,
      lastEvent: id,
      time,
      node: node === 0 ? '' : nodeName(node),
      source,
    };
    const empty = { circumstances: [], changes: [], sent: [] };
    return { ...place, ...empty, input, effects, actions: effects, isEssential: true, distance: 0 };
  });
  return {
    role: 'steps',
    code: 'plug-in',
    story: { headline: finding.replace(/\.$/, ''), reads: [], steps },
  };
}
