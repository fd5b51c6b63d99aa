import { attributeRemainder } from '../../../packages/aisbf-check/src/diagnose/locate/cases/attribution.js';
import { fail, pass } from '../../../packages/aisbf-check/src/engine/results.js';
import { mapByKnownKey } from '../../../packages/aisbf-check/src/judge/result-queries.js';
import type { JudgedCase } from '../../../packages/aisbf-check/src/judge/run-view.js';
import { caseId } from '../../../packages/aisbf-check/src/model/case-id.js';
import type { Suspect } from '../../../packages/aisbf-check/src/model/finding.js';
import type { Cause, Factor, Outcome } from './hidden-cause.js';
import type { Finding } from './score.js';

const FACTORS: readonly Factor[] = ['node', 'identity', 'route', 'provider', 'entry', 'everything'];

/** Returns a chat as a test case of route-matrix. Its failure gives no hint of the cause. */
export function testCaseOf(
  { node, identity, route, providers, entry }: Omit<Outcome, 'at' | 'failed'>,
  failed: number,
  of: number,
): JudgedCase {
  const served = node === undefined ? {} : { node };
  const test = { check: 'route-matrix', identity, route, entry, ...(entry === 'direct' ? served : {}) };
  return {
    id: caseId({ ...test, ...served }),
    test,
    factors: { identity, route, entry, candidates: providers, ...served },
    result: failed > 0 ? fail('unexpected-status', 'the chat failed') : pass('the chat completed', []),
    attempts: { failed, of },
  };
}

/** Equal requests are attempts of one test case, as in a run. */
export function testCasesOf(outcomes: readonly Outcome[]): readonly JudgedCase[] {
  const equal = mapByKnownKey(outcomes, ({ node, identity, route, entry }) => `${node} ${identity} ${route} ${entry}`);
  return [...equal.values()].flatMap((all) =>
    all[0] === undefined ? [] : testCaseOf(all[0], all.filter(({ failed }) => failed).length, all.length),
  );
}

const causeOf = (suspects: readonly Suspect[]): Cause =>
  suspects.flatMap(({ factor, level }) => FACTORS.filter((one) => one === factor).map((one) => ({ factor: one, level })));

/** Returns the findings of `diagnose` for outcomes that match no rule. */
export const findingsFor = (outcomes: readonly Outcome[]): readonly Finding[] =>
  attributeRemainder(testCasesOf(outcomes)).map(({ kind, culprits, rivals, doubtful }) => ({
    kind,
    cause: causeOf(culprits),
    rivals: rivals.map(causeOf),
    doubtful: causeOf(doubtful),
  }));
