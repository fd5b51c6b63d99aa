import type { Responses } from '../../checks/core/judging.js';
import { isLostConnection } from '../../model/lost-connection.js';
import type { Observation } from '../../model/observation.js';
import { failedWith, hasCode, map, type ResultCode } from '../result-queries.js';
import type { JudgedCase } from '../run-view.js';

/** What a check says where something came too late, or too close together, by our own clock. */
const BY_OUR_CLOCK: readonly ResultCode[] = ['too-slow', 'buffered', 'slow', 'pauses', 'delayed'];

/** The observations that a test case was judged on. */
export const observationsOf = ({ verdict }: JudgedCase, seen: Responses): readonly Observation[] =>
  verdict.evidence.flatMap((key) => seen.get(key) ?? []);

/** It got its responses, and failed for when they came. */
export const cameLate = (testCase: JudgedCase): boolean => failedWith(testCase, ...BY_OUR_CLOCK);

/**
 * Whether a test case failed for nothing but time: a late response, a dropped connection, a store that took too long. A status, a refused
 * connection or wrong content does not depend on how fast we are.
 */
export function restsOnTime(testCase: JudgedCase): boolean {
  const { status, data } = testCase.verdict;
  if (hasCode(testCase, 'store-unreachable')) return data['class'] === 'store-timeout';
  if (status !== 'fail') return false;
  if (cameLate(testCase)) return true;
  if (hasCode(testCase, 'no-answer')) return isLostConnection(String(data['class']));
  return hasCode(testCase, 'balancer-failed') && Object.keys(map(testCase, 'statuses')).every(isLostConnection);
}
