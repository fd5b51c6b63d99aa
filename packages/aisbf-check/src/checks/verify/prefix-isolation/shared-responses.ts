import type { Identity } from '../../../cluster-file/cluster.js';
import { tryChatEndpoints } from '../../../engine/chat/chat-endpoints.js';
import type { Chat } from '../../../engine/chat/identity-chat.js';
import { isIdentityRejected } from '../../../engine/chat/identity-rejected.js';
import { sendForCompletion } from '../../../engine/chat/judge-chat.js';
import { prepareChat } from '../../../engine/chat/send-chat.js';
import type { CheckContext } from '../../../engine/check.js';
import { nodeEndpoint } from '../../../engine/endpoint.js';
import { attempt, type Judging, together } from '../../../engine/judging.js';
import { globalIdentities, nodesOfRun, probedNodes, userIdentities } from '../../../engine/nodes.js';
import { chatRequest, modelName, promptFor } from '../../../engine/probes/chat.js';
import { toNode } from '../../../engine/probes/http.js';
import { fail, notEvaluated } from '../../../engine/results.js';
import { omitUndefined } from '../../../model/omit-undefined.js';
import type { Destination, HttpRequest } from '../../../model/probe-request.js';
import { isSameCompletion } from '../shared-cache/repeated-chat.js';
import type { PrefixResult } from './kind.js';

// A response cache in SQLite or MySQL has no prefix, and leaves nothing in Redis. Only the neighbour's own response shows that it is shared.

/** The chat of a neighbour's `probe`, and the label that gives it another prompt. */
interface NeighbourChat extends Chat {
  readonly environment: string;
  readonly nth?: string;
}

/** A node writes its cache entry after it has responded, and some providers derive the id from the current second. */
const PAUSE_MS = 1000;

const neighbourOf = ({ environment }: NeighbourChat): Destination => ({ kind: 'neighbour', name: environment });

/** Sends a chat with the neighbour's prompt under the guard against cooldowns. */
function* sendWithPrompt(ctx: CheckContext, to: Destination, identity: Identity, theirs: NeighbourChat): Judging<HttpRequest | undefined> {
  const { model, environment, nth = 'first' } = theirs;
  const prompt = promptFor(ctx, { ...theirs, to: neighbourOf(theirs) });
  const { buildRequest, endpoints } = yield* prepareChat(ctx, { to, chat: { identity, model } });
  const sent = yield* tryChatEndpoints(to, endpoints, (_to, way) => {
    const { providers, sentinel } = buildRequest(to, way)?.chat ?? {};
    const options = { to, identity, model, way, providers, prompt, nth: `${nth} prompt of ${environment}` };
    const request = chatRequest(ctx, { ...options, ...omitUndefined({ sentinel }) });
    return request && to.kind === 'node' ? { ...request, pauseMs: PAUSE_MS } : request;
  });
  return sent?.question;
}

function* callerOn(ctx: CheckContext, node: string, { model }: Chat): Judging<Identity | undefined> {
  for (const identity of [...globalIdentities(ctx.cluster), ...userIdentities(ctx.cluster)]) {
    if (ctx.contract.serves(model, identity) && !(yield* isIdentityRejected(ctx, toNode(node), identity))) return identity;
  }
  return undefined;
}

/** Returns the requests that prove that the node returns the neighbour's response, or else what is known of the node. */
function* compareOn(
  ctx: CheckContext,
  node: string,
  theirs: NeighbourChat,
  theirRequest: HttpRequest,
): Judging<readonly HttpRequest[] | 'apart' | 'unknown'> {
  // A chat with a model that the node lacks would fail, and count against the provider.
  const { value: listing } = yield* nodeEndpoint(ctx, node, 'models');
  if (!ctx.contract.modelIdsOf(listing).includes(modelName(theirs.model))) return 'apart';
  const identity = yield* callerOn(ctx, node, theirs);
  if (identity === undefined) return 'unknown';
  const ourRequest = yield* sendWithPrompt(ctx, toNode(node), identity, theirs);
  const ourCompletion = ourRequest && (yield* sendForCompletion(ourRequest));
  const theirCompletion = yield* sendForCompletion(theirRequest);
  if (ourRequest === undefined || ourCompletion?.id === undefined || theirCompletion === undefined) return 'unknown';
  return isSameCompletion(ourCompletion, theirCompletion) ? [ourRequest, theirRequest] : 'apart';
}

/** An id can repeat by chance, and some providers have only one. So a match counts if another prompt with another id matches too. */
function* compareTwiceOn(ctx: CheckContext, node: string, theirs: NeighbourChat, theirRequest: HttpRequest): ReturnType<typeof compareOn> {
  const first = yield* compareOn(ctx, node, theirs, theirRequest);
  if (typeof first === 'string') return first;
  const again = { ...theirs, nth: 'second' };
  const theirSecond = yield* sendWithPrompt(ctx, neighbourOf(theirs), theirs.identity, again);
  const secondId = theirSecond && (yield* sendForCompletion(theirSecond))?.id;
  if (theirSecond === undefined || secondId === undefined || secondId === (yield* sendForCompletion(theirRequest))?.id) return 'unknown';
  const second = yield* compareOn(ctx, node, again, theirSecond);
  return typeof second === 'string' ? second : [...first, ...second];
}

/**
 * Repeats a neighbour's completed chat through each of our nodes. Returns undefined if no node returns the neighbour's response.
 *
 * @example `staging` and `aisbf-1` both return "ok". That proves nothing, unless both also return the completion id `chatcmpl-4f9a`.
 */
export function* judgeSharedResponses(ctx: CheckContext, theirs: NeighbourChat, request: HttpRequest): Judging<PrefixResult | undefined> {
  const allNodes = probedNodes(ctx.cluster).map(({ id }) => id);
  const compared = yield* together(
    nodesOfRun(ctx, allNodes).map(function* (node) {
      const outcome = yield* attempt(compareTwiceOn(ctx, node, theirs, request));
      return { node, proof: outcome.kind === 'value' ? outcome.value : 'unknown' };
    }),
  );
  const { environment } = theirs;
  const data = { environment, because: 'nowhere' } as const;
  const sharing = compared.flatMap(({ node, proof }) => (typeof proof === 'string' ? [] : { node, keys: proof.map(({ key }) => key) }));
  if (sharing[0] !== undefined) {
    const readers = sharing.map(({ node }) => node);
    const reason = `the responses that ${environment} has cached come back through ${readers.join(', ')}`;
    return fail('shares-response-cache', reason, sharing[0].keys, { ...data, readers });
  }
  const untested = compared.find(({ proof }) => proof === 'unknown');
  if (untested === undefined) return undefined;
  const reason = `${environment} caches no response in our Redis, but no chat showed whether ${untested.node} returns its responses from another cache`;
  // `declare` keeps this gap from deciding the verdict, unless the cluster file requires the check.
  return notEvaluated('inconclusive', reason, [request.key], { ...data, declare: 'neighbours' });
}
