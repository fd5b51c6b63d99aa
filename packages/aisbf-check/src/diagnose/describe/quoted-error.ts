import { difference, maxBy, uniq } from 'es-toolkit';
import type { Author } from '../../contracts/author.js';
import type { ExchangeWithResponse } from '../../contracts/exchange.js';
import { quotedStatusIn } from '../../contracts/quoted-status.js';
import { casesWithIds, didNotPass, isFailedCase, mapByKnownKey } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import { classifyError, type QuotedErrorClass } from '../../model/error-classes.js';
import type { FactorName, Fix } from '../../model/finding.js';
import { isDeclaredChat } from '../facts/built-in-rejections.js';
import { errorKeyOf, reachableProvidersOf } from '../facts/chats.js';
import { droppedFieldsNamedIn } from '../facts/dropped-fields.js';
import { errorResponsesOf, mostFrequentResponse } from '../facts/error-responses.js';
import { configuredNames } from '../facts/node-listings.js';
import { failedCallsTo } from '../facts/provider-calls.js';
import { isWrongSettingRuledOut } from '../facts/responding-providers.js';
import { hasError } from '../facts/spec-cases.js';
import { errorFieldsOf, errorTextOf, majorityErrorClass, unsentFieldOf } from '../facts/stated-error.js';
import {
  droppedFieldAdvice,
  droppedFieldFact,
  ERROR_ADVICE,
  type Parties,
  plainChatAdvice,
  REQUEST_ERRORS,
} from '../phrases/error-advice.js';
import { quoteResponses } from '../phrases/quote-responses.js';
import { joinAllNames } from '../phrases/suspect-names.js';
import { suspectsOf } from '../resolve/claim-helpers.js';
import type { Claim } from '../rule.js';
import { isSpecClaim } from '../specs/spec-claims.js';
import { storeRepliesOf } from './store-replies.js';

/** The error that stands for the failures of a claim. */
interface QuotedError {
  readonly errorClass: QuotedErrorClass | 'unknown';
  readonly words: string;
  /** The line of evidence, for a claim that does not quote the words yet. */
  readonly fact: string;
  readonly parties: Parties;
  readonly isRelayed: boolean;
  readonly isRuledOut?: boolean;
  /** True if the provider gave a built-in chat the same error. */
  readonly hitsPlainChat?: boolean;
  /** The fields that the error names, and that nodes drop from the request. */
  readonly droppedFields?: readonly string[];
  /** True if most responses give no reason, so that they change no advice. */
  readonly isVague?: boolean;
}

const STORE_NAMES = { mysql: 'MySQL', redis: 'Redis' } as const;

/** The run skips the test cases of a provider whose first chats fail. The errors of those first chats then stand in. */
function errorsOf(view: RunView, claim: Claim): readonly ExchangeWithResponse[] {
  const { restsOn, explains } = claim;
  const errorsOfCases = errorResponsesOf(
    view,
    casesWithIds(view, restsOn ?? explains)
      .filter(isFailedCase)
      .filter(hasError),
  );
  if (isSpecClaim(claim)) return errorsOfCases;
  const [nodes, providers] = [suspectsOf(claim, 'node'), suspectsOf(claim, 'provider')];
  const directErrors = providers
    .flatMap((provider) => failedCallsTo(view, provider))
    .filter(({ request }) => nodes.length === 0 || nodes.includes(request.factors.node ?? ''));
  if (directErrors.length === 0) return errorsOfCases;
  // A rotation quotes only its last error, which may be that of another failing member.
  const mayBeOfOtherProvider = (error: ExchangeWithResponse): boolean =>
    difference(reachableProvidersOf(error), providers).some((other) => failedCallsTo(view, other).length > 0);
  const ownErrors = errorsOfCases.filter((error) => !mayBeOfOtherProvider(error));
  return ownErrors.length > 0 ? ownErrors : directErrors;
}

function commonName(names: readonly (string | undefined)[]): string | undefined {
  const [first, ...differentNames] = uniq(names.filter((name) => name !== undefined));
  return differentNames.length === 0 ? first : undefined;
}

