/** Asks the questions of the guide "Plan a restart or a resize", and compares the answers shown. */

import { tempDirectoryPerTest } from '../support/cli-program';
import { codeBlocksOf, missingExcerpts, readDocument } from '../support/documents';
import { sweep } from '../support/trials';

const BLOCKS = codeBlocksOf('docs/guides/plan.md');
const QUESTIONS = BLOCKS.flatMap(({ info, content }, i) =>
  info === 'yaml' && content.startsWith('  - ')
    ? { steps: content, answer: BLOCKS[i + 1]!.content }
    : [],
);

const a = tempDirectoryPerTest();

test('the guide has four questions, of at most three lines each', () => {
  expect(QUESTIONS).toHaveLength(4);
  for (const { steps } of QUESTIONS) expect(steps.match(/\n/g)!.length).toBeLessThanOrEqual(3);
});

test.each(sweep(QUESTIONS.slice(0, 1), QUESTIONS.slice(1)))('$steps', ({ steps, answer }) => {
  a.here.write('plan.yaml', readDocument('examples/plan.yaml') + steps);
  const { code, stdout } = a.here.run('run', 'plan.yaml');
  expect({ code, missing: missingExcerpts(answer, stdout) }).toEqual({ code: 0, missing: [] });
});

test('a throttle slows the last question down', () => {
  const [, setting] = /add `(.*)` to `cluster`/.exec(readDocument('docs/guides/plan.md'))!;
  const scenario = readDocument('examples/plan.yaml').replace('cluster:\n', `$&  ${setting!}\n`);
  a.here.write('plan.yaml', scenario + QUESTIONS.at(-1)!.steps);
  const answer = BLOCKS.filter(({ info }) => info === 'text').at(-2)!.content;
  expect(missingExcerpts(answer, a.here.run('run', 'plan.yaml').stdout)).toEqual([]);
});

test('three regions have the table and the latency that the guide shows', () => {
  const [table, , answer] = BLOCKS.slice(-4).map(({ content }) => content);
  const scenario = readDocument('examples/regions.yaml');
  expect(scenario).toContain(table);
  a.here.write('regions.yaml', scenario);
  expect(missingExcerpts(answer!, a.here.run('run', 'regions.yaml').stdout)).toEqual([]);
});
