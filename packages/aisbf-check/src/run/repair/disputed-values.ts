import { z } from 'zod';
import { failedWith, isPassedCase } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { Finding } from '../../model/finding.js';
import { digest } from '../../model/key.js';
import { type TestsOnNodes, testNameOf } from '../tested-again.js';

// A node passes a comparison if most nodes agree with it. So it also begins to pass when its fault spreads to other nodes.

/** A node's value in a comparison in which the nodes disagree. */
export interface DisputedValue {
  readonly spec: string;
  readonly node: string;
  readonly digest: string;
}

const DIGEST_LENGTH = 12;

const sideSchema = z.object({ nodes: z.array(z.string()), value: z.json() });
const tieSchema = z.object({ groups: z.array(sideSchema) });

function digestOfValue({ test, result: { data } }: JudgedCase): string | undefined {
  if (!('nodes' in data)) return undefined;
  const sides = tieSchema.safeParse(data).data?.groups ?? [sideSchema.safeParse(data).data];
  const own = sides.find((side) => side?.nodes.includes(test.node ?? ''));
  return own && digest(own.value, DIGEST_LENGTH);
}

/** In a tie, the nodes with the right value fail too. So a value counts as wrong only if the finding could tell whose it is. */
function isOdd(judged: JudgedCase, finding: Finding | undefined): boolean {
  if (!failedWith(judged, 'differs-no-majority')) return failedWith(judged, 'differs');
  return finding?.attribution === 'attributed' && finding.culprits.some(({ level }) => level === judged.test.node);
}

function valuesOf(view: RunView, testCases: readonly JudgedCase[]): readonly DisputedValue[] {
  return testCases.flatMap((judged) => {
    const valueDigest = digestOfValue(judged);
    return valueDigest === undefined ? [] : { spec: testNameOf(view, judged.test), node: judged.test.node ?? '', digest: valueDigest };
  });
}

/** Returns the values for which nodes failed a comparison. */
export const oddValuesOf = (finding: Finding, view: RunView, testCases: readonly JudgedCase[]): readonly DisputedValue[] =>
  valuesOf(
    view,
    testCases.filter((judged) => isOdd(judged, finding)),
  );

/** Returns the values with which nodes passed a comparison, although other nodes differ. */
export const majorityValuesOf = (view: RunView): readonly DisputedValue[] => valuesOf(view, view.cases.filter(isPassedCase));

/** True if a test case passes with the value for which it failed, and other nodes still differ. */
export function passesUnchanged(before: JudgedCase, after: JudgedCase, finding: Finding | undefined): boolean {
  const value = isOdd(before, finding) && isPassedCase(after) ? digestOfValue(after) : undefined;
  return value !== undefined && value === digestOfValue(before);
}

export function withoutUnchangedValues(
  passed: TestsOnNodes,
  odd: readonly DisputedValue[] = [],
  majority: readonly DisputedValue[] = [],
): TestsOnNodes {
  const unchanged = majority.filter((later) => odd.some(({ spec, digest }) => spec === later.spec && digest === later.digest));
  const isUnchanged = (spec: string, node: string): boolean => unchanged.some((value) => value.spec === spec && value.node === node);
  return passed.map((test) => ({ ...test, nodes: test.nodes.filter((node) => !isUnchanged(test.spec, node)) }));
}
