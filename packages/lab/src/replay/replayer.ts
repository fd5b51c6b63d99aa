import { isEqual, uniq } from 'es-toolkit';
import {
  createProviderFetchHandler,
  firstModelOfferedInPrompt,
  ProviderState,
  readCompletion,
  readCompletionAt,
} from 'fake-aisbf/upstreams';
import type { Replay, ReplayedResponse, RequestKind } from './replay.js';
import type { ProxiedRequest } from './replay-proxy.js';
import { requestKindOf } from './request-kind.js';

/** A chat that is on its way through a node, and whose provider must return a recorded response. */
interface OpenChat {
  readonly node: string | undefined;
  readonly lines: readonly string[];
  readonly response: ReplayedResponse;
}

/** A record has completions in OpenAI's format. For any other protocol, a fake provider formats the recorded text. */
async function inProtocolOf({ url, json }: ProxiedRequest, response: ReplayedResponse): Promise<ReplayedResponse> {
  if (response.text === undefined || url.endsWith('/chat/completions')) return response;
  const state = new ProviderState('replayed');
  state.behave({ kind: 'same-text', text: response.text });
  const request = new Request(new URL(url, 'http://provider.invalid'), { method: 'POST', body: JSON.stringify(json) });
  const formatted = await createProviderFetchHandler(state)(request);
  return { ...response, headers: Object.fromEntries(formatted.headers), body: await formatted.text() };
}

/** Decides which requests get a recorded response. */
export class Replayer {
  readonly #replay: Replay;
  readonly #specPrompts: readonly string[];
  readonly #counts = new Map<RequestKind, number>();
  readonly #openChats = new Set<OpenChat>();

  constructor(replay: Replay) {
    this.#replay = replay;
    this.#specPrompts = uniq((replay.requests ?? []).flatMap(({ kind }) => kind.contains ?? []));
  }

  /** @param node is undefined for a request to the balancer */
  toClient(request: ProxiedRequest, node: string | undefined, token: RequestKind['token']): ReplayedResponse | undefined {
    const kind = requestKindOf({ ...request, node, token, bytes: request.body.length }, this.#specPrompts);
    const rule = this.#replay.requests?.find((candidate) => isEqual(candidate.kind, kind));
    if (rule === undefined) return undefined;
    const count = this.#counts.get(rule.kind) ?? 0;
    this.#counts.set(rule.kind, count + 1);
    const response = this.#replay.responses?.[rule.turns[count % rule.turns.length] ?? -1];
    if (response?.isFromProvider !== true) return response;
    // Some provider types get the messages joined into one prompt, which keeps only their lines intact.
    const chat = { node, lines: readCompletion(request.json).text.split(/\s*\n\s*|^""$/m), response };
    this.#openChats.add(chat);
    request.onClose(() => this.#openChats.delete(chat));
    return undefined;
  }

  /** @param providers those that the node has at the host of this request */
  async toNode(request: ProxiedRequest, node: string, providers: readonly string[]): Promise<ReplayedResponse | undefined> {
    const { model, stream, text } = readCompletionAt(request.url.replace(/\?.*/s, ''), request.json);
    // An autoselect quotes the client's prompt when it has a model choose the route.
    if (request.method !== 'POST' || firstModelOfferedInPrompt(text) !== undefined) return undefined;
    const match =
      [...this.#openChats].find((chat) => (chat.node ?? node) === node && chat.lines.every((line) => text.includes(line.trim()))) ??
      this.#replay.providers?.find(
        (rule) =>
          providers.includes(rule.provider) &&
          (rule.nodes?.includes(node) ?? true) &&
          (rule.model ?? model) === model &&
          (rule.stream ?? stream) === stream &&
          text.includes(rule.contains ?? ''),
      );
    return match && inProtocolOf(request, match.response);
  }
}
