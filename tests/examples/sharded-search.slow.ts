/** Runs the commands of `examples/sharded-search`, with a stand-in for each scheduler. */

import { chmodSync, cpSync, mkdirSync, readdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { parse, parseAllDocuments } from 'yaml';
import { APPLICATION, type Result, ROOT, TempDirectory } from '../support/cli-program';

const EXAMPLES = join(ROOT, 'examples', 'sharded-search');
/** With one seed each, the shards start no worker threads. */
const SEEDS = '3';
/** Fails with some seeds only. */
const SCENARIO = `duration: 8s
cluster: { nodes: 3, replication: { n: 3, r: 1, w: 1 } }
network: { loss: 10% }
workload: { clients: 1, ratePerClient: 4/s, keys: 1, mix: { read: 50%, put: 50% } }
expect: [acknowledgedWritesSurvive]`;
const read = (name: string) => readFileSync(join(EXAMPLES, name), 'utf8');

const projects: TempDirectory[] = [];

function checkOut(): TempDirectory {
  const project = new TempDirectory();
  projects.push(project);
  mkdirSync(project.at('node_modules/.bin'), { recursive: true });
  symlinkSync(APPLICATION, project.at('node_modules/.bin/ringsim'));
  project.write('scenario.yaml', SCENARIO);
  return project;
}

function shell(project: TempDirectory, script: string, env: object): Result {
  const variables = Object.entries({ ...env, SEEDS }).map(([name, value]) => `${name}='${value}'`);
  return project.shell(`set -e; export ${variables.join(' ')}\n${script}`);
}

/** The result of the merge, and the directory that keeps its minimal scenario. */
type Merge = [Result, string];

interface WorkflowJob {
  strategy: { matrix: { shard: number[] } };
  env?: object;
  steps: { run?: string; uses?: string; with: { path: string }; 'continue-on-error'?: boolean }[];
}

function gitHubActions(): Merge {
  const { env, jobs } = parse(read('github-actions.yml')) as {
    env: object;
    jobs: Record<'shard' | 'merge', WorkflowJob>;
  };
  const artifactOf = (job: WorkflowJob, action: string) =>
    job.steps.find(({ uses }) => uses?.includes(`${action}-artifact`))!.with.path;
  const searchOf = (job: WorkflowJob) => job.steps.find(({ run }) => run?.includes('ringsim'))!;
  const merger = checkOut();
  const shards = jobs.shard.strategy.matrix.shard;
  for (const shard of shards) {
    const text = JSON.stringify(jobs.shard)
      .replaceAll('${{ matrix.shard }}', String(shard))
      .replaceAll('${{ strategy.job-total }}', String(shards.length));
    const job = JSON.parse(text) as WorkflowJob;
    const runner = checkOut();
    const step = searchOf(job);
    const { code } = shell(runner, step.run!, { ...env, ...job.env });
    if (code !== 0 && step['continue-on-error'] !== true) continue;
    const download = merger.at(artifactOf(jobs.merge, 'download'));
    cpSync(runner.at(artifactOf(job, 'upload')), download, { recursive: true });
  }
  const result = shell(merger, searchOf(jobs.merge).run!, env);
  return [result, merger.at(artifactOf(jobs.merge, 'upload'))];
}

interface Container {
  command: ['sh', '-c', string];
  env?: { name: string; value: string }[];
  volumeMounts: [{ mountPath: string }];
}

interface KubernetesJob {
  spec: { completions?: number; template: { spec: { containers: [Container] } } };
}

function kubernetes(): Merge {
  const volume = checkOut().at('volume');
  const [, ...jobs] = parseAllDocuments(read('kubernetes.yaml'));
  const pods = jobs.flatMap((job) => {
    const { completions = 1, template } = (job.toJS() as KubernetesJob).spec;
    const [{ command, env = [], volumeMounts }] = template.spec.containers;
    const script = command[2].replaceAll(volumeMounts[0].mountPath, volume);
    const variables = Object.fromEntries(env.map(({ name, value }) => [name, value]));
    return Array.from({ length: completions }, (_, index) =>
      shell(checkOut(), script, { ...variables, JOB_COMPLETION_INDEX: index }),
    );
  });
  return [pods.at(-1)!, join(volume, 'shrunk')];
}

const SBATCH = `#!/bin/sh
script=$(cat) tasks=1 wait=false
for flag; do
  case $flag in
    --array=*) tasks=$(seq $(echo "\${flag#*=}" | tr - ' ')) ;;
    --cpus-per-task=*) export SLURM_CPUS_PER_TASK="\${flag#*=}" ;;
    --output=*) output="\${flag#*=}" ;;
    --dependency=*) [ "\${flag#*=}" = afterany:42 ] || exit 9 ;;
    --wait) wait=true ;;
  esac
done
echo '42;cluster'
for task in $tasks; do SLURM_ARRAY_TASK_ID=$task sh -c "$script" > "$output" 2>&1; code=$?; done
if $wait; then exit $code; fi`;

function slurm(): Merge {
  const project = checkOut();
  project.write('sbatch', SBATCH);
  chmodSync(project.at('sbatch'), 0o755);
  const result = shell(project, `PATH="$PWD:$PATH" sh '${EXAMPLES}/slurm.sh'`, {});
  return [result, project.at('shrunk')];
}

let whole: object;

beforeAll(() => {
  const project = checkOut();
  const search = `node_modules/.bin/ringsim search scenario.yaml --faults --seeds ${SEEDS}`;
  const { code, stdout } = project.shell(search);
  expect(stdout).toMatch(/^[12] of 3 runs failed/m);
  whole = { code, stdout, files: readdirSync(project.at('shrunk')) };
});

afterAll(() => {
  for (const project of projects) project.remove();
});

test.each([
  ['GitHub Actions', gitHubActions],
  ['Kubernetes', kubernetes],
  ['Slurm', slurm],
])('three shards on %s give the result of one search', (_, schedule) => {
  const [{ code, stdout }, kept] = schedule();
  expect({ code, stdout, files: readdirSync(kept) }).toEqual(whole);
});