/**
 * True if the nodes only relay a provider's error, which shows in an HTTP status quoted in the error text. In a proxy error, the quoted
 * status comes from the nodes' own outbound proxy instead.
 */
const areRelayed = (errorClass: QuotedError['errorClass'], errors: readonly ExchangeWithResponse[]): boolean =>
  errorClass !== 'proxy' && errors.every((error) => quotedStatusIn(errorTextOf(error)) > 0);

function partiesOf(
  view: RunView,
  errorClass: QuotedError['errorClass'],
  errors: readonly ExchangeWithResponse[],
  suspect = 'a node',
): Parties {
  const node = commonName(errors.map(({ request, http }) => request.factors.node ?? http.servedBy?.node)) ?? suspect;
  const provider =
    commonName(errors.map(({ request }) => request.factors.provider)) ??
    commonName(errors.flatMap(({ reading }) => reading.meaning.failedProviders));
  const target = 'the host in the error';
  const fields = errors.map(errorFieldsOf);
  const authors = errors.map(({ reading }) => reading.author);
  const mainAuthor = authors.includes('provider') ? 'provider' : commonName(authors);
  switch (mainAuthor) {
    case 'provider': {
      const name = provider === undefined ? 'a provider' : `provider ${provider}`;
      return {
        caller: node,
        target: `the endpoint of ${name}`,
        reporter: areRelayed(errorClass, errors) ? name : node,
        isProvider: true,
        unsentField: commonName(errors.map((error) => unsentFieldOf(error, configuredNames(view)))),
        param: commonName(fields.map(({ param }) => param)),
      };
    }
    case 'store':
      return { caller: node, target, reporter: commonName(fields.map(({ store }) => store && STORE_NAMES[store])) ?? node };
    case 'balancer':
      return { caller: 'the balancer', target: 'a node', reporter: 'the balancer', isGateway: true };
    case 'proxy':
      return { caller: `the proxy in front of ${node}`, target: node, reporter: `the proxy in front of ${node}`, isGateway: true };
    default:
      return { caller: node, target, reporter: node };
  }
}

const FACTOR_OF_AUTHOR: Readonly<Partial<Record<Author, FactorName>>> = {
  provider: 'provider',
  balancer: 'entry',
  store: 'store',
  node: 'node',
  proxy: 'node',
};

function hitsPlainChat(view: RunView, errors: readonly ExchangeWithResponse[]): boolean {
  const calls = uniq(errors.flatMap(reachableProvidersOf)).flatMap((provider) => failedCallsTo(view, provider));
  const keys = new Set(errors.map(errorKeyOf));
  return calls.some((call) => !isDeclaredChat(call) && keys.has(errorKeyOf(call)));
}

function errorOfResponses(view: RunView, claim: Claim): QuotedError | undefined {
  const { adviceFits = 'any', finding } = claim;
  // Where the cause is proven, the errors of other components are only its effects.
  const isRelevant = ({ reading }: ExchangeWithResponse): boolean =>
    (adviceFits !== 'any' && !finding.culprits.some(({ factor }) => factor === 'store')) ||
    finding.culprits.some(({ factor }) => factor === FACTOR_OF_AUTHOR[reading.author]);
  const responses = errorsOf(view, claim).filter(isRelevant);
  const majority = majorityErrorClass(responses);
  // Other bodies without a reason may hold an answer, or echo the request.
  const withoutReason = responses.filter(
    ({ http, reading }) => http.status >= 500 || (reading.isFromGateway && !http.incomplete) || http.body === '',
  );
  const { id = 'unknown', errors = withoutReason } = majority ?? {};
  if (errors.length === 0) return undefined;
  const response = mostFrequentResponse(errors);
  return {
    errorClass: id,
    isVague: majority === undefined,
    words: response?.challenge ?? response?.quotation ?? `HTTP ${response?.status}`,
    fact: `responses: ${quoteResponses(majority === undefined ? errors : responses)}`,
    parties: partiesOf(view, id, errors, suspectsOf(claim, 'node')[0]),
    isRelayed: areRelayed(id, errors),
    hitsPlainChat: REQUEST_ERRORS.includes(id) && hitsPlainChat(view, errors),
    droppedFields: droppedFieldsNamedIn(view, errors),
    isRuledOut: finding.culprits.every(({ factor }) => factor === 'provider') && isWrongSettingRuledOut(view, errors),
  };
}

