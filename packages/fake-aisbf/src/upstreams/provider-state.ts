import { setTimeout as sleep } from 'node:timers/promises';
import type { Behaviour, Dialect, UpstreamRequest } from './behaviour.js';
import type { ScriptRule } from './script.js';

const MAX_REQUESTS_KEPT = 1_000;
const MAX_BODIES_KEPT = 100;
const MAX_TIMER_MS = 2 ** 31 - 1;

const sleepUnlessAborted = (ms: number, signals: AbortSignal[]): Promise<void> =>
  sleep(Math.min(ms, MAX_TIMER_MS), undefined, { signal: AbortSignal.any(signals) }).catch(() => undefined);

export class ProviderState {
  readonly name: string;
  /** The model that the provider names when AISBF asks it to choose one. If null, it chooses the first model offered in the prompt. */
  select: string | null = null;
  /** The variant of the response format. The default is `plain`. */
  dialect?: Dialect;
  script?: readonly ScriptRule[];
  #behaviour: Behaviour = { kind: 'answer' };
  /** A change of behaviour aborts this controller, which ends all calls of `wait`. */
  #changed = new AbortController();
  /** One controller for each reply that a rule is delaying. */
  readonly #delays = new Set<AbortController>();
  #count = 0;
  readonly #requests: UpstreamRequest[] = [];

  constructor(name: string) {
    this.name = name;
  }

  get behaviour(): Behaviour {
    return this.#behaviour;
  }

  /** The number of completion and embedding requests so far. */
  get count(): number {
    return this.#count;
  }

  get requests(): readonly UpstreamRequest[] {
    return this.#requests;
  }

  /** Requests that the old behaviour delayed get their response immediately. */
  behave(behaviour: Behaviour): void {
    this.#behaviour = behaviour;
    this.#changed.abort();
    this.#changed = new AbortController();
  }

  /** Counts a completion or embedding request and returns its number, from 1. */
  nextNumber(): number {
    this.#count += 1;
    return this.#count;
  }

  /** Only the most recent ones are kept. */
  note(request: UpstreamRequest): void {
    this.#requests.push(request);
    if (this.#requests.length > MAX_REQUESTS_KEPT) this.#requests.shift();
    const index = this.#requests.length - 1 - MAX_BODIES_KEPT;
    const older = this.#requests[index];
    if (older !== undefined) this.#requests[index] = { ...older, body: undefined };
  }

  /** This is static, because public functions take a state, and its type may gain no required member. */
  static clearRequests(state: ProviderState): void {
    state.#requests.length = 0;
  }

  /** Waits for the delay of a rule. Unlike `wait`, it outlasts a change of behaviour. Returns whether `endDelays` ended it. */
  static async delay(state: ProviderState, ms: number, client: AbortSignal): Promise<boolean> {
    if (ms === 0) return false;
    const ended = new AbortController();
    state.#delays.add(ended);
    await sleepUnlessAborted(ms, [ended.signal, client]);
    state.#delays.delete(ended);
    return ended.signal.aborted;
  }

  /** Sends the replies that rules are delaying, and returns their number. */
  static endDelays(state: ProviderState): number {
    const count = state.#delays.size;
    for (const delay of state.#delays) delay.abort();
    return count;
  }

  /** Waits for `ms`, or until the behaviour changes or the client disconnects. */
  async wait(ms: number, client: AbortSignal): Promise<void> {
    await sleepUnlessAborted(ms, [this.#changed.signal, client]);
  }
}
