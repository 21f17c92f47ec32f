/** Records event logs, edits them, and has the real checks judge them. */

import { stringify } from 'yaml';
import { Expectations } from '../../src/analysis/checks/expectations';
import { createApplication } from '../../src/application/create-application';
import { EVENT_LEVELS } from '../../src/history/history';
import type { Verdict } from '../../src/history/verdict';
import type { EventView, PackedEvent } from '../../src/host/base/events';
import type { PluginOptions } from '../../src/index';
import { importedPlugins } from '../../src/inputs/imported-plugins';
import { readYaml } from '../../src/scenario/formats/yaml/read';
import type { Expectation } from '../../src/scenario/model/expectation';
import type { Document } from '../support/random-scenarios';
import type { Log } from './definition';
import { pinned, pinnedScenarioOf } from '../support/pinned-settings';

const KINDS = [...EVENT_LEVELS.messages, 'looked'] as const;

/** Runs a scenario file, given as its text or its content. */
export function logOf(file: Document | string, seed = '1', plugins: PluginOptions = {}): Log {
  const text = typeof file === 'string' ? file : textOf(file);
  // The pinned seeds of the built-in store must keep showing what they were chosen for.
  const bytes = new TextEncoder().encode(Object.keys(plugins).length === 0 ? pinned(text) : text);
  const scenario = readYaml('x.yaml', bytes, [], importedPlugins(plugins)).scenarioFor(seed);
  const events: EventView[] = [];
  const sink = {
    kinds: KINDS,
    on: (event: EventView) => events.push(event.copy()),
  };
  const application = createApplication(scenario, seed, [sink]);
  application.advance();
  const run = application.run();
  return { scenario, run, events, end: run.counts.ticks ?? scenario.durationTicks, text };
}

export function textOf(file: Document): string {
  return stringify(file, { collectionStyle: 'flow', lineWidth: 120, aliasDuplicateObjects: false });
}

/** Returns a copy of an event for an edited log. Spreading would lose its named fields. */
export function edited<E extends EventView>(event: E, changes: Partial<PackedEvent>): E {
  return Object.assign(event.copy() as E, changes);
}

/** Returns the verdicts of the real checks, as if the scenario listed them under `expect`. */
export function verdictsOf(log: Log, expect: readonly Expectation[]): Verdict[] {
  const checks = new Expectations({ ...log.scenario, expect, expectFailure: [] });
  const sinksByKind = new Map(
    KINDS.map((kind) => [kind, checks.sinks.filter(({ kinds }) => kinds.includes(kind))]),
  );
  for (const event of log.events) for (const sink of sinksByKind.get(event.kind)!) sink.on(event);
  return checks.finish(log.run, log.end).map(({ verdict }) => verdict);
}

export interface Result extends Pick<Verdict, 'verdict' | 'reason' | 'evidence'> {
  /** The kind of each problem that the check found. */
  readonly codes: readonly string[];
}

/** Runs a file with one check, without keeping a log. Returns undefined if a node throws. */
export function resultOf(file: Document, seed: string, until?: number): Result | undefined {
  const scenario = pinnedScenarioOf(JSON.stringify(file), seed);
  const checks = new Expectations(scenario);
  const application = createApplication(scenario, seed, checks.sinks);
  try {
    application.advance(Infinity, until);
  } catch {
    return undefined;
  }
  const [{ verdict }, problems] = checks.evaluate(application.run(), until)[0]!;
  return { ...verdict, codes: problems.map(({ code }) => code) };
}
