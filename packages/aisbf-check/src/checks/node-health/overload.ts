import type { Exchange } from '../../contracts/exchange.js';
import { failurePatternOf } from '../../patterns/failure-pattern.js';
import { sampleOf } from '../../patterns/sample.js';
import { isDecidedByKind } from './traffic.js';

/** Fewer rejections may be chance or a restart. */
const MIN_REJECTIONS = 3;

export interface OverloadRejections {
  /** The rejected requests, out of `of` in total. */
  readonly lost: readonly Exchange[];
  readonly of: number;
  /** How many concurrent requests the node serves. It is 0 if the rejections do not depend on concurrency. */
  readonly limit: number;
}

/** True for a 503 that is not in AISBF's own format. AISBF's own 503 means that a provider is unavailable. */
export const isTooBusy = ({ reading }: Exchange): boolean => reading.status === 503 && reading.meaning.code === 'gateway-error';

/** Finds requests that a node rejected as too busy while it served others, and the concurrency limit behind that, if any. */
export function overloadRejectionsOf(exchanges: readonly Exchange[]): OverloadRejections | undefined {
  const lost = exchanges.filter(isTooBusy);
  const served = exchanges.filter((sent) => sent.http !== undefined && !isTooBusy(sent));
  if (lost.length < MIN_REJECTIONS || served.length === 0 || isDecidedByKind(exchanges, isTooBusy)) return undefined;
  const failurePattern = failurePatternOf(exchanges.map((sent) => sampleOf(sent, isTooBusy(sent))));
  return { lost, of: exchanges.length, limit: failurePattern?.pattern === 'by-load' ? (failurePattern.limit ?? 0) : 0 };
}