function errorOfStore(view: RunView, { finding, restsOn, explains }: Claim): QuotedError | undefined {
  const mayBeSuspected = (store: string | undefined): boolean =>
    finding.culprits.every(({ factor, level }) => (factor === 'store' ? level === store : factor === 'setting' || factor === 'everything'));
  const replies = storeRepliesOf(view, casesWithIds(view, restsOn ?? explains).filter(didNotPass)).filter(({ store }) =>
    mayBeSuspected(store),
  );
  const [reply] = maxBy([...mapByKnownKey(replies, ({ text }) => text).values()], (group) => group.length) ?? [];
  if (reply?.store === undefined) return undefined;
  const name = STORE_NAMES[reply.store];
  return {
    errorClass: classifyError(reply) ?? 'unknown',
    words: reply.text,
    fact: `${name} said: ${reply.text}`,
    parties: { caller: 'this run', target: name, reporter: name },
    isRelayed: false,
  };
}

function adviceFor(
  { errorClass, parties, isRelayed, isRuledOut, hitsPlainChat, droppedFields = [] }: QuotedError,
  fix: Fix | null,
): Pick<Claim['finding'], 'firstCheck' | 'likely' | 'fix'> {
  // That the infrastructure needs the fix follows from where requests fail. Every other fix is a statement about why.
  const fixByPlace = fix === 'infrastructure' ? fix : null;
  if (isRuledOut)
    return {
      firstCheck: `Send the chat to each server behind ${parties.target}, and compare their models, keys and versions. Identical chats succeeded, so one server may differ.`,
      fix: fixByPlace,
    };
  if (droppedFields.length > 0) return { firstCheck: droppedFieldAdvice(joinAllNames(droppedFields)), fix: fixByPlace };
  if (hitsPlainChat) return { firstCheck: plainChatAdvice(parties), fix: fixByPlace };
  if (errorClass === 'unknown')
    return { firstCheck: `Look for the quoted error in the log of ${isRelayed ? parties.caller : parties.reporter}.`, fix: fixByPlace };
  const { firstCheck, likely, isInfrastructure, isAboutRequest } = ERROR_ADVICE[errorClass];
  const advice = { ...(likely && { likely: likely(parties) }), firstCheck: firstCheck(parties) };
  if (isInfrastructure && !isRelayed) return { ...advice, fix: 'infrastructure' };
  return { ...advice, fix: isAboutRequest ? fixByPlace : fix };
}

/** Returns the fact with the failing component's own words, and other advice if the claim's was not written for their class. */
export function quotedErrorOf(view: RunView, claim: Claim, facts: readonly string[]) {
  const error = errorOfStore(view, claim) ?? errorOfResponses(view, claim);
  if (error === undefined) return undefined;
  const { finding, adviceFits = 'any' } = claim;
  const dropped = joinAllNames(error.droppedFields ?? []);
  // No advice for a class of errors knows about a dropped field.
  const isFitting =
    error.isVague || adviceFits === 'any' || (dropped === '' && adviceFits.some((errorClass) => errorClass === error.errorClass));
  const advice = adviceFor(error, finding.fix);
  const [first, ...others] = suspectsOf(claim, 'node');
  const rest = others.length > 0 && error.parties.caller === first ? ` The same goes for ${joinAllNames(others)}.` : '';
  return {
    quote: facts.find((fact) => fact.includes(error.words)) ?? error.fact,
    explanation: dropped === '' ? undefined : droppedFieldFact(dropped),
    advice: isFitting ? undefined : { ...advice, firstCheck: advice.firstCheck + rest },
  };
}
