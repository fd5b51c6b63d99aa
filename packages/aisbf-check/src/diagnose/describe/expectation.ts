import { z } from 'zod';
import { type Exchange, httpExchanges } from '../../contracts/exchange.js';
import { groupedBy, isPassedCase } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import { destinationName } from '../../model/key.js';
import { memoizePerObject } from '../../model/once.js';
import type { HttpRequest } from '../../model/probe-request.js';

// A report suggests commands, such as `curl ...`, that repeat a failed request. This file builds the shell comment after such a command, which
// says what the run got: `; # 403 here, 200 on aisbf-1`. An `Exchange` is a request with its response (`http`), if there was one.
// An address is a node or the balancer. `memoizePerObject` memoizes a function for each run (`view`).

/** What users should expect when they repeat a failed request by hand. */
export interface Expectation {
  /** The HTTP status that the request got, or `no response`. */
  readonly result: string;
  /** How many of the equal requests to this address got that result. */
  readonly times: number;
  /** How many equal requests were sent to this address. */
  readonly of: number;
  /** A node on which the same request got a healthy response, with that response's status. */
  readonly control: { readonly node: string; readonly status: number } | undefined;
}

/** Keeps only the fields of a chat's body that make 2 chats the same request. Any other kind of body becomes `{}`. */
const chatBody = z.object({ model: z.unknown().optional(), stream: z.unknown().optional() }).catch({});

/** Returns a key that is equal for the same request to any address. It ignores the prompt, because each chat has a different one. */
const requestSignature = ({ method, path, bearer, chat, body, bodyBytes, headers }: HttpRequest): string =>
  JSON.stringify([method, path.split('?')[0], bearer, chat === undefined ? body : chatBody.parse(body), bodyBytes, headers]);

/** Every HTTP request that the run sent. */
export const sentExchanges = memoizePerObject((view: RunView) => httpExchanges(view.seen.all()));

/** Groups the run's exchanges by {@link requestSignature}, and each group by the address that the requests went to. */
const exchangesBySignatureAndAddress = memoizePerObject((view: RunView) => {
  const signatureGroups = [...groupedBy(sentExchanges(view), ({ request }) => requestSignature(request))];
  return new Map(
    signatureGroups.map(([signature, equalExchanges]) => [
      signature,
      groupedBy(equalExchanges, ({ request }) => destinationName(request.to)),
    ]),
  );
});

/** The keys of the requests that decided a passed test case (`cells` are the test cases). The deciding request comes first in a result's evidence. */
const passedKeys = memoizePerObject((view: RunView) => new Set(view.cells.filter(isPassedCase).map(({ verdict }) => verdict.evidence[0])));

export const statusTextOf = ({ http }: Exchange): string => String(http?.status ?? 'no response');

/** True for a success, and for a rejection that a test expected. */
export const isHealthy = (view: RunView, { request, http }: Exchange): boolean =>
  http !== undefined && (http.status < 300 || (http.status < 500 && passedKeys(view).has(request.key)));

/** Compares the result of a request with the results of the same request, at the same address and on other nodes. */
export function expectationOf(view: RunView, exchange: Exchange): Expectation {
  const byAddress = exchangesBySignatureAndAddress(view).get(requestSignature(exchange.request));
  const atSameAddress = byAddress?.get(destinationName(exchange.request.to)) ?? [exchange];
  const result = statusTextOf(exchange);
  const isHealthyInstead = (other: Exchange): boolean => statusTextOf(other) !== result && isHealthy(view, other);
  // The control is the first node on which every equal request got a different, healthy response.
  const controlNode = view.ctx.cluster.nodes.find(({ id }) => byAddress?.get(id)?.every(isHealthyInstead))?.id;
  const controlStatus = controlNode === undefined ? undefined : byAddress?.get(controlNode)?.[0]?.http?.status;
  return {
    result,
    times: atSameAddress.filter((other) => statusTextOf(other) === result).length,
    of: atSameAddress.length,
    control: controlNode === undefined || controlStatus === undefined ? undefined : { node: controlNode, status: controlStatus },
  };
}

/**
 * Returns a shell comment such as `; # 403 here, 200 on aisbf-1`. The semicolon ends the command before it. This matters in an interactive zsh,
 * which by default does not treat `#` as a comment (INTERACTIVE_COMMENTS): curl would take the words for hosts and send them the token.
 */
export function expectationComment({ result, times, of, control }: Expectation): string {
  const share = times === of ? '' : ` in ${times} of ${of}`;
  const comparison = control === undefined ? '' : `, ${control.status} on ${control.node.replace(/[^\w.-]/g, '_')}`;
  return `; # ${result} here${share}${comparison}`;
}

/** Returns the shell comment for the first unhealthy request among those that a command repeats (`isRepeated`), or '' if all were healthy. */
export function commentOnFirstFailure(view: RunView, isRepeated: (request: HttpRequest) => boolean): string {
  const failure = sentExchanges(view).find((one) => isRepeated(one.request) && !isHealthy(view, one));
  return failure === undefined ? '' : expectationComment(expectationOf(view, failure));
}
