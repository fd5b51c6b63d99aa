import { omit, partition } from 'es-toolkit';
import type { Responded } from '../../contracts/exchange.js';
import { casesNamed, failed, unique } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import type { FactorName } from '../../model/finding.js';
import { errorTextOf, prevailingClass, type QuotedErrorClass, quotedStatusIn } from '../facts/error-classes.js';
import { errorResponsesOf, mostFrequentResponse } from '../facts/error-responses.js';
import { failedCallsTo } from '../facts/provider-calls.js';
import { definitionOf } from '../findings/catalogue.js';
import type { Claim } from '../rule.js';
import { ERROR_ADVICE, type Parties } from './error-advice.js';
import { inTheirWords } from './in-their-words.js';

/** Returns the error responses behind a claim. If all test cases over a provider were skipped, it uses the direct chats that preceded them. */
function errorsOf(view: RunView, { restsOn, explains, finding }: Claim): readonly Responded[] {
  const ofCases = errorResponsesOf(view, casesNamed(view, restsOn ?? explains).filter(failed));
  if (ofCases.length > 0) return ofCases;
  const suspected = (kind: FactorName): readonly string[] =>
    finding.culprits.flatMap(({ factor, level }) => (factor === kind ? level : []));
  const nodes = suspected('node');
  return suspected('provider')
    .flatMap((provider) => failedCallsTo(view, provider))
    .filter(({ request }) => nodes.length === 0 || nodes.includes(request.factors.node ?? ''));
}

function onlyOf(names: readonly (string | undefined)[]): string | undefined {
  const [first, ...others] = unique(names.filter((name) => name !== undefined));
  return others.length === 0 ? first : undefined;
}

/** True if the nodes only relay what a provider responded. A proxy's status comes from the nodes' own side. */
const areRelayed = (id: QuotedErrorClass, errors: readonly Responded[]): boolean =>
  id !== 'proxy' && errors.every((error) => quotedStatusIn(errorTextOf(error)) > 0);

function partiesOf(id: QuotedErrorClass, errors: readonly Responded[]): Parties {
  const node = onlyOf(errors.map(({ request, http }) => request.factors.node ?? http.servedBy?.node)) ?? 'a node';
  const provider = onlyOf(errors.map(({ request }) => request.factors.provider));
  const target = 'the host in the error';
  const authors = errors.map(({ reading }) => reading.author);
  switch (authors.includes('provider') ? 'provider' : onlyOf(authors)) {
    case 'provider': {
      const name = provider === undefined ? 'a provider' : `provider ${provider}`;
      return { caller: node, target: `the endpoint of ${name}`, speaker: areRelayed(id, errors) ? name : node };
    }
    case 'store':
      return { caller: node, target, speaker: 'MySQL or Redis' };
    case 'balancer':
      return { caller: 'the balancer', target: 'a node', speaker: 'the balancer' };
    case 'proxy':
      return { caller: `the proxy in front of ${node}`, target: node, speaker: `the proxy in front of ${node}` };
    default:
      return { caller: node, target, speaker: node };
  }
}

/** Reports cut the evidence short, so the quotation comes first. */
function withQuotationFirst(facts: readonly string[], all: readonly Responded[]): readonly string[] {
  const quotation = mostFrequentResponse(all)?.quotation ?? '';
  const [quoting, others] = partition(facts, (line) => line.includes(quotation));
  return [...(quoting.length > 0 ? quoting : [`responses: ${inTheirWords(all)}`]), ...others];
}

/**
 * Quotes an error response in a finding that proves no cause by itself. The most common class of the errors, such as DNS or TLS, then
 * chooses the finding's first troubleshooting step (`firstCheck`).
 */
export function withQuotedError(view: RunView, claim: Claim): Claim {
  if (definitionOf(claim.finding.id).followsQuotedError !== true) return claim;
  const all = errorsOf(view, claim);
  const prevailing = prevailingClass(all);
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
      facts: withQuotationFirst(claim.finding.facts, all),
      firstCheck: firstCheck(parties),
    },
  };
}
