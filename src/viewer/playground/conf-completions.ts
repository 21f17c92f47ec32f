/** Editor completions for `.conf` files, the test case format of the course assignment. */

import { type Completion, completeFromList } from '@codemirror/autocomplete';
import type { ConfKey } from '../../scenario/formats/conf/read';
import { COURSE_TESTS } from '../../scenario/sections/workload';

const KEYS: Readonly<Record<ConfKey, string>> = {
  MAX_NNB: 'Number of nodes, 1 to 1000.',
  SINGLE_FAILURE: '1: one random node fails at tick 100. 0: half of the nodes fail.',
  DROP_MSG: '1: messages sent in ticks 51 to 300 are lost with probability MSG_DROP_PROB.',
  MSG_DROP_PROB: 'Probability that a message is lost, 0 to 1.',
  CRUD_TEST: 'Key-value store operation to test.',
};

export const confCompletions = completeFromList([
  ...Object.entries(KEYS).map(([key, info]): Completion => {
    return { label: key, apply: `${key}: `, info };
  }),
  ...COURSE_TESTS.map((label) => ({ label, info: 'A value of CRUD_TEST.' })),
]);
