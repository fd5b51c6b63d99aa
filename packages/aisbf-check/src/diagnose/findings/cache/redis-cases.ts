import { failedWith, isOfCheck } from '../../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../../judge/run-view.js';
import type { PatternName } from '../../../model/pattern-name.js';
import { failurePatternAt } from '../../facts/failure-patterns.js';

export const isRedisHealth = (judged: JudgedCase): boolean => isOfCheck(judged, 'redis-health');

export const isCacheMiss = (judged: JudgedCase): boolean => failedWith(judged, 'key-nowhere', 'not-served-from-cache');

export function hasRedisFailurePattern(view: RunView, ...patterns: readonly PatternName[]): boolean {
  const pattern = failurePatternAt(view, 'store', 'redis');
  return pattern !== undefined && patterns.includes(pattern);
}
