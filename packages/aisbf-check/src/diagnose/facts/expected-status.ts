import { z } from 'zod';
import type { Exchange } from '../../contracts/exchange.js';
import { groupedBy, isPassedCase } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import { destinationName } from '../../model/key.js';
import { memoizePerObject } from '../../model/once.js';
import type { HttpRequest } from '../../model/probe-request.js';
import { sentExchanges } from './exchanges.js';

export interface ExpectedStatus {
  /** The HTTP status that the request got, or `no response`. */
  readonly result: string;
  /** How often the same request got that result at this address. */
  readonly failures: number;
  readonly attempts: number;
  /** A node on which the same request got a healthy response, with that response's status. */
  readonly control: { readonly node: string; readonly status: number } | undefined;
}

const chatBody = z.object({ model: z.unknown().optional(), stream: z.unknown().optional() }).catch({});

/** Returns a key that is equal for the same request to any address. It ignores the prompt, because each chat has a different one. */
const requestSignature = ({ method, path, bearer, chat, body, bodyBytes, headers }: HttpRequest): string =>
  JSON.stringify([method, path.split('?')[0], bearer, chat === undefined ? body : chatBody.parse(body), bodyBytes, headers]);

const exchangesBySignatureAndAddress = memoizePerObject((view: RunView) => {
  const signatureGroups = [...groupedBy(sentExchanges(view), ({ request }) => requestSignature(request))];
  return new Map(
    signatureGroups.map(([signature, equalExchanges]) => [
      signature,
      groupedBy(equalExchanges, ({ request }) => destinationName(request.to)),
    ]),
  );
});

/** The deciding request comes first in the evidence of a result. */
const passedKeys = memoizePerObject(({ cells }: RunView) => new Set(cells.filter(isPassedCase).map(({ verdict }) => verdict.evidence[0])));

export const statusTextOf = ({ http }: Exchange): string => String(http?.status ?? 'no response');

/** True for a success, and for a rejection that a test expected. */
export const isHealthyResponse = (view: RunView, { request, http }: Exchange): boolean =>
  http !== undefined && (http.status < 300 || (http.status < 500 && passedKeys(view).has(request.key)));

export function expectedStatusOf(view: RunView, exchange: Exchange): ExpectedStatus {
  const byAddress = exchangesBySignatureAndAddress(view).get(requestSignature(exchange.request));
  const atSameAddress = byAddress?.get(destinationName(exchange.request.to)) ?? [exchange];
  const result = statusTextOf(exchange);
  const isHealthyInstead = (other: Exchange): boolean => statusTextOf(other) !== result && isHealthyResponse(view, other);
  const controlNode = view.ctx.cluster.nodes.find(({ id }) => byAddress?.get(id)?.every(isHealthyInstead))?.id;
  const controlStatus = controlNode === undefined ? undefined : byAddress?.get(controlNode)?.[0]?.http?.status;
  return {
    result,
    failures: atSameAddress.filter((other) => statusTextOf(other) === result).length,
    attempts: atSameAddress.length,
    control: controlNode === undefined || controlStatus === undefined ? undefined : { node: controlNode, status: controlStatus },
  };
}

const shellSafe = (name: string): string => name.replace(/[^\w.-]/g, '_');

/**
 * Returns a shell comment such as `; # 403 here, 200 on aisbf-1`. The semicolon is needed, because an interactive zsh does not treat `#`
 * as a comment by default. Without the semicolon, curl would take the words of the comment for hosts, and send them the token.
 */
export function expectedStatusComment({ result, failures, attempts, control }: ExpectedStatus): string {
  const share = failures === attempts ? '' : ` in ${failures} of ${attempts}`;
  const comparison = control === undefined ? '' : `, ${control.status} on ${shellSafe(control.node)}`;
  return `; # ${result} here${share}${comparison}`;
}

export function commentOnFirstFailure(view: RunView, isRepeated: (request: HttpRequest) => boolean): string {
  const failure = sentExchanges(view).find((exchange) => isRepeated(exchange.request) && !isHealthyResponse(view, exchange));
  return failure === undefined ? '' : expectedStatusComment(expectedStatusOf(view, failure));
}
