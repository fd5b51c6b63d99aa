import { createHash } from 'node:crypto';
import { expect, test } from 'vitest';
import { fail, pass } from '../../../checks/core/results.js';
import type { JudgedCase } from '../../../judge/run-view.js';
import { caseId } from '../../../model/case-id.js';
import { attributeRemainder } from './attribution.js';

/** True of three ids in ten, without any order. */
const failsByChance = (id: string): boolean => createHash('sha256').update(id).digest().readUInt8() < 0.3 * 256;

/** So many nodes with test cases of every route and identity, of which a third fail here and there; and how often a test case's fields were looked at. */
function scattered(nodes: number) {
  const looked = { times: 0 };
  const cells = Array.from({ length: nodes }, (_, node) => node).flatMap((node) =>
    ['ann', 'ben', 'eve'].flatMap((identity) =>
      ['quick', 'long', 'cheap'].map((route): JudgedCase => {
        const testCase = { check: 'route-matrix', node: `n${node}`, identity, route, entry: 'direct' as const };
        const id = caseId(testCase);
        const verdict = failsByChance(id) ? fail('unexpected-content', 'the chat failed') : pass('the chat completed', []);
        return {
          id,
          factors: { ...testCase },
          verdict,
          get cell() {
            looked.times += 1;
            return testCase;
          },
        };
      }),
    ),
  );
  return { cells, looked };
}

test('twice the cells that fail here and there take no more than twice the work to attribute', () => {
  const work = (nodes: number): number => {
    const { cells, looked } = scattered(nodes);
    expect(attributeRemainder(cells).map(({ kind }) => kind)).toEqual(['unattributed']);
    return looked.times;
  };
  const [once, twice] = [work(40), work(80)];
  expect(twice).toBeLessThan(once * 2.2);
});
