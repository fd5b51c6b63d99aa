import { sortBy } from 'es-toolkit';
import { type Exchange, httpExchanges } from '../../contracts/exchange.js';
import { casesWithIds, failedWith, isFailedCase } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { Suspect } from '../../model/finding.js';
import { destinationName } from '../../model/key.js';
import type { HttpRequest } from '../../model/probe-request.js';
import { involvesSuspects } from '../facts/factors.js';
import { decisiveExchange } from '../facts/gateway-responses.js';
import type { Claim } from '../rule.js';
import { curlCommandFor } from './curl.js';
import { type Expectation, expectationComment, expectationOf, isHealthy, sentExchanges, statusTextOf } from './expectation.js';

// Chooses the failed request that best demonstrates a claim (a proposed finding), and turns it into a curl command for the user.
// The claim's `culprits` are its suspects, each with a kind (`factor`) and a name (`level`).

/** A request that could be shown, with its results in the run. It failed `times` times in `of` attempts. `control` is a node where it worked. */
type Candidate = Expectation & { readonly exchange: Exchange };

/** For an intermittent fault, the command is a loop. The loop is long enough to expect this many failures, so only 2% of loops show none. */
const EXPECTED_FAILURES = 4;
const MAX_REPEATS = 100;

/** True if the request changes nothing, and needs no session, temporary token, client address or burst of other requests. */
const isRepeatable = ({ request: { effect, bearer, jar, fromAddress, chat }, http }: Exchange): boolean =>
  effect !== 'mutates' &&
  bearer.kind !== 'ephemeral' &&
  jar === undefined &&
  fromAddress === undefined &&
  chat?.atOnce !== true &&
  http?.status !== 429;

/** Returns the suspected nodes, or the balancer. The list is empty for any other suspect, such as a provider. */
function suspectAddresses(suspects: readonly Suspect[]): readonly string[] {
  if (suspects.some(({ factor, level }) => factor === 'entry' && level === 'balancer')) return ['balancer'];
  return suspects.filter(({ factor }) => factor === 'node').map(({ level }) => level);
}

/** Returns a key that is equal for similar requests: those with the same target, method, kind of chat and kind of token. */
const similarityKey = ({ to, method, chat, bearer }: HttpRequest): string =>
  `${destinationName(to)} ${method} ${chat?.kind} ${bearer.kind}`;

/** True if repeating the request is likely to fail again. */
function failsAgain(
  view: RunView,
  { exchange: { request }, result, times: failures, of: attempts }: Candidate,
  { comparedWith }: Claim,
): boolean {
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
  const failures = casesWithIds(view, explains).filter((testCase) => isFailedCase(testCase) && involvesSuspects(testCase, culprits));
  // The code `let-in` means that a node accepted a request that it should have rejected. That success is then the failure to show.
  const intrusions = failures.filter((testCase) => failedWith(testCase, 'let-in'));
  const cases = intrusions.length > 0 ? intrusions : failures;
  // The evidence of a result lists the keys of its requests. The first request decided the result.
  const decisiveKeys = new Set(cases.map(({ verdict }) => verdict.evidence[0]));
  const keys = new Set(cases.flatMap(({ verdict }) => verdict.evidence));
  const isAtSuspect = ({ request: { to } }: Exchange) =>
    addresses.length === 0 ? to.kind === 'node' : addresses.includes(destinationName(to));
  const statusShowsFailure = ({ exchange, control }: Candidate): boolean => {
    const { request, http } = exchange;
    if (intrusions.length > 0) return decisiveKeys.has(request.key) && http?.status === 200;
    if (control !== undefined) return decisiveKeys.has(request.key) || !isHealthy(view, exchange);
    // Many reads are meant to be rejected. Without a healthy node to compare with, a plain read has certainly failed only with a 5xx.
    const isPlainRead = request.chat === undefined && request.bodyBytes === undefined;
    const minStatus = isPlainRead ? 500 : 300;
    return decisiveKeys.has(request.key) && (http === undefined || http.status >= minStatus);
  };
  return httpExchanges([...keys].flatMap((key) => view.seen.get(key) ?? []))
    .filter((exchange) => isRepeatable(exchange) && isAtSuspect(exchange))
    .map((exchange) => ({ ...expectationOf(view, exchange), exchange }))
    .filter(statusShowsFailure);
}

/** Returns the command that sends this request again. */
export const repeatRequestCommand = (view: RunView, request: HttpRequest): string | undefined => curlCommandFor(request, view.ctx.cluster);

/** Returns the command for a read whose status was fine, but whose body was malformed on every attempt. */
function malformedRead(view: RunView, { explains }: Claim): string | undefined {
  // `garbage` is the code for a malformed body.
  const isAlwaysMalformed = (judged: JudgedCase): boolean =>
    failedWith(judged, 'garbage') && judged.attempts?.failed === judged.attempts?.of;
  const testCase = casesWithIds(view, explains).find(isAlwaysMalformed);
  const exchange = testCase && decisiveExchange(view, testCase);
  if (exchange?.request.effect !== 'read' || !isRepeatable(exchange)) return undefined;
  const command = curlCommandFor(exchange.request, view.ctx.cluster);
  return command && `${command}; # ${statusTextOf(exchange)} here with a malformed body`;
}

/**
 * Returns a shell command that repeats a failed request of the claim, with the expected result as a comment.
 * Returns undefined if no single status shows the failure, as with a slow provider.
 */
export function failedRequestCommand(view: RunView, claim: Claim): string | undefined {
  const ranOnSeveralMachines = view.vantages !== undefined;
  // The error message of MySQL or Redis says more than a request to a node.
  const blamesStoreOrSetting = claim.finding.culprits.some(({ factor }) => factor === 'store' || factor === 'setting');
  if (ranOnSeveralMachines || blamesStoreOrSetting) return undefined;
  // Prefers, in this order: a healthy node to compare with, a read, no padded body, status 200 on the healthy node, no token,
  // a high failure rate, and few providers.
  const best = sortBy(candidatesOf(view, claim), [
    ({ control }) => Number(control === undefined),
    ({ exchange }) => Number(exchange.request.effect !== 'read'),
    ({ exchange }) => Number(exchange.request.bodyBytes !== undefined),
    ({ control }) => Number(control?.status !== 200),
    ({ exchange }) => Number(exchange.request.bearer.kind !== 'none'),
    ({ times, of }) => -times / of,
    ({ exchange }) => exchange.request.chat?.providers?.length ?? 0,
  ]).find((candidate) => failsAgain(view, candidate, claim));
  if (best === undefined) return malformedRead(view, claim);
  const { exchange, times: failures, of: attempts } = best;
  const isIntermittent = failures < attempts;
  const command = curlCommandFor(exchange.request, view.ctx.cluster, {
    statusOnly: isIntermittent,
    asThisTool: exchange.reading.isFromGateway,
  });
  if (command === undefined) return undefined;
  const repeats = Math.min(MAX_REPEATS, Math.ceil((EXPECTED_FAILURES * attempts) / failures));
  const commandOrLoop = isIntermittent ? `for i in $(seq ${repeats}); do ${command}; done` : command;
  return `${commandOrLoop}${expectationComment(best)}`;
}
