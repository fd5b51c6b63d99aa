import { createHash } from 'node:crypto';
import { expect, test } from 'vitest';
import { fail, pass } from '../../../engine/results.js';
import type { JudgedCase } from '../../../judge/run-view.js';
import { caseId } from '../../../model/case-id.js';
import { attributeRemainder } from './attribution.js';

/** True for a pseudo-random 3 in 10 ids. */
const failsByChance = (id: string): boolean => createHash('sha256').update(id).digest().readUInt8() < 0.3 * 256;

/** Builds test cases for every node, route and identity, of which a third fail at random, and counts the reads of their fields. */
function scattered(nodes: number) {
  const looked = { times: 0 };
  const cases = Array.from({ length: nodes }, (_, node) => node).flatMap((node) =>
    ['ann', 'ben', 'eve'].flatMap((identity) =>
      ['quick', 'long', 'cheap'].map((route): JudgedCase => {
        const testCase = { check: 'route-matrix', node: `n${node}`, identity, route, entry: 'direct' as const };
        const id = caseId(testCase);
        const result = failsByChance(id) ? fail('unexpected-content', 'the chat failed') : pass('the chat completed', []);
        return {
          id,
          factors: { ...testCase },
          result,
          get test() {
            looked.times += 1;
            return testCase;
          },
        };
      }),
    ),
  );
  return { cases, looked };
}

test('attributing twice as many randomly failing test cases takes at most twice the work', () => {
  const work = (nodes: number): number => {
    const { cases, looked } = scattered(nodes);
    expect(attributeRemainder(cases).map(({ kind }) => kind)).toEqual(['unattributed']);
    return looked.times;
  };
  const [once, twice] = [work(40), work(80)];
  expect(twice).toBeLessThan(once * 2.2);
});
