import { uniq } from 'es-toolkit';
import type { Exchange, ExchangeWithResponse } from '../../contracts/exchange.js';
import { quotedStatusIn } from '../../contracts/quoted-status.js';
import { REPEATED_CONTROL } from '../../engine/chat/controls.js';
import { mapByKnownKey } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import { classifyError } from '../../model/error-classes.js';
import { memoizePerObject } from '../../model/once.js';
import { exchangesWith } from './exchanges.js';
import { brokenNodes } from './node-states.js';
import { errorFieldsOf } from './stated-error.js';

export const isCompleted = ({ reading }: Exchange): boolean => reading.meaning.code === 'completed';

export const isRepeatedControl = ({ request }: Exchange): boolean => request.chat?.variant === REPEATED_CONTROL;

/**
 * Returns the provider's own HTTP status, which the node quotes in its error. Returns 0 if the response quotes none.
 *
 * @example
 * A node's `500 "Error code: 401 - ..."` gives 401.
 */
export const providerStatusOf = ({ reading }: Exchange): number => quotedStatusIn(reading.meaning.detail);

/**
 * True for a chat that is addressed to one provider. A streamed chat can also break between the node and this tool, so it counts only if
 * its error quotes an HTTP status of the provider.
 */
function isDirectCall(call: ExchangeWithResponse): boolean {
  const { chat } = call.request;
  if (chat?.kind !== 'direct') return false;
  return !chat.stream || providerStatusOf(call) > 0;
}

const callsByProvider = memoizePerObject((view: RunView) => {
  const workingNodes = view.ctx.cluster.nodes.filter(({ id }) => !brokenNodes(view).has(id));
  const exchanges = workingNodes.flatMap(({ id }) => exchangesWith(view, id));
  return mapByKnownKey(exchanges.filter(isDirectCall), (call) => call.request.factors.provider);
});

/** Returns the chats that were addressed to this provider, and got a response. It skips a node that is itself the cause of all its failed chats. */
export const directCallsToProvider = (view: RunView, provider: string): readonly ExchangeWithResponse[] =>
  callsByProvider(view).get(provider) ?? [];

/** Returns those of the direct calls in which the node passed on the provider's error. The node's own errors and its lock are left out. */
export const failedCallsTo = (view: RunView, provider: string): readonly ExchangeWithResponse[] =>
  directCallsToProvider(view, provider).filter(
    (call) => call.reading.author === 'provider' && !isCompleted(call) && !call.reading.meaning.isLocked,
  );

/** Returns the provider's HTTP status if all these failures quote the same one. */
export function commonStatusOf(failures: readonly Exchange[]): number | undefined {
  const [status, ...others] = uniq(failures.map(providerStatusOf));
  return status !== 0 && others.length === 0 ? status : undefined;
}

const PERMANENT_CAUSES = ['quota', 'model', 'not-found', 'credentials', 'forbidden', 'bad-request', 'too-large', 'content-policy'] as const;

/**
 * Returns the class of error that all these failures share, if it is one that retrying does not cure.
 *
 * @example
 * Two failures with the code `insufficient_quota` give `quota`. If one of them were a timeout, the result would be undefined.
 */
export function commonPermanentCause(failures: readonly Exchange[]): (typeof PERMANENT_CAUSES)[number] | undefined {
  const [errorClass, ...others] = uniq(failures.map(errorFieldsOf).map(classifyError));
  if (others.length > 0) return undefined;
  return PERMANENT_CAUSES.find((cause) => cause === errorClass);
}

/** True if a declared route refers to this provider as a user's own. It is then a row in MySQL, and not in providers.json. */
export const isUsersProvider = ({ ctx: { cluster, contract } }: RunView, provider: string): boolean =>
  cluster.routes.some(({ model }) => {
    const target = contract.parseModel(model);
    return target?.kind === 'user-provider' && target.id === provider;
  });
