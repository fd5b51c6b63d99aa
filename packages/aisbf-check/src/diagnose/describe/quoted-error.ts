import { omit, partition } from 'es-toolkit';
import type { ExchangeWithResponse } from '../../contracts/exchange.js';
import { casesWithIds, isFailedCase, unique } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import type { FactorName } from '../../model/finding.js';
import { errorTextOf, majorityErrorClass, type QuotedErrorClass, quotedStatusIn } from '../facts/error-classes.js';
import { errorResponsesOf, mostFrequentResponse } from '../facts/error-responses.js';
import { failedCallsTo } from '../facts/provider-calls.js';
import { definitionOf } from '../findings/catalogue.js';
import type { Claim } from '../rule.js';
import { ERROR_ADVICE, type Parties } from './error-advice.js';
import { quoteResponses } from './quote-responses.js';

// Adds a quoted error message, and advice that fits it, to a claim (a proposed finding).

/**
 * Returns the error responses of the failed test cases that support a claim. A provider that fails its first direct chats has all its test
 * cases skipped, so the errors of those chats are the fallback.
 */
function errorsOf(view: RunView, { restsOn, explains, finding }: Claim): readonly ExchangeWithResponse[] {
  const errorsOfCases = errorResponsesOf(view, casesWithIds(view, restsOn ?? explains).filter(isFailedCase));
  if (errorsOfCases.length > 0) return errorsOfCases;
  const suspected = (kind: FactorName): readonly string[] =>
    finding.culprits.filter((suspect) => suspect.factor === kind).map(({ level: name }) => name);
  const nodes = suspected('node');
  return suspected('provider')
    .flatMap((provider) => failedCallsTo(view, provider))
    .filter(({ request }) => nodes.length === 0 || nodes.includes(request.factors.node ?? ''));
}

/** Returns the name if all defined names are the same, and undefined otherwise. */
function commonName(names: readonly (string | undefined)[]): string | undefined {
  const [first, ...others] = unique(names.filter((name) => name !== undefined));
  return others.length === 0 ? first : undefined;
}

/** True if the nodes only relay a status that a provider returned. A proxy error never counts: the nodes' own outbound proxy returns it. */
const areRelayed = (id: QuotedErrorClass, errors: readonly ExchangeWithResponse[]): boolean =>
  id !== 'proxy' && errors.every((error) => quotedStatusIn(errorTextOf(error)) > 0);

/** Names who called whom, and who wrote the error message, for use in the advice. */
function partiesOf(id: QuotedErrorClass, errors: readonly ExchangeWithResponse[]): Parties {
  const node = commonName(errors.map(({ request, http }) => request.factors.node ?? http.servedBy?.node)) ?? 'a node';
  const provider = commonName(errors.map(({ request }) => request.factors.provider));
  const target = 'the host in the error';
  const authors = errors.map(({ reading }) => reading.author);
  const mainAuthor = authors.includes('provider') ? 'provider' : commonName(authors);
  switch (mainAuthor) {
    case 'provider': {
      const name = provider === undefined ? 'a provider' : `provider ${provider}`;
      return { caller: node, target: `the endpoint of ${name}`, reporter: areRelayed(id, errors) ? name : node };
    }
    case 'store':
      return { caller: node, target, reporter: 'MySQL or Redis' };
    case 'balancer':
      return { caller: 'the balancer', target: 'a node', reporter: 'the balancer' };
    case 'proxy':
      return { caller: `the proxy in front of ${node}`, target: node, reporter: `the proxy in front of ${node}` };
    default:
      return { caller: node, target, reporter: node };
  }
}

/** Moves the facts that quote the error to the front, or adds such a fact. Reports show only the first few facts. */
function withQuotationFirst(facts: readonly string[], errors: readonly ExchangeWithResponse[]): readonly string[] {
  const quotation = mostFrequentResponse(errors)?.quotation ?? '';
  const [quoting, others] = partition(facts, (line) => line.includes(quotation));
  return [...(quoting.length > 0 ? quoting : [`responses: ${quoteResponses(errors)}`]), ...others];
}

/**
 * Quotes an error response in a finding that proves no cause by itself. The most common class of the errors, such as DNS or TLS, then
 * chooses the finding's first troubleshooting step (`firstCheck`).
 */
export function withQuotedError(view: RunView, claim: Claim): Claim {
  if (definitionOf(claim.finding.id).followsQuotedError !== true) return claim;
  const allErrors = errorsOf(view, claim);
  const prevailing = majorityErrorClass(allErrors);
  if (prevailing === undefined) return claim;
  const { id, errors } = prevailing;
  const { firstCheck, likely, isInfrastructure } = ERROR_ADVICE[id];
  const parties = partiesOf(id, errors);
  return {
    ...claim,
    finding: {
      ...omit(claim.finding, ['likely']),
      ...(likely && { likely: likely(parties) }),
      ...(isInfrastructure && !areRelayed(id, errors) && { fix: 'infrastructure' }),
      facts: withQuotationFirst(claim.finding.facts, allErrors),
      firstCheck: firstCheck(parties),
    },
  };
}
