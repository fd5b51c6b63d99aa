import type { Exchange, ExchangeWithResponse } from '../../contracts/exchange.js';
import { groupedBy, unique } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import { classifyError } from '../../model/error-classes.js';
import { memoizePerObject } from '../../model/once.js';
import { exchangesWith } from './exchanges.js';
import { brokenNodes } from './node-states.js';
import { errorFieldsOf, quotedStatusIn } from './stated-error.js';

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

export const directCallsToProvider = (view: RunView, provider: string): readonly ExchangeWithResponse[] =>
  callsByProvider(view).get(provider) ?? [];

export const isCompleted = ({ reading }: Exchange): boolean => reading.meaning.code === 'completed';

export const failedCallsTo = (view: RunView, provider: string): readonly ExchangeWithResponse[] =>
  directCallsToProvider(view, provider).filter((call) => call.reading.author === 'provider' && !isCompleted(call));

export const providerStatusOf = ({ reading }: Exchange): number => quotedStatusIn(reading.meaning.detail);

export function commonStatusOf(failures: readonly Exchange[]): number | undefined {
  const [status, ...others] = unique(failures.map(providerStatusOf));
  return status !== 0 && others.length === 0 ? status : undefined;
}

/** Retrying does not help with these errors. */
const PERMANENT_CAUSES = ['quota', 'model', 'not-found', 'credentials', 'forbidden', 'bad-request', 'too-large', 'content-policy'] as const;

export function commonPermanentCause(failures: readonly Exchange[]): (typeof PERMANENT_CAUSES)[number] | undefined {
  const [errorClass, ...others] = unique(failures.map((call) => classifyError(errorFieldsOf(call))));
  return others.length === 0 ? PERMANENT_CAUSES.find((cause) => cause === errorClass) : undefined;
}

/** True if a user has configured this provider. It is then a row in MySQL, and no entry of the nodes' providers.json. */
export const isUsersProvider = ({ ctx: { cluster, contract } }: RunView, provider: string): boolean =>
  cluster.routes.some(({ model }) => {
    const target = contract.parseModel(model);
    return target?.kind === 'user-provider' && target.id === provider;
  });
