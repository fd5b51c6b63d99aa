import { isEqual, median } from 'es-toolkit';
import type { ExchangeWithResponse } from '../../contracts/exchange.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { NO_UPSTREAM } from '../../patterns/failure-pattern.js';
import { mostFrequentResponse } from './error-responses.js';
import { exchangesWith } from './exchanges.js';
import { type FailureScope, failsOnlyStreams } from './failure-scope.js';

/** A wait that is shorter than this is not taken for a timeout. */
export const MIN_TIMEOUT_LIKE_WAIT_MS = 100;

/** This many responses are needed to show that the wait is constant. */
const MIN_WAITS = 3;

/** The wait counts as constant if its median is at most this many times the shortest wait. */
const MAX_WAIT_RATIO = 1.5;

/** True if the balancer says that it has no node for the request. No node has received that request. */
export const saysNoUpstream = ({ reading: { words } }: ExchangeWithResponse): boolean => NO_UPSTREAM.test(words);

/** Returns how long the balancer waits before it reports that it has no node. Returns undefined if the wait is short or varies. */
export function constantWaitMs(errors: readonly ExchangeWithResponse[]): number | undefined {
  const waitsMs = errors.filter(saysNoUpstream).map(({ tookMs }) => tookMs);
  if (waitsMs.length < MIN_WAITS) return undefined;
  const [shortest, usual] = [Math.min(...waitsMs), median(waitsMs)];
  return shortest >= MIN_TIMEOUT_LIKE_WAIT_MS && usual <= MAX_WAIT_RATIO * shortest ? Math.round(usual) : undefined;
}

export const classifyNoUpstream = (errors: readonly ExchangeWithResponse[]): 'no-upstream' | 'no-upstream-after-wait' =>
  constantWaitMs(errors) === undefined ? 'no-upstream' : 'no-upstream-after-wait';

/** The kind of error that the balancer returns. It decides what a finding tells the user to check first. */
export type BalancerError =
  | 'unknown-path' // HTTP 404.
  | 'own-login' // The balancer asks for credentials of its own.
  | 'no-upstream' // The balancer says that it has no node for the request.
  | 'no-upstream-after-wait' // The balancer says so after a constant delay.
  | 'own-page' // The balancer serves a page of its own in place of the API.
  | 'one-path' // Only the requests below one path fail.
  | 'streams' // Only streamed chats fail.
  | 'partly'; // Some requests fail, and nothing distinguishes them from the successful ones.

export function classifyBalancerErrors(
  errors: readonly ExchangeWithResponse[],
  scope: FailureScope | undefined,
): BalancerError | undefined {
  const response = mostFrequentResponse(errors);
  const quotation = response?.quotation;
  if (response?.status === 404) return 'unknown-path';
  if (response?.challenge !== undefined) return 'own-login';
  if (quotation !== undefined && NO_UPSTREAM.test(quotation)) return classifyNoUpstream(errors);
  const isNonJsonPage = response?.status === 200 && quotation !== undefined && !quotation.startsWith('{');
  if (isNonJsonPage) return 'own-page';
  if (scope?.by === 'path') return 'one-path';
  if (failsOnlyStreams(scope)) return 'streams';
  return scope?.by === 'chance' ? 'partly' : undefined;
}

/** Returns what these failed tests got from the balancer in place of a success. A node rightly rejects the run's own empty chats. */
export function balancerErrorsOf(view: RunView, failures: readonly JudgedCase[]): readonly ExchangeWithResponse[] {
  const keys = new Set(failures.flatMap(({ verdict }) => verdict.evidence));
  const isIntended = ({ request, http }: ExchangeWithResponse): boolean =>
    http.status < 300 || (isEqual(request.body, {}) && [400, 422].includes(http.status));
  return exchangesWith(view, 'balancer').filter((one) => keys.has(one.request.key) && (one.reading.isFromGateway || !isIntended(one)));
}

export interface Redirect {
  /** True if the API has moved to another address. False if all requests lead to one page, such as a login. */
  readonly isMoved: boolean;
  readonly address: string;
}

/** Returns the target of the redirects, if all these errors are redirects. */
export function redirectOf(view: RunView, errors: readonly ExchangeWithResponse[]): Redirect | undefined {
  // Only a path other than the root shows whether the redirect keeps the path.
  const example = errors.findLast(({ request }) => request.path !== '/') ?? errors[0];
  const location = example?.http.headers['location'];
  const balancerUrl = view.ctx.cluster.entry?.url;
  if (location === undefined || errors.some(({ http: { status } }) => status < 300 || status >= 400)) return undefined;
  if (!URL.canParse(location, balancerUrl)) return { isMoved: false, address: location };
  const { origin, pathname } = new URL(location, balancerUrl);
  const isMoved = pathname === example?.request.path.split('?')[0];
  return { isMoved, address: isMoved ? origin : origin + pathname };
}
