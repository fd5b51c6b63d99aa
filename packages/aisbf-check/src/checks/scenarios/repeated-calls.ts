import { groupBy, isPlainObject, uniq } from 'es-toolkit';
import { type Exchange, httpExchanges } from '../../contracts/exchange.js';
import { requestKey } from '../../model/key.js';
import type { Observation } from '../../model/observation.js';
import type { HttpRequest } from '../../model/probe-request.js';
import type { CheckContext } from '../core/check.js';
import { type Judging, observeAll } from '../core/judging.js';
import { messagesOf } from '../probes/chat.js';
import { mayRepeatReads } from './repeated-reads.js';

// After one failed call to a provider, a node gets no more calls to it. That single failure may be caused by the provider or by this node's
// link to it. Further calls through the other nodes show which of the two it is.

/** A provider that fails 1 call in 5 passes 16 calls in only 3% of runs. */
const MAX_CALLS = 16;
/** The pause before each repeated call. */
const CALL_INTERVAL_MS = 200;

/** Returns the maximum number of completions that {@link repeatCalls} spends. */
export const maxRepeatedCalls = (ctx: CheckContext): number => (mayRepeatReads(ctx) ? MAX_CALLS : 0);

/** Returns the node that a call passed through. An `Exchange` is a request with its response, and `reading` interprets that response. */
const nodeOf = ({ path }: Exchange): string | undefined => path.find(({ kind }) => kind === 'node')?.id;
const isCompleted = ({ reading }: Exchange): boolean => reading.meaning.code === 'completed';
const isProvidersFailure = (call: Exchange): boolean => call.reading.author === 'provider' && !isCompleted(call);

/** Copies a chat with a new prompt, so that no cache responds in place of the provider. */
function repeatedChat({ seed }: CheckContext, { to, bearer, method, path, body, factors, chat }: HttpRequest, nth: number): HttpRequest {
  const messages = messagesOf(`aisbf-check ${seed} control ${nth}: please answer with the one word ok.`);
  const parts = { to, bearer, method, path, body: { ...(isPlainObject(body) ? body : {}), messages } };
  // The runner decides from this description whether the chat is safe to send.
  const description = { kind: 'direct', providers: chat?.providers, variant: `control ${nth}` } as const;
  return {
    kind: 'http',
    key: requestKey(parts),
    effect: 'spends',
    isOptional: true,
    factors,
    ...parts,
    chat: description,
    pauseMs: CALL_INTERVAL_MS,
  };
}

/**
 * Repeats calls to a provider that failed through exactly one node, using the other nodes. It stops once a call has failed through another
 * node and a later call has completed. The diagnosis reads the responses from the run record.
 */
export function* repeatCalls(ctx: CheckContext, observations: readonly Observation[]): Judging<void> {
  if (!mayRepeatReads(ctx)) return;
  const direct = httpExchanges(observations).filter(
    ({ request }) => request.chat?.kind === 'direct' && request.chat.providers?.length === 1,
  );
  const failingNodesIn = (calls: readonly Exchange[]) => uniq(calls.filter(isProvidersFailure).map(nodeOf));
  const callsByProvider = Object.values(groupBy(direct, ({ request }) => String(request.chat?.providers)));
  const suspectCalls = callsByProvider.find((calls) => failingNodesIn(calls).length === 1) ?? [];
  const [failingNode] = failingNodesIn(suspectCalls);
  const completed = suspectCalls.filter(
    (call) => isCompleted(call) && call.request.to.kind === 'node' && call.request.chat?.stream === undefined,
  );
  const completedByNode = Object.values(groupBy(completed, (call) => nodeOf(call) ?? ''));
  // One completed call of each other node serves as the template for the repetitions through that node.
  let templates = completedByNode.flatMap((calls) => calls.slice(0, 1)).filter((call) => nodeOf(call) !== failingNode);
  let hasFailed = false;
  for (let nth = 0; nth < MAX_CALLS; nth += 1) {
    const template = templates[nth % templates.length];
    if (template === undefined) return;
    const [sent] = httpExchanges(yield* observeAll([repeatedChat(ctx, template.request, nth)]));
    if (sent?.http === undefined) return;
    if (isCompleted(sent)) {
      if (hasFailed) return;
      continue;
    }
    if (!isProvidersFailure(sent)) return;
    // This node has now had its one failed call, so it gets no more.
    hasFailed = true;
    templates = templates.filter((call) => call !== template);
  }
}
