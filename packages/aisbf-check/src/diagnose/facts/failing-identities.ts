import { uniq } from 'es-toolkit';
import { quotedStatusIn } from '../../contracts/quoted-status.js';
import { directChats, isConclusive, isPassedCase, isUser, providersOf } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { classifyError } from '../../model/error-classes.js';
import { memoizePerObject } from '../../model/once.js';
import { decisiveExchange } from './exchanges.js';
import { errorTextOf } from './stated-error.js';

/**
 * Finds the identities whose chats fail with every provider, while another identity's
 * chats pass. The fault then lies with the identity, so its chats are no evidence against a provider.
 *
 * @example
 * Every chat of `ops` fails, with alpha and with beta, and the chats of `admin` with both providers pass. The result is `ops`.
 */
export const alwaysFailingIdentities = memoizePerObject((view: RunView): ReadonlySet<string> => {
  // Only the chats that bypassed the balancer, and that either passed or failed, are compared.
  const chats = directChats(view).filter((chat) => isConclusive(chat) && chat.test.identity !== undefined);
  const sometimesPassing = identitiesOf(chats.filter(isPassedCase));
  const neverPassing = identitiesOf(chats).filter((identity) => !sometimesPassing.includes(identity));
  // Without a passing identity, nothing shows that the identity makes a difference.
  if (sometimesPassing.length === 0) return new Set();
  if (areExplainedByBrokenProviders(view, chatsSentBy(neverPassing, chats), chats)) return new Set();

  // An identity that called only one provider may just have met a broken one.
  const failingWithSeveralProviders = neverPassing.filter((identity) => reachSeveralProviders(chatsSentBy([identity], chats)));
  // A user is an identity whose token is in MySQL, and not in the nodes' files. All users can therefore fail together, and it is then
  // enough that they called several providers between them.
  const failingUsers = neverPassing.filter((identity) => isUser(view, identity));
  const someUserPasses = sometimesPassing.some((identity) => isUser(view, identity));
  const allUsersFail = failingUsers.length > 1 && !someUserPasses;
  const usersFailAsGroup = allUsersFail && reachSeveralProviders(chatsSentBy(failingUsers, chats));
  return new Set(usersFailAsGroup ? [...failingUsers, ...failingWithSeveralProviders] : failingWithSeveralProviders);
});

const identitiesOf = (chats: readonly JudgedCase[]): readonly string[] => uniq(chats.flatMap(({ test }) => test.identity ?? []));

const chatsSentBy = (identities: readonly string[], chats: readonly JudgedCase[]): readonly JudgedCase[] =>
  chats.filter(({ test }) => identities.includes(test.identity ?? ''));

const reachSeveralProviders = (chats: readonly JudgedCase[]): boolean => new Set(chats.flatMap(providersOf)).size > 1;

/** True if each of the failed chats got a provider's error, and used only providers that passed no chat of any identity. */
function areExplainedByBrokenProviders(view: RunView, failedChats: readonly JudgedCase[], allChats: readonly JudgedCase[]): boolean {
  const workingProviders = new Set(allChats.filter(isPassedCase).flatMap(providersOf));
  return failedChats.every((chat) => {
    const hasWorkingProvider = providersOf(chat).some((provider) => workingProviders.has(provider));
    return quotesProviderError(view, chat) && !hasWorkingProvider;
  });
}

/** A node returns this message if it cannot connect to the provider. */
const CONNECTION_ERROR = 'Connection error.';

/** True if the node passes on a provider's error which includes the provider's HTTP status or a known cause, such as an exhausted quota. */
function quotesProviderError(view: RunView, chat: JudgedCase): boolean {
  const exchange = decisiveExchange(view, chat);
  if (exchange?.reading.author !== 'provider') return false;
  const message = errorTextOf(exchange);
  const quotesStatus = quotedStatusIn(message) > 0; // It is 0 if the message has no status.
  const namesCause = classifyError({ text: message }) !== undefined || message === CONNECTION_ERROR;
  return quotesStatus || namesCause;
}
