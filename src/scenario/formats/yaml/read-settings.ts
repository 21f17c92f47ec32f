/**
 * Reads the `cluster` section of a server's config file. Omitted settings come from the
 * `production` preset.
 */

import { type MembershipInput, PROTOCOLS } from '../../../membership/protocols';
import type { StoreOptions } from '../../../hash-table/store/store-options';
import type { ClusterOptions } from '../../builder/cluster';
import { InputError } from '../../../common/input-error';
import { word } from '../../schema/core/scalar-kinds';
import { map } from '../../schema/core/container-kinds';
import { membership } from '../../schema/keys/membership';
import { redis } from '../../schema/keys/redis';
import { replication } from '../../schema/keys/replication';
import { ring } from '../../schema/keys/ring';
import { storage } from '../../schema/keys/storage';
import { membershipOptions, requireMembership } from '../../builder/membership';
import { PRODUCTION } from '../../model/production-preset';
import { withDerivedDefaults, requireAtomicSettings } from '../../validate/atomic';
import { requireRing } from '../../validate/ring';
import { COURSE_STORE } from '../../sections/cluster-limits';
import { requireStore } from '../../validate/store';
import { ringSettings } from '../../sections/ring-options';
import type { Scenario } from '../../model/scenario';
import { requireStorage, storageOptions } from '../../builder/storage';
import { findRemainingProblems } from './error-recovery';
import { treeOf } from './plain-tree';
import { merged, withPresetNamed } from './preset';
import { toFileProblem } from './error-mapping';
import { problemsOf } from '../../schema/core/zod-problems';
import type { Problem, Tree } from '../../schema/core/tree';
import { LEAST, ValueResolver } from '../../schema/core/value-resolver';

export type ClusterSettings = Pick<
  Scenario['cluster'],
  'membership' | 'store' | 'storage' | 'ring' | 'redis'
>;

/** On a real node, a tick is one millisecond. */
const TICK_MICROS = 1000;
/**
 * Assumed cluster size for validating settings such as the replica count, since a config file does
 * not give the real size.
 */
const NODES_MAX = 1000;
/** The shortest possible round trip: one tick each way. */
const ROUND_TRIP_TICKS = 2;

const configFile = map(
  'The config file of a node.',
  {
    cluster: map(
      'The cluster settings.',
      {},
      {
        membership: membership(PROTOCOLS),
        preset: word('The settings that the other keys override.', ['production']),
        replication,
        storage,
        ring,
        redis,
      },
    ),
  },
  {},
);

type ConfigDocument = Parameters<typeof configFile.build>[0];

/**
 * The settings of a config file with times converted to ticks. `resolveSettings` fills in the
 * fields that are still unset.
 */
interface BuiltConfig {
  readonly cluster: Pick<ClusterOptions, 'storage' | 'ring' | 'redis'> & {
    readonly membership: MembershipInput;
    readonly store: Partial<StoreOptions> &
      Pick<StoreOptions, 'replicas' | 'readQuorum' | 'writeQuorum'>;
  };
}

/**
 * Reads the cluster settings from a parsed config file. Returns the validation errors instead if
 * the file is invalid.
 */
export function readClusterSettings(
  file: Tree,
): { readonly settings: ClusterSettings } | { readonly problems: readonly Problem[] } {
  const tree = merged(treeOf({ cluster: PRODUCTION }, []), file);
  const named = (problem: Problem) => withPresetNamed(problem, file, 'production');
  const parsed = configFile.schema.safeParse(tree);
  if (!parsed.success) {
    const problems = problemsOf(parsed.error.issues);
    const build = (document: ConfigDocument) => buildConfig(document).values.problems;
    const remaining = findRemainingProblems(tree, problems, configFile.schema, build);
    return { problems: [...problems, ...remaining.map(named)] };
  }
  const { config, values } = buildConfig(parsed.data);
  if (values.problems.length > 0) return { problems: values.problems.map(named) };
  try {
    const settings = resolveSettings(config);
    const text = 'must be a single value; ranges apply only to simulations';
    const ranges = values.drawn.map(({ path }) => ({ path, text }));
    return ranges.length > 0 ? { problems: ranges } : { settings };
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    return { problems: [named(toFileProblem(error))] };
  }
}

function buildConfig(document: ConfigDocument): { config: BuiltConfig; values: ValueResolver } {
  const values = new ValueResolver(TICK_MICROS, LEAST);
  const context = {
    values,
    nodes: NODES_MAX,
    clients: [],
    durationTicks: Infinity,
    hasStore: true,
    ringPreset: undefined,
  };
  return { config: configFile.build(document, context, []) as BuiltConfig, values };
}

/**
 * Fills in defaults for the settings that are still unset, and checks that the settings do not
 * conflict.
 * @throws InputError for the first conflict
 */
function resolveSettings({ cluster }: BuiltConfig): ClusterSettings {
  const ring = ringSettings(cluster.ring);
  const settings = {
    membership: membershipOptions(cluster.membership),
    store: withDerivedDefaults({ ...COURSE_STORE, ...cluster.store }, ring),
    storage: storageOptions(cluster.storage),
    ring,
    ...(cluster.redis === undefined ? {} : { redis: cluster.redis }),
  };
  requireMembership(settings.membership, NODES_MAX, ROUND_TRIP_TICKS);
  requireStore(settings.store);
  requireStorage(settings);
  requireRing({ ...settings, nodes: NODES_MAX, later: [] });
  requireAtomicSettings(settings);
  return settings;
}
