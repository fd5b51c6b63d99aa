import { isEqual, median } from 'es-toolkit';
import { denialOf } from '../../contracts/denials.js';
import type { ExchangeWithResponse } from '../../contracts/exchange.js';
import { responseView } from '../../contracts/http-response.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { withoutParameters } from '../../model/url-parameters.js';
import { distanceIn } from '../../patterns/distance.js';
import { NO_UPSTREAM } from '../../patterns/failure-pattern.js';
import { netLengthMs } from '../../patterns/time-spans.js';
import { mostFrequentResponse } from './error-responses.js';
import { exchangesWith, sentExchanges } from './exchanges.js';
import { type FailureScope, failsOnlyStreams } from './failure-scope.js';

/** Returns the wrong responses that these failed test cases got through the balancer. A test case may cite correct responses too. */
export function balancerErrorsOf(view: RunView, failures: readonly JudgedCase[]): readonly ExchangeWithResponse[] {
  const requestKeys = new Set(failures.flatMap(({ result }) => result.evidence));
  const exchanges = exchangesWith(view, 'balancer').filter(({ request }) => requestKeys.has(request.key));
  return exchanges.filter((exchange) => !isCorrectResponseOfNode(exchange));
}

function isCorrectResponseOfNode({ request, http, reading }: ExchangeWithResponse): boolean {
  // The balancer wrote this response itself, so it is wrong even with status 200.
  if (reading.isFromGateway) return false;
  // The run sends some chats with an empty body on purpose, and a node is right to reject them.
  const rejectsEmptyChat = isEqual(request.body, {}) && [400, 422].includes(http.status);
  return http.status < 300 || rejectsEmptyChat;
}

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

/**
 * Names the kind of error from the most frequent response, or else from `scope`, which tells what sets the failing requests apart.
 * Returns undefined if no kind fits.
 *
 * @example
 * `503 "no healthy upstream"`, returned at once, is `no-upstream`. `502 "Bad Gateway"` for streamed chats only is `streams`.
 */
export function classifyBalancerErrors(
  view: RunView,
  errors: readonly ExchangeWithResponse[],
  scope: FailureScope | undefined,
): BalancerError | undefined {
  const { status, challenge: loginHeader, quotation: text } = mostFrequentResponse(errors) ?? {};
  if (status === 404) return 'unknown-path';
  if (loginHeader !== undefined) return 'own-login';
  if (text !== undefined && NO_UPSTREAM.test(text)) return classifyNoUpstream(view, errors);
  const isTextButNotJson = text !== undefined && !text.startsWith('{');
  if (status === 200 && isTextButNotJson) return 'own-page';
  if (scope?.by === 'path') return 'one-path';
  if (failsOnlyStreams(scope)) return 'streams';
  return scope?.by === 'chance' ? 'partly' : undefined;
}

export const classifyNoUpstream = (view: RunView, errors: readonly ExchangeWithResponse[]): 'no-upstream' | 'no-upstream-after-wait' =>
  constantWaitMs(view, errors) === undefined ? 'no-upstream' : 'no-upstream-after-wait';

/** True if the balancer says that it has no node for the request, as in "no healthy upstream". */
export const saysNoUpstream = ({ reading: { words: text } }: ExchangeWithResponse): boolean => NO_UPSTREAM.test(text);

export const MIN_TIMEOUT_LIKE_WAIT_MS = 100;

const MIN_RESPONSES_TO_SHOW_CONSTANT_WAIT = 3;

/** The wait counts as constant if its median is at most this many times the shortest wait. */
const MAX_WAIT_RATIO = 1.5;

/**
 * Returns how long the balancer waits before it reports that it has no node. A constant wait points to a timeout in the balancer.
 * Returns undefined if the wait is short, varies, or was seen too rarely.
 *
 * @example
 * Waits of 1001, 1004 and 1030 ms give 1004. Waits of 2, 3 and 5 ms give undefined, and so do waits of 200, 900 and 3000 ms.
 */
export function constantWaitMs(view: RunView, errors: readonly ExchangeWithResponse[]): number | undefined {
  const waitsMs = distanceIn(view.ctx, sentExchanges(view)).markGenerously(errors.filter(saysNoUpstream)).map(netLengthMs);
  if (waitsMs.length < MIN_RESPONSES_TO_SHOW_CONSTANT_WAIT) return undefined;
  const shortestMs = Math.min(...waitsMs);
  const medianMs = median(waitsMs);
  const isLongEnough = shortestMs >= MIN_TIMEOUT_LIKE_WAIT_MS;
  const isConstant = medianMs <= MAX_WAIT_RATIO * shortestMs;
  return isLongEnough && isConstant ? Math.round(medianMs) : undefined;
}

export interface Redirect {
  /** True if the API has moved to another address. False if the redirect drops the path, as one to a login page does. */
  readonly isMoved: boolean;
  /** True if the API has not moved, and the address looks like that of a login. */
  readonly isLogin: boolean;
  readonly address: string;
}

/** Matches the usual hosts and paths of logins, and the parameters with which a login leads back. */
const LOGIN_ADDRESS =
  /log[-_]?[io]n|sign[-_]?[io]n|auth|saml|oidc|openid|okta|cloudflareaccess|\b(sso|idp|accounts?|sessions?)\b|[?&](rd|next|client_id|re(direct|turn)\w*)=/i;

const isRedirect = ({ http: { status } }: ExchangeWithResponse): boolean => status >= 300 && status < 400;

/**
 * Returns where the balancer sends its callers, if all these errors are redirects.
 *
 * @example
 * `/api/v1/models` leads to `https://new.example/api/v1/models`: the API has moved to `https://new.example`.
 * It leads to `https://sso.example/login?next=1`: the API has not moved, and the address is `https://sso.example/login`.
 */
export function redirectOf(view: RunView, errors: readonly ExchangeWithResponse[]): Redirect | undefined {
  if (!errors.every(isRedirect)) return undefined;
  // One redirect stands for all. A request for `/` is the last resort, because it cannot show whether the redirect keeps the path.
  const example = errors.findLast(({ request }) => request.path !== '/') ?? errors[0];
  const header = example?.http.headers['location'];
  if (example === undefined || header === undefined) return undefined;
  const location = withoutParameters(header);
  const balancerUrl = view.ctx.cluster.entry?.url;
  const isLogin = LOGIN_ADDRESS.test(header);
  if (!URL.canParse(location, balancerUrl)) return { isMoved: false, isLogin, address: location };
  const { origin, pathname } = new URL(location, balancerUrl);
  const [requestedPath] = example.request.path.split('?');
  if (pathname === requestedPath) return { isMoved: true, isLogin: false, address: origin };
  return { isMoved: false, isLogin, address: origin + pathname };
}

const ACCESS_STATUSES: readonly number[] = [401, 403, 407];

/** True if the errors are those of an access proxy: a denial that no node wrote, or a redirect that drops the path. */
export function mayComeFromAccessProxy(view: RunView, errors: readonly ExchangeWithResponse[]): boolean {
  const isForeignDenial = ({ http }: ExchangeWithResponse): boolean =>
    ACCESS_STATUSES.includes(http.status) && http.servedBy === undefined && denialOf(responseView(http)) === undefined;
  return errors.some(isForeignDenial) || redirectOf(view, errors)?.isMoved === false;
}
