import { median } from 'es-toolkit';
import type { Responded } from '../../contracts/exchange.js';
import type { RunView } from '../../judge/run-view.js';
import { oncePer } from '../../model/once.js';
import { NO_UPSTREAM } from '../../patterns/failure-pattern.js';
import { mostFrequentResponse } from './error-responses.js';
import { type FailureScope, failsOnlyStreams } from './failure-scope.js';
import { exchangesWith } from './gateway-responses.js';

/** A shorter wait is not taken for a timeout. */
export const MIN_LIMIT_MS = 100;

/** This many responses are needed to show that the wait is constant. */
const MIN_WAITS = 3;

/** True if the balancer says that it has no node for the request. No node has received that request. */
export const saysNoUpstream = ({ reading }: Responded): boolean => NO_UPSTREAM.test(reading.words);

/** Returns how long the balancer waits before it reports that it has no node, if that time is about constant. */
export function evenWaitMs(errors: readonly Responded[]): number | undefined {
  const waitsMs = errors.filter(saysNoUpstream).map(({ tookMs }) => tookMs);
  if (waitsMs.length < MIN_WAITS) return undefined;
  const [shortest, usual] = [Math.min(...waitsMs), median(waitsMs)];
  return shortest >= MIN_LIMIT_MS && usual <= 1.5 * shortest ? Math.round(usual) : undefined;
}

export const classifyNoUpstream = (errors: readonly Responded[]): 'no-upstream' | 'no-upstream-after-wait' =>
  evenWaitMs(errors) === undefined ? 'no-upstream' : 'no-upstream-after-wait';

/** The kind of error that the balancer returns. It decides what a finding tells the user to check first. */
export type BalancerError = 'unknown-path' | 'no-upstream' | 'no-upstream-after-wait' | 'own-page' | 'one-path' | 'streams' | 'partly';

/** @param scope which requests fail, if others succeed */
export function classifyBalancerErrors(errors: readonly Responded[], scope: FailureScope | undefined): BalancerError | undefined {
  const response = mostFrequentResponse(errors);
  const quotation = response?.quotation;
  if (response?.status === 404) return 'unknown-path';
  if (quotation !== undefined && NO_UPSTREAM.test(quotation)) return classifyNoUpstream(errors);
  if (response?.status === 200 && quotation !== undefined && !quotation.startsWith('{')) return 'own-page';
  if (scope?.by === 'path') return 'one-path';
  if (failsOnlyStreams(scope)) return 'streams';
  return scope?.by === 'chance' ? 'partly' : undefined;
}

/** Returns the fraction of the errors through the balancer that came from nodes. */
export function shareOfNodeErrors(view: RunView): number {
  const errors = exchangesWith(view, 'balancer').filter(({ http }) => http.status >= 400);
  return errors.filter(({ reading }) => !reading.isFromGateway).length / Math.max(1, errors.length);
}

export interface Redirect {
  /** True if the same path is served at another address, and false if all requests lead to one page. */
  readonly isMoved: boolean;
  readonly address: string;
}

/** Returns the target of the balancer's redirects, if it redirects every request. */
export const balancerRedirect = oncePer((view: RunView): Redirect | undefined => {
  const exchanges = exchangesWith(view, 'balancer');
  const { request, http } = exchanges.findLast((exchange) => exchange.request.path !== '/') ?? exchanges[0] ?? {};
  const [location, base] = [http?.headers['location'], view.ctx.cluster.entry?.url];
  if (location === undefined || !exchanges.every(({ http: { status } }) => status >= 300 && status < 400)) return undefined;
  const { origin, pathname } = URL.canParse(location, base) ? new URL(location, base) : { origin: location, pathname: '/' };
  const isMoved = pathname === '/' || pathname.includes(request?.path.split('?')[0] ?? '');
  return { isMoved, address: isMoved ? origin : origin + pathname };
});
