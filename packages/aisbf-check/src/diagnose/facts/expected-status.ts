import { z } from 'zod';
import type { Exchange } from '../../contracts/exchange.js';
import { isPassedCase, mapByKnownKey } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import { destinationName } from '../../model/key.js';
import { memoizePerObject } from '../../model/once.js';
import type { HttpRequest } from '../../model/probe-request.js';
import { sentExchanges } from './exchanges.js';

/** A finding prints a curl command that repeats a failed request. This is what the user should expect that command to get. */
export interface ExpectedStatus {
  /** The HTTP status that the request got, or `no response`. */
  readonly result: string;
  /** How often the same request got that result at this address (a node or the balancer). */
  readonly failures: number;
  /** How often the same request was sent to this address. */
  readonly attempts: number;
  /** A node on which the same request always got another, healthy status, with the first such status. It is undefined if there is none. */
  readonly control: { readonly node: string; readonly status: number } | undefined;
}

/** The exchanges of one request, by the node id or `balancer` that they were sent to. */
type ExchangesByAddress = ReadonlyMap<string, readonly Exchange[]>;

/**
 * Compares a failed request with every time that the run sent the same request.
 *
 * @example
 * `GET /api/v1/models` got 403 in 5 of 6 attempts on aisbf-3, and always 200 on aisbf-1.
 * The result is `{ result: '403', failures: 5, attempts: 6, control: { node: 'aisbf-1', status: 200 } }`.
 */
export function expectedStatusOf(view: RunView, exchange: Exchange): ExpectedStatus {
  const byAddress: ExchangesByAddress = exchangesBySignature(view).get(requestSignature(exchange.request)) ?? new Map();
  const attempts = byAddress.get(destinationName(exchange.request.to)) ?? [exchange];
  const result = statusTextOf(exchange);
  return {
    result,
    failures: attempts.filter((attempt) => statusTextOf(attempt) === result).length,
    attempts: attempts.length,
    control: firstHealthyNode(view, byAddress, result),
  };
}

function firstHealthyNode(view: RunView, byAddress: ExchangesByAddress, failedResult: string): ExpectedStatus['control'] {
  const isHealthyInstead = (attempt: Exchange): boolean => statusTextOf(attempt) !== failedResult && isHealthyResponse(view, attempt);
  for (const { id: node } of view.ctx.cluster.nodes) {
    const attempts = byAddress.get(node) ?? [];
    const status = attempts[0]?.http?.status;
    if (status !== undefined && attempts.every(isHealthyInstead)) return { node, status };
  }
  return undefined;
}

export const statusTextOf = ({ http }: Exchange): string => String(http?.status ?? 'no response');

/** True for a success, and for a status below 500 that a passed test case expected, such as 401 for a request without a token. */
export function isHealthyResponse(view: RunView, { request, http }: Exchange): boolean {
  if (http === undefined || http.status >= 500) return false;
  return http.status < 300 || passedRequestKeys(view).has(request.key);
}

/** Returns the key of the request that decided each passed test case. A result cites that request first. */
const passedRequestKeys = memoizePerObject((view: RunView) => {
  const passedCases = view.cases.filter(isPassedCase);
  return new Set(passedCases.map(({ result }) => result.evidence[0]));
});

/** Parsing a chat's body with this schema keeps only `model` and `stream`. That drops the prompt, which differs in every chat. */
const chatWithoutPrompt = z.object({ model: z.unknown().optional(), stream: z.unknown().optional() }).catch({});

/** The markers that keep a spec's chat out of the caches consist of white space. */
const WHITE_SPACE_IN_JSON = /\s|\\n/g;

/** Returns a key that is equal for the same request to any address. `bearer` names its token, and `bodyBytes` is its padded size. */
function requestSignature({ method, path, bearer, chat, body, bodyBytes, headers, step }: HttpRequest): string {
  const [pathWithoutQuery] = path.split('?');
  const comparableBody = chat === undefined ? body : chatWithoutPrompt.parse(body);
  // A spec may fail because of what it sends, so another chat with its model is no control.
  const bodyOfSpec = step && JSON.stringify(body ?? null).replace(WHITE_SPACE_IN_JSON, '');
  return JSON.stringify([method, pathWithoutQuery, bearer, comparableBody, chat && bodyOfSpec, bodyBytes, headers]);
}

const groupByAddress = (exchanges: readonly Exchange[]): ExchangesByAddress =>
  mapByKnownKey(exchanges, ({ request }) => destinationName(request.to));

const exchangesBySignature = memoizePerObject((view: RunView): ReadonlyMap<string, ExchangesByAddress> => {
  const groups = mapByKnownKey(sentExchanges(view), ({ request }) => requestSignature(request));
  return new Map([...groups].map(([signature, exchanges]) => [signature, groupByAddress(exchanges)]));
});

/** Matches every character that a shell might interpret, which is all but letters, digits, `_`, `.` and `-`. */
const UNSAFE_IN_SHELL = /[^\w.-]/g;

/**
 * Returns the shell comment that follows the curl command. The semicolon is needed, because an interactive zsh does not treat `#`
 * as a comment by default. Without the semicolon, curl would take the words of the comment for hosts, and send them the token.
 *
 * @example
 * `; # 403 here in 5 of 6, 200 on aisbf-1`
 */
export function expectedStatusComment({ result, failures, attempts, control }: ExpectedStatus): string {
  const share = failures === attempts ? '' : ` in ${failures} of ${attempts}`;
  const comparison = control === undefined ? '' : `, ${control.status} on ${control.node.replace(UNSAFE_IN_SHELL, '_')}`;
  return `; # ${result} here${share}${comparison}`;
}

/** Returns that comment for the first failed request that the command repeats, or an empty text if none failed. */
export function commentOnFirstFailure(view: RunView, isRepeatedByCommand: (request: HttpRequest) => boolean): string {
  const failure = sentExchanges(view).find((exchange) => isRepeatedByCommand(exchange.request) && !isHealthyResponse(view, exchange));
  return failure === undefined ? '' : expectedStatusComment(expectedStatusOf(view, failure));
}
