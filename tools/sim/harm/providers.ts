import { STATUS_CODES } from 'node:http';
import { UpstreamError } from '../../../packages/fake-aisbf/src/node/upstream-error.js';
import { chatAnswer } from '../../../packages/fake-aisbf/src/upstreams/chat-answer.js';
import { protocolForDialect } from '../../../packages/fake-aisbf/src/upstreams/dialects.js';
import type { Completion } from '../../../packages/fake-aisbf/src/upstreams/prompt.js';
import { ProviderState } from '../../../packages/fake-aisbf/src/upstreams/provider-state.js';
import { openaiProtocolWith } from '../../../packages/fake-aisbf/src/upstreams/response.js';
import { now } from '../clock.js';
import type { ProviderReply } from '../world/nodes.js';
import { signatureOf } from './agents.js';
import type { ProviderCall } from './outcome.js';
import { appliesTo, type Behaviour, GATE_START_MS, providerOf, RIGHT_REPLY, type Scenario } from './scenario.js';

/** The providers of a scenario, which all nodes share. */
export class Providers {
  readonly #matches = new Map<Behaviour, number>();
  readonly #firstMatchMs = new Map<Behaviour, number>();
  readonly #acceptedMs = new Map<string, readonly number[]>();
  #completions = 0;

  constructor(
    readonly behaviours: readonly Behaviour[],
    readonly reports: Scenario['reports'],
    readonly rateLimits: Scenario['rateLimits'] = {},
  ) {}

  #isWithinLimit(provider: string): boolean {
    const inLastMinute = this.#acceptedMs.get(provider)?.filter((ms) => ms > now() - 60_000) ?? [];
    if (inLastMinute.length >= (this.rateLimits?.[provider] ?? Number.POSITIVE_INFINITY)) return false;
    this.#acceptedMs.set(provider, [...inLastMinute, now()]);
    return true;
  }

  #isActive(behaviour: Behaviour): boolean {
    const { afterMs, forMs = Number.POSITIVE_INFINITY } = behaviour;
    const beginsMs = afterMs === undefined ? (this.#firstMatchMs.get(behaviour) ?? now()) : GATE_START_MS + afterMs;
    return beginsMs <= now() && now() < beginsMs + forMs;
  }

  call(member: string, node: string, { text, stream }: Completion): ProviderCall {
    if (!this.#isWithinLimit(providerOf(member))) return { member, gave: 429 };
    const behaviour = this.behaviours.find(
      (one) => appliesTo(one, member, node, text) && !(stream ? one.exceptInStreams : one.onlyInStreams) && this.#isActive(one),
    );
    if (behaviour === undefined) return { member, gave: 'right' };
    if (!this.#firstMatchMs.has(behaviour)) this.#firstMatchMs.set(behaviour, now());
    const earlierCalls = this.#matches.get(behaviour) ?? 0;
    this.#matches.set(behaviour, earlierCalls + 1);
    const { afterCalls = 0, times = Number.POSITIVE_INFINITY, gives, says, takesMs } = behaviour;
    if (earlierCalls < afterCalls || earlierCalls >= afterCalls + times) return { member, gave: 'right' };
    return { member, gave: gives, says, takesMs };
  }

  replyTo({ member, gave, says }: ProviderCall, request: Completion): ProviderReply {
    if (gave === 'cut') throw new UpstreamError('All connection attempts failed');
    if (typeof gave === 'number') return { status: gave, pieces: [JSON.stringify({ error: { message: says ?? STATUS_CODES[gave] } })] };
    const state = new ProviderState(providerOf(member));
    const isWrong = gave === 'wrong' || (gave === 'wrong-in-streams' && request.stream);
    state.script = [{ text: isWrong ? 'No idea.' : RIGHT_REPLY }];
    if (!isWrong) state.script = [{ text: `${RIGHT_REPLY} ${signatureOf(state.name)}`, toolCall: { name: 'look_up' } }, ...state.script];
    const number = ++this.#completions;
    const { text, calls } = chatAnswer(state, number, request);
    const content = { provider: state.name, number, model: request.model, text, usage: { prompt: 3, completion: 5 } };
    const openai = calls
      ? protocolForDialect('plain', 'openai', calls)
      : openaiProtocolWith({ fields: this.reports?.[member]?.[request.stream ? 'streamed' : 'unstreamed'] ?? {} });
    return { status: 200, pieces: request.stream ? openai.stream(content) : [JSON.stringify(openai.whole(content))] };
  }
}
