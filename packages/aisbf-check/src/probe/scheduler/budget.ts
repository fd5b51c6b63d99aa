import type { Budget } from '../../cluster-file/cluster.js';
import type { Outcome } from '../../model/observation.js';
import type { HttpRequest } from '../../model/probe-request.js';
import type { Spent } from '../../record/events.js';
import { costOf, tokensReserved, tokensTaken } from '../../record/tokens-of.js';

/** The cost of one request, or of all requests so far. */
interface Sums {
  readonly requests: number;
  readonly completions: number;
  readonly tokens: number;
}

const NOTHING: Sums = { requests: 0, completions: 0, tokens: 0 };

const sumsOf = (request: HttpRequest): Sums => ({
  requests: 1,
  completions: request.chat ? 1 : 0,
  tokens: request.chat ? tokensReserved(request) : 0,
});

const add = (first: Sums, second: Sums): Sums => ({
  requests: first.requests + second.requests,
  completions: first.completions + second.completions,
  tokens: first.tokens + second.tokens,
});

/**
 * Enforces the budget of the cluster file on HTTP requests. A chat reserves its worst-case tokens before it is sent, and its response
 * settles the real number. Statements on MySQL and Redis are free.
 */
export class BudgetLedger {
  #sums = NOTHING;

  constructor(readonly limit: Budget = {}) {}

  /** Returns why the budget does not cover all of these requests, or undefined if it does. */
  shortfallFor(probeRequests: readonly HttpRequest[]): string | undefined {
    const { requests, completions, tokens } = probeRequests.map(sumsOf).reduce(add, this.#sums);
    const { limit } = this;
    if (limit.requests !== undefined && requests > limit.requests) {
      return `the budget of ${limit.requests} requests is used up (${this.#sums.requests} sent)`;
    }
    if (limit.completions !== undefined && completions > limit.completions) {
      return `the budget of ${limit.completions} completions is used up (${this.#sums.completions} sent)`;
    }
    // Requests without tokens pass even if earlier chats used more than they had reserved.
    if (tokens === this.#sums.tokens) return undefined;
    if (limit.tokens !== undefined && tokens > limit.tokens) {
      return `the budget of ${limit.tokens} tokens is not enough (${this.#sums.tokens} taken or reserved)`;
    }
    const cost = costOf(tokens, limit);
    if (limit.cost !== undefined && cost !== undefined && cost > limit.cost) {
      return `the budget of ${limit.cost} is not enough (${costOf(this.#sums.tokens, limit) ?? 0} spent or reserved)`;
    }
    return undefined;
  }

  /** Charges one request. Returns why it must not be sent, or undefined if it may. */
  charge(request: HttpRequest): string | undefined {
    const shortfall = this.shortfallFor([request]);
    if (shortfall !== undefined) return shortfall;
    this.#sums = add(this.#sums, sumsOf(request));
    return undefined;
  }

  /** Replaces a chat's reservation with the tokens that it used. If the response reports no usage, the reservation stands. */
  settle(request: HttpRequest, outcome: Outcome): void {
    if (!request.chat) return;
    const taken = tokensTaken(outcome);
    if (taken === undefined) return;
    this.#sums = add(this.#sums, { requests: 0, completions: 0, tokens: taken - tokensReserved(request) });
  }

  /** What the run has used so far. It includes the cost in money if the budget has a price for tokens. */
  get spent(): Spent {
    const cost = costOf(this.#sums.tokens, this.limit);
    return cost === undefined ? this.#sums : { ...this.#sums, cost };
  }
}
