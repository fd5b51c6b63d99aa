import type { Exchange } from '../../contracts/exchange.js';
import type { RunView } from '../../judge/run-view.js';
import { hasMainTitle } from '../claims/describe-finding.js';
import { chatsOf } from '../facts/chats.js';
import { sentExchanges } from '../facts/exchanges.js';
import { providerLocksOf } from '../facts/provider-locks.js';
import type { FindingId } from '../findings/catalogue.js';
import type { Claim } from '../rule.js';
import { failuresOf, suspectsOf } from './claim-helpers.js';
import { uncachedCompletions } from './controls/compared-calls.js';
import { VERIFIABLE_SUSPECT_KINDS } from './verify-rates.js';

type FindSuccesses = (view: RunView) => readonly Exchange[];

const okResponsesFrom = (view: RunView, target: 'node' | 'balancer'): readonly Exchange[] =>
  sentExchanges(view).filter(({ request, http }) => request.to.kind === target && http?.status === 200);

const completions: FindSuccesses = (view) => uncachedCompletions(chatsOf(view));

/** The title of each of these findings says that no request of some kind succeeds. Its function returns the successes of that kind. */
const SUCCESSES_THAT_CONTRADICT: Readonly<Record<string, FindSuccesses>> = {
  'nothing-responds': (view) => okResponsesFrom(view, 'node'),
  'node-unreachable': (view) => okResponsesFrom(view, 'node'),
  'balancer-unreachable': (view) => okResponsesFrom(view, 'balancer'),
  'every-chat-fails': completions,
  'node-completions-fail': completions,
  'provider-down': completions,
  'token-unknown-everywhere': completions,
  'tier-blocks-user': completions,
} satisfies Partial<Record<FindingId, FindSuccesses>>;

/** A lock may fail no test, so only the nodes' own responses can support its suspects. */
function hasLockAtSuspects(view: RunView, claim: Claim): boolean {
  const locks = providerLocksOf(view).filter(({ provider }) => suspectsOf(claim, 'provider').includes(provider));
  return locks.length > 0 && suspectsOf(claim, 'node').every((node) => locks.some((lock) => lock.node === node));
}

/**
 * True if the title of a claim says that nothing works at its suspects, and a request succeeded there all the same.
 * A fault may begin during a run, so only a success after the first failure counts.
 * @example A claim says that `aisbf-2` is unreachable. A request to it failed at second 1, and one that was sent at second 4 got a `200`.
 */
export function isTitleContradicted(view: RunView, claim: Claim): boolean {
  if (claim.finding.id === 'provider-locked') return !hasLockAtSuspects(view, claim);
  const findSuccesses = SUCCESSES_THAT_CONTRADICT[claim.finding.id];
  if (findSuccesses === undefined) return false;
  // A variant of a finding may have a title of its own, which need not deny every success.
  if (!hasMainTitle(claim.wording)) return false;
  // A record may be merged from several runs. Those have separate clocks, so the order of their requests is unknown.
  if (view.record.merged !== undefined) return false;

  const successes = new Set(findSuccesses(view));
  // The first key in a result's evidence is that of the request on which the test case failed.
  const failedKeys = new Set(failuresOf(view, claim).map(({ result }) => result.evidence[0]));
  // A test may fail on a request that succeeded, for example because it was slow. Such a request does not mark the start of the fault.
  const failedRequests = sentExchanges(view).filter((sent) => failedKeys.has(sent.request.key) && !successes.has(sent));
  // A request is sent at `fromMs` and ends at `toMs`. Without a failed request, this is `Infinity`, and nothing contradicts the title.
  const firstFailureMs = Math.min(...failedRequests.map(({ toMs }) => toMs));
  return [...successes].some((success) => success.fromMs > firstFailureMs && involvesSuspectsOf(claim, success));
}

/** True if the request used a suspect of each kind that the claim has, such as both a suspected node and a suspected provider. */
function involvesSuspectsOf(claim: Claim, { request }: Exchange): boolean {
  return VERIFIABLE_SUSPECT_KINDS.every((kind) => {
    const suspects = suspectsOf(claim, kind);
    return suspects.length === 0 || suspects.includes(request.factors[kind] ?? '');
  });
}
