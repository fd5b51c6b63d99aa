import { groupBy, isPlainObject, uniqBy } from 'es-toolkit';
import { type Exchange, httpExchanges } from '../../../contracts/exchange.js';
import type { CheckContext } from '../../../engine/check.js';
import { type Judging, observeAll } from '../../../engine/judging.js';
import { messagesOf } from '../../../engine/probes/chat.js';
import { saltedSeed } from '../../../model/cache-marker.js';
import { requestKey } from '../../../model/key.js';
import { isTimeout } from '../../../model/lost-connection.js';
import type { Observation } from '../../../model/observation.js';
import type { HttpRequest } from '../../../model/probe-request.js';
import { mayRepeatReads } from '../repeated-reads.js';

// If a call to a provider fails or times out through a node, this run does not call that provider through that node again. The failure may lie with the
// provider, or with the node's connection to the provider. Further calls through the other nodes show which is the case.

/** 16 calls are enough: if a provider fails 1 call in 5, at least one of them fails in 97% of runs. */
const MAX_CALLS = 16;
const CALL_INTERVAL_MS = 200;

export const maxRepeatedCalls = (ctx: CheckContext): number => (mayRepeatReads(ctx) ? MAX_CALLS : 0);

const nodeOf = ({ path }: Exchange): string | undefined => path.find(({ kind }) => kind === 'node')?.id;
const providerOf = ({ request }: Exchange): string => String(request.chat?.providers);
const isCompleted = ({ reading }: Exchange): boolean => reading.meaning.code === 'completed';
const isProvidersFailure = (call: Exchange): boolean => call.reading.author === 'provider' && !isCompleted(call);

/** True if a call timed out for good on a node that completes other chats. A node that completes none needs no further control. */
function timedOutAlone(call: Exchange, all: readonly Exchange[]): boolean {
  if (!isTimeout(call.lost ?? '') || nodeOf(call) === undefined) return false;
  const completed = all.filter((other) => isCompleted(other) && nodeOf(other) === nodeOf(call));
  return completed.length > 0 && !completed.some((other) => other.fromMs > call.fromMs && providerOf(other) === providerOf(call));
}

/** Copies a chat with a new prompt, so that no cache responds in place of the provider. */
function repeatedChat(ctx: CheckContext, { to, bearer, method, path, body, factors, chat }: HttpRequest, nth: number): HttpRequest {
  const messages = messagesOf(`aisbf-check ${saltedSeed(ctx)} control ${nth}: please answer with the one word ok.`);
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

/** If some of a provider's calls failed, returns one completed call of each node without a failure, to be repeated there. */
function templatesIn(calls: readonly Exchange[], all: readonly Exchange[]): readonly Exchange[] {
  const failingNodes = new Set(calls.filter((call) => isProvidersFailure(call) || timedOutAlone(call, all)).map(nodeOf));
  if (failingNodes.size === 0) return [];
  const completed = calls.filter((call) => isCompleted(call) && call.request.to.kind === 'node' && call.request.chat?.stream === undefined);
  return uniqBy(completed, nodeOf).filter((call) => !failingNodes.has(nodeOf(call)));
}

/**
 * Finds a provider that failed through some nodes and only completed through others, and calls it repeatedly through the other nodes. The calls stop early once one of
 * them has failed and a later one has completed. Nothing is returned, because the diagnosis reads the responses from the stored run.
 */
export function* repeatCalls(ctx: CheckContext, observations: readonly Observation[]): Judging<void> {
  if (!mayRepeatReads(ctx)) return;
  const directCalls = httpExchanges(observations).filter(
    ({ request }) => request.chat?.kind === 'direct' && request.chat.providers?.length === 1,
  );
  const callsByProvider = Object.values(groupBy(directCalls, providerOf));
  let templates = callsByProvider.map((calls) => templatesIn(calls, directCalls)).find(({ length }) => length > 0) ?? [];
  let hasRepetitionFailed = false;
  for (let nth = 0; nth < MAX_CALLS; nth += 1) {
    const template = templates[nth % templates.length];
    if (template === undefined) return;
    const [sent] = httpExchanges(yield* observeAll([repeatedChat(ctx, template.request, nth)]));
    if (sent?.http === undefined) return;
    if (isCompleted(sent)) {
      if (hasRepetitionFailed) return;
      continue;
    }
    if (!isProvidersFailure(sent)) return;
    // This node has now had its one failed call, so it gets no more.
    hasRepetitionFailed = true;
    templates = templates.filter((call) => call !== template);
  }
}
