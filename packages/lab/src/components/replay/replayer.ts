import { uniq } from 'es-toolkit';
import {
  createProviderFetchHandler,
  firstModelOfferedInPrompt,
  ProviderState,
  readCompletion,
  readCompletionAt,
  type ScriptRule,
} from 'fake-aisbf/upstreams';
import type { SpecProvider } from '../../topology/spec.js';
import { type AssumedAnswer, assumedAnswer, choiceFor, cutAnswerFor, type ProviderCall } from './assumed-answer.js';
import type { ProviderRule, Replay, ReplayedResponse, RequestKind, TurnRule } from './replay.js';
import type { ProxiedRequest } from './replay-proxy.js';
import { isChat, requestChanges, tokenLimitOf } from './request-changes.js';
import { differOnlyInTurn, earlierRepliesIn, isInScope, requestKindOf, rulesForTurn } from './request-kind.js';
import { fieldsWithoutLimit, responseHolds } from './response-holds.js';

/** The way by which a request reaches a node. */
export type Entry = 'direct' | 'balancer';

/** A chat that is on its way through a node. */
interface OpenChat {
  readonly node: string | undefined;
  readonly lines: readonly string[];
  readonly entry: Entry;
  /** The recorded response that its provider must return. */
  readonly response: ReplayedResponse | undefined;
}

/** A call has either the rule with its recorded response, or an assumed answer. */
export interface AnsweredCall extends ProviderCall {
  readonly rule: ProviderRule | undefined;
  readonly assumed: AssumedAnswer | undefined;
  /** The rotation that a selection model is assumed to take for the client's chat. */
  readonly choice?: string | undefined;
  /** The changed fields for which a recorded error gives no limit. */
  readonly withoutLimit?: readonly string[];
}

/** A record has completions in OpenAI's format. For another protocol, or if only one is a stream, a fake provider formats the recorded text. */
async function inProtocolOf({ url, json }: ProxiedRequest, response: ReplayedResponse): Promise<ReplayedResponse> {
  const hasSameForm = readCompletion(json).stream === (response.headers?.['content-type']?.includes('event-stream') === true);
  const fits = response.body !== undefined && url.endsWith('/chat/completions') && (hasSameForm || response.text === '');
  if (response.text === undefined || fits) return response;
  const state = new ProviderState('replayed');
  state.behave({ kind: 'same-text', text: response.text });
  // For the prompt of an autoselect, the text is the rotation to take.
  state.select = response.text;
  const request = new Request(new URL(url, 'http://provider.invalid'), { method: 'POST', body: JSON.stringify(json) });
  const formatted = await createProviderFetchHandler(state)(request);
  const whole = await formatted.text();
  const body = response.isCut ? whole.replace('"finish_reason":"stop"', '"finish_reason":"length"') : whole;
  return { ...response, headers: { 'content-type': formatted.headers.get('content-type') ?? '' }, body };
}

/** Decides which requests get a recorded response. */
export class Replayer {
  readonly #replay: Replay;
  readonly #specPrompts: readonly string[];
  /** Each entry has its own counts, so that the balancer's requests take no turn of a direct request. */
  readonly #counts = { direct: new Map<TurnRule, number>(), balancer: new Map<TurnRule, number>() };
  readonly #openChats = new Set<OpenChat>();
  readonly #script: () => readonly ScriptRule[];
  /** The clients' chats that have no response yet, oldest first. */
  readonly #sentChats = new Set<object>();
  readonly calls: AnsweredCall[] = [];

  constructor(replay: Replay, script: () => readonly ScriptRule[]) {
    this.#script = script;
    this.#replay = replay;
    this.#specPrompts = uniq((replay.requests ?? []).flatMap(({ kind }) => kind.contains ?? []));
  }

  get replay(): Replay {
    return this.#replay;
  }

