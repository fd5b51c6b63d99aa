import type { Exchange } from '../../../contracts/exchange.js';
import { failurePatternOf } from '../../../patterns/failure-pattern.js';
import { sampleOf } from '../../../patterns/sample.js';
import { failsByRequestKind } from './traffic.js';

/** Fewer rejections may be chance or a restart. */
const MIN_REJECTIONS = 3;

export interface OverloadRejections {
  readonly lost: readonly Exchange[];
  /** The total number of requests. */
  readonly of: number;
  /** How many concurrent requests the node serves. It is 0 if the rejections do not depend on concurrency. */
  readonly limit: number;
}

/** True for a 503 that is not in AISBF's own format. AISBF's own 503 means that a provider is unavailable. */
export const isTooBusy = ({ reading }: Exchange): boolean => reading.status === 503 && reading.meaning.code === 'gateway-error';

export function overloadRejectionsOf(exchanges: readonly Exchange[]): OverloadRejections | undefined {
  const rejected = exchanges.filter(isTooBusy);
  const served = exchanges.filter((exchange) => exchange.http !== undefined && !isTooBusy(exchange));
  if (rejected.length < MIN_REJECTIONS || served.length === 0) return undefined;
  // If only certain kinds of request are rejected, load is not the cause.
  if (failsByRequestKind(exchanges, isTooBusy)) return undefined;
  const failurePattern = failurePatternOf(exchanges.map((exchange) => sampleOf(exchange, isTooBusy(exchange))));
  const limit = failurePattern?.pattern === 'by-load' ? failurePattern.limit : undefined;
  return { lost: rejected, of: exchanges.length, limit: limit ?? 0 };
}
