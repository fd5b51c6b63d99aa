import { sortBy } from 'es-toolkit';
import { type Exchange, httpExchanges } from '../../contracts/exchange.js';
import { casesWithIds, failedWith, isFailedCase } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { Suspect } from '../../model/finding.js';
import { destinationName } from '../../model/key.js';
import type { HttpRequest } from '../../model/probe-request.js';
import { decisiveExchange, sentExchanges } from '../facts/exchanges.js';
import { type ExpectedStatus, expectedStatusComment, expectedStatusOf, isHealthyResponse, statusTextOf } from '../facts/expected-status.js';
import { involvesSuspects } from '../facts/factors.js';
import type { Claim } from '../rule.js';
import { isRepeatableByHand, safeCurlCommand } from './safe-commands.js';

type Candidate = ExpectedStatus & { readonly exchange: Exchange };

/** For an intermittent fault, the command is a loop. The loop is long enough to expect this many failures, so only 2% of loops show none. */
const EXPECTED_FAILURES = 4;
const MAX_REPEATS = 100;

const isRepeatable = ({ request, http }: Exchange): boolean =>
  isRepeatableByHand(request) && request.chat?.atOnce !== true && http?.status !== 429;

/** Returns the suspected nodes, or the balancer. The list is empty for any other suspect, such as a provider. */
function suspectAddresses(suspects: readonly Suspect[]): readonly string[] {
  if (suspects.some(({ factor, level }) => factor === 'entry' && level === 'balancer')) return ['balancer'];
  return suspects.filter(({ factor }) => factor === 'node').map(({ level }) => level);
}

const similarityKey = ({ to, method, chat, bearer }: HttpRequest): string =>
  `${destinationName(to)} ${method} ${chat?.kind} ${bearer.kind}`;

function failsAgain(view: RunView, { exchange: { request }, result, failures, attempts }: Candidate, { comparedWith }: Claim): boolean {
  const testsBodySize = request.bodyBytes !== undefined;
  // A request that fails only sometimes needs a loop. A loop of chats would cost money, and may make the nodes suspend a provider.
  if (failures < attempts) return failures > 1 && request.effect === 'read' && !testsBodySize;
  // A claim about an intermittent fault has `comparedWith: 'same-checks'`. The balancer may choose another node each time.
  const mayBeIntermittent = comparedWith === 'same-checks' || request.to.kind !== 'node';
  if (attempts > 2 || testsBodySize || !mayBeIntermittent) return true;
  // 1 or 2 failures may be chance, so all similar requests must have failed in the same way.
  const similar = sentExchanges(view).filter((other) => similarityKey(other.request) === similarityKey(request));
  return similar.length > 1 && similar.every((other) => statusTextOf(other) === result);
}

/** Returns the repeatable requests to the suspects whose status alone shows the failure. */
function candidatesOf(view: RunView, { explains, finding: { culprits } }: Claim): readonly Candidate[] {
  const addresses = suspectAddresses(culprits);
  const failures = casesWithIds(view, explains).filter((judged) => isFailedCase(judged) && involvesSuspects(judged, culprits));
  // If a node accepted a request that it must reject, that success is the failure to show.
  const intrusions = failures.filter((judged) => failedWith(judged, 'let-in'));
  const cases = intrusions.length > 0 ? intrusions : failures;
  const decisiveKeys = new Set(cases.map(({ result }) => result.evidence[0]));
  const keys = new Set(cases.flatMap(({ result }) => result.evidence));
  const isAtSuspect = ({ request: { to } }: Exchange) =>
    addresses.length === 0 ? to.kind === 'node' : addresses.includes(destinationName(to));
  const statusShowsFailure = ({ exchange, control }: Candidate): boolean => {
    const { request, http } = exchange;
    if (intrusions.length > 0) return decisiveKeys.has(request.key) && http?.status === 200;
    if (control !== undefined) return decisiveKeys.has(request.key) || !isHealthyResponse(view, exchange);
    // Many reads are meant to be rejected. Without a healthy node to compare with, a plain read has certainly failed only with a 5xx.
    const isPlainRead = request.chat === undefined && request.bodyBytes === undefined;
    const minStatus = isPlainRead ? 500 : 300;
    return decisiveKeys.has(request.key) && (http === undefined || http.status >= minStatus);
  };
  return httpExchanges([...keys].flatMap((key) => view.responses.get(key) ?? []))
    .filter((exchange) => isRepeatable(exchange) && isAtSuspect(exchange))
    .map((exchange) => ({ ...expectedStatusOf(view, exchange), exchange }))
    .filter(statusShowsFailure);
}

/** Returns the command for a read whose status was fine, but whose body was malformed on every attempt. */
function malformedRead(view: RunView, { explains }: Claim): string | undefined {
  const isAlwaysMalformed = (judged: JudgedCase): boolean =>
    failedWith(judged, 'garbage') && judged.attempts?.failed === judged.attempts?.of;
  const malformed = casesWithIds(view, explains).find(isAlwaysMalformed);
  const exchange = malformed && decisiveExchange(view, malformed);
  if (exchange?.request.effect !== 'read' || !isRepeatable(exchange)) return undefined;
  const command = safeCurlCommand(view, exchange.request);
  return command && `${command}; # ${statusTextOf(exchange)} here with a malformed body`;
}

/** Returns undefined if no single status shows the failure, as with a slow provider. */
export function failedRequestCommand(view: RunView, claim: Claim): string | undefined {
  const ranOnSeveralMachines = view.vantages !== undefined;
  // The error message of MySQL or Redis says more than a request to a node.
  const blamesStoreOrSetting = claim.finding.culprits.some(({ factor }) => factor === 'store' || factor === 'setting');
  if (ranOnSeveralMachines || blamesStoreOrSetting) return undefined;
  const best = sortBy(candidatesOf(view, claim), [
    ({ control }) => Number(control === undefined),
    ({ exchange }) => Number(exchange.request.effect !== 'read'),
    ({ exchange }) => Number(exchange.request.bodyBytes !== undefined),
    ({ control }) => Number(control?.status !== 200),
    ({ exchange }) => Number(exchange.request.bearer.kind !== 'none'),
    ({ failures, attempts }) => -failures / attempts,
    ({ exchange }) => exchange.request.chat?.providers?.length ?? 0,
  ]).find((candidate) => failsAgain(view, candidate, claim));
  if (best === undefined) return malformedRead(view, claim);
  const { exchange, failures, attempts } = best;
  const isIntermittent = failures < attempts;
  const command = safeCurlCommand(view, exchange.request, {
    statusOnly: isIntermittent,
    asThisTool: exchange.reading.isFromGateway && exchange.request.headers?.['user-agent'] === undefined,
  });
  if (command === undefined) return undefined;
  const repeats = Math.min(MAX_REPEATS, Math.ceil((EXPECTED_FAILURES * attempts) / failures));
  const commandOrLoop = isIntermittent ? `for i in $(seq ${repeats}); do ${command}; done` : command;
  return `${commandOrLoop}${expectedStatusComment(best)}`;
}
