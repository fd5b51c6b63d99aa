import type { Responses } from '../../engine/judging.js';
import { isLostConnection } from '../../model/lost-connection.js';
import type { Observation } from '../../model/observation.js';
import { dataFieldIs, dataObject, failedWith, hasCode, type ResultCode } from '../result-queries.js';
import type { JudgedCase } from '../run-view.js';

/** Checks report these codes when responses arrive too late or too close together, as measured on this machine. */
const TIMING_CODES: readonly ResultCode[] = ['too-slow', 'buffered', 'slow', 'pauses', 'delayed'];

export const observationsOf = ({ result }: JudgedCase, observationsByKey: Responses): readonly Observation[] =>
  result.evidence.flatMap((key) => observationsByKey.get(key) ?? []);

/** True if the test case failed, but has no result because this machine was too busy. */
export const wasWithdrawn = (judged: JudgedCase): boolean => hasCode(judged, 'observer-failed') && dataFieldIs(judged, 'because', 'busy');

export const failedOnlyByTiming = (judged: JudgedCase): boolean => failedWith(judged, ...TIMING_CODES);

/**
 * True if the failure may only mean that the machine running this tool was slow. That applies to a late response, a dropped connection, and
 * a timeout of MySQL or Redis. It does not apply to an error status, a refused connection or wrong content.
 */
export function isTimingFailure(judged: JudgedCase): boolean {
  const { status, data } = judged.result;
  if (hasCode(judged, 'store-unreachable')) return data['class'] === 'store-timeout';
  if (status !== 'fail') return false;
  if (failedOnlyByTiming(judged)) return true;
  if (hasCode(judged, 'no-answer')) return isLostConnection(String(data['class']));
  // `statuses` counts the failed requests through the balancer, by HTTP status or by kind of network error.
  return hasCode(judged, 'balancer-failed') && Object.keys(dataObject(judged, 'statuses')).every(isLostConnection);
}