  #nextResponse(kind: RequestKind, entry: Entry): ReplayedResponse | undefined {
    const { requests = [], scopes, responses } = this.#replay;
    const kinds = requests.map((candidate) => candidate.kind).filter((other) => differOnlyInTurn(other, kind));
    const [closest] = rulesForTurn(kinds, kind.earlierReplies);
    const rule = requests.find((candidate) => candidate.kind === closest) ?? scopes?.find(({ scope }) => isInScope(kind, scope));
    if (rule === undefined) return undefined;
    const { turns, laterTurns = turns, throughBalancer } = rule;
    const count = this.#counts[entry].get(rule) ?? 0;
    this.#counts[entry].set(rule, count + 1);
    const turn = count < turns.length ? turns[count] : laterTurns[(count - turns.length) % laterTurns.length];
    const isReplaced = turn !== null && entry === 'balancer' && throughBalancer !== undefined;
    return responses?.[(isReplaced ? throughBalancer : turn) ?? -1];
  }

  /** @param node is undefined for a request to the balancer */
  toClient(
    request: ProxiedRequest,
    node: string | undefined,
    token: RequestKind['token'],
    entry: Entry = 'direct',
  ): ReplayedResponse | undefined {
    const { json } = request;
    if (isChat(json)) {
      this.#sentChats.add(json);
      request.onClose(() => this.#sentChats.delete(json));
    }
    const kind = requestKindOf({ ...request, node, token, bytes: request.body.length }, this.#specPrompts);
    const response = this.#nextResponse(kind, entry);
    if (response !== undefined && response.isFromProvider !== true) return response;
    if (response === undefined && (entry === 'direct' || kind.model === undefined)) return undefined;
    // Some provider types get the messages joined into one prompt, which keeps only their lines intact.
    const chat = { node, entry, lines: readCompletion(request.json).text.split(/\s*\n\s*|^""$/m), response };
    this.#openChats.add(chat);
    request.onClose(() => this.#openChats.delete(chat));
    return undefined;
  }

  /** @param providers those that the node has at the host of this request */
  async toNode(request: ProxiedRequest, node: string, providers: readonly SpecProvider[]): Promise<ReplayedResponse | undefined> {
    const path = request.url.replace(/\?.*/s, '');
    const { model, stream, text } = readCompletionAt(path, request.json);
    if (request.method !== 'POST') return undefined;
    const { assumptions } = this.#replay;
    const sent = [...this.#sentChats].at(-1);
    const choice = assumptions && sent && choiceFor(assumptions, sent);
    const open = [...this.#openChats].filter(
      (chat) => (chat.node ?? node) === node && chat.lines.every((line) => text.includes(line.trim())),
    );
    // The node may have joined or dropped messages, so the client's chat shows the turn.
    const rules = rulesForTurn(this.#replay.providers ?? [], earlierRepliesIn(sent)).filter(
      (rule) =>
        providers.some(({ id }) => id === rule.provider) &&
        (rule.nodes?.includes(node) ?? true) &&
        (rule.model ?? model) === model &&
        (rule.stream ?? stream) === stream &&
        text.includes(rule.contains ?? '') &&
        !(rule.isHidden && open.some(({ entry }) => entry === 'balancer')),
    );
    // A provider that is down fails every call in its own way, even if a rotation has quoted another error.
    const outage = this.#replay.isAtOrigin && rules.find(({ contains }) => contains === undefined);
    if (outage) return inProtocolOf(request, outage.response);
    // An autoselect quotes the client's prompt when it has a model choose the route.
    if (firstModelOfferedInPrompt(text) !== undefined) {
      const isOffered = choice !== undefined && text.includes(`<model_id>${choice}</model_id>`);
      return isOffered ? inProtocolOf(request, { status: 200, text: choice }) : undefined;
    }
    const candidates = providers.filter(({ model: first, otherModels = [] }) => [first, ...otherModels].includes(model));
    const known = providers.filter(({ id }) => assumptions?.models?.includes(`${id}/${model}`));
    const provider = [...candidates, ...known, ...providers][0]?.id;
    if (assumptions === undefined || sent === undefined || provider === undefined) {
      const recorded = [...open, ...rules].find(({ response }) => response !== undefined)?.response;
      return recorded && inProtocolOf(request, recorded);
    }
    const call = { sent, node, provider, model, limit: tokenLimitOf(request.json), changes: requestChanges(sent, path, request.json) };
    const isCut = cutAnswerFor(assumptions, sent) !== undefined;
    const rule = rules.find(
      ({ response, changes, acceptsLimit }) =>
        changes === undefined || responseHolds(response, changes, call.changes, { isCut, acceptsLimit }),
    );
    const assumed = rule === undefined ? assumedAnswer(call, assumptions, this.#script()) : undefined;
    const withoutLimit = rules.flatMap(({ response, changes }) => (changes ? fieldsWithoutLimit(response, changes, call.changes) : []));
    this.calls.push({ ...call, provider: rule?.provider ?? provider, rule, assumed, choice, withoutLimit });
    const response = (rule ?? assumed)?.response;
    return response && inProtocolOf(request, response);
  }
}
