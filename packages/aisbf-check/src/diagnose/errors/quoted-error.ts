import { omit, partition } from 'es-toolkit';
import type { ExchangeWithResponse } from '../../contracts/exchange.js';
import { casesWithIds, isFailedCase, unique } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import type { FactorName } from '../../model/finding.js';
import { quoteResponses } from '../describe/quote-responses.js';
import { errorResponsesOf, mostFrequentResponse } from '../facts/error-responses.js';
import { failedCallsTo } from '../facts/provider-calls.js';
import { definitionOf } from '../findings/catalogue.js';
import type { Claim } from '../rule.js';
import { ERROR_ADVICE, type Parties } from './error-advice.js';
import { errorTextOf, majorityErrorClass, type QuotedErrorClass, quotedStatusIn } from './error-classes.js';

// Adds a quoted error message, and advice that fits it, to a claim (a proposed finding).

/**
 * Returns the error responses of the failed test cases that support a claim. There may be none, because the run skips the test cases of a
 * provider whose first chats fail. The errors of those first chats are then returned instead.
 */
function errorsOf(view: RunView, { restsOn, explains, finding }: Claim): readonly ExchangeWithResponse[] {
  // `restsOn` and `explains` both list ids of test cases: the evidence of the claim, and the failures that it explains.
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
  const [first, ...differentNames] = unique(names.filter((name) => name !== undefined));
  return differentNames.length === 0 ? first : undefined;
}

/**
 * True if the nodes only relay a provider's error, which shows in an HTTP status quoted in the error text. In a proxy error, the quoted
 * status comes from the nodes' own outbound proxy instead.
 */
const areRelayed = (errorClass: QuotedErrorClass, errors: readonly ExchangeWithResponse[]): boolean =>
  errorClass !== 'proxy' && errors.every((error) => quotedStatusIn(errorTextOf(error)) > 0);

/** Names who called whom, and who wrote the error message, for use in the advice. */
function partiesOf(errorClass: QuotedErrorClass, errors: readonly ExchangeWithResponse[]): Parties {
  const node = commonName(errors.map(({ request, http }) => request.factors.node ?? http.servedBy?.node)) ?? 'a node';
  const provider = commonName(errors.map(({ request }) => request.factors.provider));
  const target = 'the host in the error';
  const authors = errors.map(({ reading }) => reading.author);
  const mainAuthor = authors.includes('provider') ? 'provider' : commonName(authors);
  switch (mainAuthor) {
    case 'provider': {
      const name = provider === undefined ? 'a provider' : `provider ${provider}`;
      return { caller: node, target: `the endpoint of ${name}`, reporter: areRelayed(errorClass, errors) ? name : node };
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
  const [quotingFacts, otherFacts] = partition(facts, (line) => line.includes(quotation));
  return [...(quotingFacts.length > 0 ? quotingFacts : [`responses: ${quoteResponses(errors)}`]), ...otherFacts];
}

/**
 * Adds a quoted error response to a finding whose definition asks for that. The most common class of the errors, such as DNS or TLS, then
 * chooses the finding's likely causes and its first troubleshooting step (`firstCheck`).
 */
export function withQuotedError(view: RunView, claim: Claim): Claim {
  if (definitionOf(claim.finding.id).followsQuotedError !== true) return claim;
  const allErrors = errorsOf(view, claim);
  const prevailing = majorityErrorClass(allErrors);
  if (prevailing === undefined) return claim;
  const { id: errorClass, errors } = prevailing;
  const { firstCheck, likely, isInfrastructure } = ERROR_ADVICE[errorClass];
  const parties = partiesOf(errorClass, errors);
  return {
    ...claim,
    finding: {
      ...omit(claim.finding, ['likely']),
      ...(likely && { likely: likely(parties) }),
      ...(isInfrastructure && !areRelayed(errorClass, errors) && { fix: 'infrastructure' }),
      facts: withQuotationFirst(claim.finding.facts, allErrors),
      firstCheck: firstCheck(parties),
    },
  };
}
