import { isPlainObject } from 'es-toolkit';
import type { Exchange, ExchangeWithResponse } from '../../contracts/exchange.js';
import { groupedBy, unique } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import { memoizePerObject } from '../../model/once.js';
import { quotedStatusIn } from '../errors/error-classes.js';
import { exchangesWith } from './gateway-responses.js';
import { brokenNodes } from './node-states.js';

// Collects the direct chats with each AI provider, and finds the cause that their errors name. The `reading` of a call is its parsed response.

/**
 * True for a chat that is addressed to one provider. A streamed chat can also break between the node and this tool, so it counts only if
 * its error quotes an HTTP status of the provider.
 */
function isDirectCall(call: ExchangeWithResponse): boolean {
  const { chat } = call.request;
  return chat?.kind === 'direct' && (chat.stream === undefined || providerStatusOf(call) > 0);
}

const callsByProvider = memoizePerObject((view: RunView) => {
  const workingNodes = view.ctx.cluster.nodes.map(({ id }) => id).filter((node) => !brokenNodes(view).has(node));
  const exchanges = workingNodes.flatMap((node) => exchangesWith(view, node));
  return groupedBy(exchanges.filter(isDirectCall), (call) => call.request.factors.provider);
});

/** Returns every direct chat with a provider that a node responded to, from any check. */
export const directCallsToProvider = (view: RunView, provider: string): readonly ExchangeWithResponse[] =>
  callsByProvider(view).get(provider) ?? [];

export const isCompleted = ({ reading }: Exchange): boolean => reading.meaning.code === 'completed';

/** Returns the calls that reached the provider and failed there. */
export const failedCallsTo = (view: RunView, provider: string): readonly ExchangeWithResponse[] =>
  directCallsToProvider(view, provider).filter((call) => call.reading.author === 'provider' && !isCompleted(call));

/** Returns the provider's HTTP status that the node's error quotes, or 0 if it quotes none. */
export const providerStatusOf = ({ reading }: Exchange): number => quotedStatusIn(reading.meaning.detail);

/** Returns the provider's HTTP status if all these failures quote the same one. */
export function commonStatusOf(failures: readonly Exchange[]): number | undefined {
  const [status, ...others] = unique(failures.map(providerStatusOf));
  return status !== 0 && others.length === 0 ? status : undefined;
}

/** These permanent causes are recognized by the provider's status or message. Retrying does not help with them. */
const PERMANENT_CAUSES = [
  { id: 'quota', status: 402, words: /insufficient[_ ](quota|balance|credits?|funds)|exceeded your current quota|credit balance/i },
  { id: 'model', words: /model_not_found|model\b.{0,80}\b(not found|does not exist|decommissioned|deprecated|retired)/i },
  // A wrong path gets the same status as an unknown model.
  { id: 'not-found', status: 404 },
  { id: 'key', status: 401, words: /(invalid|incorrect|expired)[_ ](x-)?api[_ -]key/i },
  {
    id: 'forbidden',
    status: 403,
    words: /unsupported_country|location is not supported|(account|organization).{0,20}(deactivated|suspended|disabled)/i,
  },
] as const;

/** Returns the permanent cause that all these failures name, if there is one. */
export function commonPermanentCause(failures: readonly Exchange[]): (typeof PERMANENT_CAUSES)[number]['id'] | undefined {
  if (failures.length === 0) return undefined;
  const namesCause = (call: Exchange, cause: (typeof PERMANENT_CAUSES)[number]): boolean =>
    ('status' in cause && providerStatusOf(call) === cause.status) || ('words' in cause && cause.words.test(call.reading.words));
  return PERMANENT_CAUSES.find((cause) => failures.every((call) => namesCause(call, cause)))?.id;
}

export const modelsOf = (calls: readonly ExchangeWithResponse[]): readonly string[] =>
  unique(calls.flatMap(({ request: { body } }) => (isPlainObject(body) ? String(body['model']) : [])));

/** True if a user has configured this provider. It is then a row in MySQL, and no entry of the nodes' providers.json. */
export const isUsersProvider = ({ ctx: { cluster, contract } }: RunView, provider: string): boolean =>
  cluster.routes.some(({ model }) => {
    const target = contract.parseModel(model);
    return target?.kind === 'user-provider' && target.id === provider;
  });
