import { USUAL_PROVIDERS } from '../../engine/chat/chat-cases.js';
import type { Cost } from '../../engine/check.js';
import { sumOfCosts } from '../../engine/cost-parts.js';
import type { Outcome } from '../../model/observation.js';
import type { HttpRequest } from '../../model/probe-request.js';
import type { BudgetLedger } from './budget.js';
import { withheldOutcome } from './permissions.js';

/** A chat through the balancer needs all nodes, so a run has about this many chats under way even on a large cluster. */
const CHATS_AT_ONCE = 2;

/** Repeats through a route go to one node in turn, and need resets that the plan does not count. */
const COST_OF_REPEATS = 3;

const isRepeat = ({ chat }: HttpRequest): boolean => chat !== undefined && chat.kind !== 'direct';

interface Limits {
  readonly budget: BudgetLedger;
  readonly nodeCount: number;
  timeLeftMs(): number;
  /** The usual cost of each test case that has no result yet. */
  remainingCosts(): readonly Cost[];
}

/** Postpones the tests of members to the end of the run unless the rest of the plan fits, so that they displace no declared test. */
export class RoomForMembers {
  /** The members of one test go together, or else some of them would be called twice. */
  readonly #hasRoomByCall = new Map<string, boolean>();
  readonly #providers = new Set<string>();
  readonly #chats = { count: 0, ms: 0 };
  #lastChatMs = 0;

  constructor(readonly limits: Limits) {}

  recordChat({ chat }: HttpRequest, tookMs: number): void {
    if (chat === undefined) return;
    for (const provider of chat.providers ?? []) this.#providers.add(provider);
    this.#chats.count++;
    this.#chats.ms += tookMs;
    this.#lastChatMs = tookMs;
  }

  postponeIfShort(request: HttpRequest): Outcome | undefined {
    if (request.mayWait !== true) return undefined;
    const key = JSON.stringify([request.forCall, isRepeat(request)]);
    const hasRoom = this.#hasRoomByCall.get(key) ?? this.#fits(request);
    this.#hasRoomByCall.set(key, hasRoom);
    return hasRoom ? undefined : withheldOutcome('budget', 'the declared tests go first, because the budget or the time is short');
  }

  #fits(request: HttpRequest): boolean {
    const { budget, nodeCount, timeLeftMs, remainingCosts } = this.limits;
    const planned = sumOfCosts(remainingCosts());
    // The plan has assumed a number of providers, which the control chats may have disproved.
    const factor = Math.max(1, this.#providers.size / USUAL_PROVIDERS) * (isRepeat(request) ? COST_OF_REPEATS : 1);
    const completions = Math.ceil(planned.completions * factor);
    const requests = planned.requests + completions - planned.completions;
    if (request.chat === undefined && request.step === undefined) return budget.hasRoomFor({ requests, completions: 0 }, request);
    // The control chats come first, and their replies are shorter than those of specs.
    const chatMs = Math.max(this.#lastChatMs, this.#chats.ms / Math.max(1, this.#chats.count));
    const neededMs = (completions * chatMs) / (nodeCount > 1 ? CHATS_AT_ONCE : 1);
    return neededMs <= timeLeftMs() && budget.hasRoomFor({ requests, completions }, request);
  }
}
