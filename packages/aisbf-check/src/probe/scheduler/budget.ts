import type { Budget } from '../../cluster-file/cluster.js';
import type { Outcome } from '../../model/observation.js';
import type { HttpRequest } from '../../model/probe-request.js';
import type { Spent } from '../../record/events.js';
import { costOf, tokensReserved, tokensTaken } from '../../record/tokens-of.js';

/** What is counted, of one request or of all so far. */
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

const add = (one: Sums, other: Sums): Sums => ({
  requests: one.requests + other.requests,
  completions: one.completions + other.completions,
  tokens: one.tokens + other.tokens,
});

/**
 * Counts what is sent to nodes, balancer and neighbours, against what may be. Tokens are reserved before a chat is sent, for the worst
 * it can take, and settled by what its answer tells. Statements on the stores cost nothing here.
 */
export class BudgetLedger {
  #sums = NOTHING;

  constructor(readonly limit: Budget = {}) {}

  /** Why these cannot all be sent, or undefined. */
  lacksFor(probeRequests: readonly HttpRequest[]): string | undefined {
    const { requests, completions, tokens } = probeRequests.map(sumsOf).reduce(add, this.#sums);
    const { limit } = this;
    if (limit.requests !== undefined && requests > limit.requests) {
      return `the budget of ${limit.requests} requests is used up (${this.#sums.requests} sent)`;
    }
    if (limit.completions !== undefined && completions > limit.completions) {
      return `the budget of ${limit.completions} completions is used up (${this.#sums.completions} sent)`;
    }
    // What costs nothing is let through, also where what was sent before took more than it was thought to.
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

  /** Reserves one request; undefined when it may be sent, otherwise why not. */
  take(request: HttpRequest): string | undefined {
    const lack = this.lacksFor([request]);
    if (lack !== undefined) return lack;
    this.#sums = add(this.#sums, sumsOf(request));
    return undefined;
  }

  /** Puts what a request took in the place of what was reserved for it; where nobody told, the reservation stands. */
  settle(request: HttpRequest, outcome: Outcome): void {
    if (!request.chat) return;
    const taken = tokensTaken(outcome);
    if (taken === undefined) return;
    this.#sums = add(this.#sums, { requests: 0, completions: 0, tokens: taken - tokensReserved(request) });
  }

  get spent(): Spent {
    const cost = costOf(this.#sums.tokens, this.limit);
    return cost === undefined ? this.#sums : { ...this.#sums, cost };
  }
}
