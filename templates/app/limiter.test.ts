import { test } from 'ringsim/jest';
import { loadScenario } from 'ringsim';

// Crashes and pauses the program, and resets its connection, at its calls to Redis.
test.search(loadScenario(`${__dirname}/scenario.yaml`), { seeds: 5 });
