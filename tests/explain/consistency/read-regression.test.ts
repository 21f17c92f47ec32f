import { readFileSync } from 'node:fs';
import { explanationOf } from '../../support/explained-runs';

function explain(name: string, change = (yaml: string) => yaml): string {
  const yaml = readFileSync(`testcases/anomalies/${name}.fault.yaml`, 'utf8');
  return explanationOf(change(yaml), 'readsAreMonotone');
}

test('a write that is still in flight', () => {
  const text = explain('S02-new-then-old');
  expect(text).toMatch(
    /returned "v0"\. The read went back in time: n1's earlier read of "cart" \(request 3\) returned "v1" .* The newer version came from n1's update .* which had not completed when this read began\. .* The read waited only for n2 and n3\./,
  );
  expect(text).toMatch(/^Earlier read \(coordinator n1.* n1: received .* found "v1"/m);
  expect(text).toContain('n2 and n3 had not received the write: the request was still in flight');
});

test('a write that timed out', () => {
  const text = explain('S03-failed-write-surfaces');
  expect(text).toMatch(/which had ended with outcome unknown at .* and was not rolled back/);
  expect(text).toMatch(/n3 had not received the write: the request was blocked .*"link at 8s"/);
});

test('a read that also missed an acknowledged write', () => {
  const text = explain('S03-failed-write-surfaces', (yaml) => yaml.replace('w: 2,', 'w: 1,'));
  expect(text).toMatch(/went back in time: .* The read is stale: it missed n1's update/);
});
