import type { Responses } from '../../checks/core/judging.js';
import { isLostConnection } from '../../model/lost-connection.js';
import type { Observation } from '../../model/observation.js';
import { failedWith, hasCode, map, type ResultCode } from '../result-queries.js';
import type { JudgedCase } from '../run-view.js';

/** Checks report these codes when responses arrive too late or too close together, as measured on this machine. */
const TIMING_CODES: readonly ResultCode[] = ['too-slow', 'buffered', 'slow', 'pauses', 'delayed'];

/** Returns the observations that a test case was judged on. */
export const observationsOf = ({ verdict }: JudgedCase, seen: Responses): readonly Observation[] =>
  verdict.evidence.flatMap((key) => seen.get(key) ?? []);

/** True if the test case got its responses and failed only because of their timing. */
export const cameLate = (testCase: JudgedCase): boolean => failedWith(testCase, ...TIMING_CODES);

/**
 * True if a slow machine running the tool could have caused the failure: a late response, a dropped connection or a store timeout. An error
 * status, a refused connection and wrong content do not depend on its speed.
 */
export function isTimingFailure(testCase: JudgedCase): boolean {
  const { status, data } = testCase.verdict;
  if (hasCode(testCase, 'store-unreachable')) return data['class'] === 'store-timeout';
  if (status !== 'fail') return false;
  if (cameLate(testCase)) return true;
  if (hasCode(testCase, 'no-answer')) return isLostConnection(String(data['class']));
  return hasCode(testCase, 'balancer-failed') && Object.keys(map(testCase, 'statuses')).every(isLostConnection);
}
