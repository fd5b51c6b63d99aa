import { uniq } from 'es-toolkit';
import { type Exchange, hasResponse } from '../../contracts/exchange.js';
import { casesWithIds, isFailedCase, mapByKnownKey } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import { plural } from '../../model/plural.js';
import { makeClaim } from '../claims/make-claim.js';
import { chatsOf, modelOfChat, nodeOfChat } from '../facts/chats.js';
import { isCompleted } from '../facts/provider-calls.js';
import { isOnlyOfMemberTests, type ProviderFailure, providerFailuresOf } from '../facts/provider-failures.js';
import { provenResponderOf } from '../facts/provider-models.js';
import { nodeSuspect, providerSuspect } from '../facts/suspects.js';
import { quoteResponses } from '../phrases/quote-responses.js';
import { uncachedChatCommand } from '../phrases/safe-commands.js';
import type { Claim } from '../rule.js';
import { builtInRejectionClaim } from './provider-failures.js';
import { hasLastingCause } from './provider-intermittent.js';

// A failure that the run saw counts, even if no test case failed with it. These warnings explain no test case, so they change no exit code.

/** One error can be a stray one, and gets only a remark. */
const MIN_RANDOM_FAILURES = 2;

const isSameKindOfChat = (first: Exchange, second: Exchange): boolean =>
  modelOfChat(first) === modelOfChat(second) && first.request.chat?.stream === second.request.chat?.stream;

function intermittentClaim(
  view: RunView,
  provider: string,
  failures: readonly Exchange[],
  completed: readonly Exchange[],
): Claim | undefined {
  const isRandom = (failure: Exchange): boolean => {
    const controls = completed.filter((chat) => isSameKindOfChat(chat, failure));
    return controls.length > 0 && !hasLastingCause(view, [failure], controls);
  };
  const random = failures.filter(isRandom);
  const [first] = random;
  if (first === undefined || random.length < MIN_RANDOM_FAILURES) return undefined;
  const nodes = uniq(random.map(nodeOfChat));
  const [node] = nodes.length === 1 && view.ctx.cluster.nodes.length > 1 ? nodes : [];
  const suspects = [providerSuspect(provider)];
  const quote = `responses: ${quoteResponses(random.filter(hasResponse))}`;
  const claim = makeClaim('provider-intermittent', {
    finding: { id: 'provider-intermittent', variant: undefined },
    isHarmless: true,
    suspects,
    facts: [
      quote,
      `${random.length} of ${plural(random.length + completed.length, 'chat')} with ${provider} failed, but no test failed with them`,
    ],
    // Without a test case, the default command would only repeat the line `explain`.
    next: uncachedChatCommand(view, first.request) ?? '',
    explains: [],
    ...(node !== undefined && { attribution: 'ambiguous', rivals: [[nodeSuspect(node), ...suspects]] }),
  });
  return { ...claim, quote, standsAlone: true };
}

function claimFor(view: RunView, provider: string, failures: readonly Exchange[]): Claim | undefined {
  const completed = chatsOf(view).filter((chat) => isCompleted(chat) && provenResponderOf(view, chat) === provider);
  const hasCompletedBuiltIn = completed.some(({ request }) => request.step === undefined && request.chat?.declared === undefined);
  const rejection = hasCompletedBuiltIn ? undefined : builtInRejectionClaim(view, provider, []);
  return rejection ?? intermittentClaim(view, provider, failures, completed);
}

/** Warns of the errors of providers that no claim accounts for. A time-out is left out, because a stalled node causes it too. */
export function claimsForUnexplainedErrors(view: RunView, otherClaims: readonly Claim[]): readonly Claim[] {
  // A member may fail one request every time, which has a warning of its own.
  const errors = providerFailuresOf(view).filter((failure) => failure.chat.http !== undefined && !isOnlyOfMemberTests(view, failure));
  if (errors.length === 0) return [];
  const suspects = otherClaims.flatMap(({ finding }) => finding.culprits);
  const explained = casesWithIds(
    view,
    otherClaims.flatMap(({ explains }) => explains),
  );
  const citedKeys = new Set([...explained, ...view.cases.filter(isFailedCase)].flatMap(({ result }) => result.evidence));
  const isAccountedFor = ({ provider, node, chat }: ProviderFailure): boolean =>
    citedKeys.has(chat.request.key) ||
    suspects.some(({ factor, level }) => (factor === 'provider' && level === provider) || (factor === 'node' && level === node));
  const byProvider = mapByKnownKey(
    errors.filter((error) => !isAccountedFor(error)),
    ({ provider }) => provider,
  );
  return [...byProvider].flatMap(
    ([provider, failures]) =>
      claimFor(
        view,
        provider,
        failures.map(({ chat }) => chat),
      ) ?? [],
  );
}
