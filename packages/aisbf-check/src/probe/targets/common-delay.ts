import { DEFAULT_CHAT_TIMEOUT_MS } from '../../cluster-file/timeouts.js';
import { destinationName } from '../../model/key.js';
import type { Outcome } from '../../model/observation.js';
import type { HttpRequest } from '../../model/probe-request.js';
import { isSlow } from '../../patterns/slow-thresholds.js';
import { isExpensive } from '../scheduler/node-turns.js';

/** On a healthy node, a read waits behind at most this many requests of other clients. */
const MAX_QUEUED_REQUESTS = 4;

const TRIVIAL_READ = 'trivial read';

/** Reads with a token have no kind, because a slow database delays them on every node. */
function kindOf(request: HttpRequest): string | undefined {
  const { chat, step, method, bearer, health } = request;
  if (chat !== undefined) return `${chat.kind} ${chat.providers ?? chat.sentinel} ${step && chat.declared?.call}`;
  if (method !== 'GET' || request.to.kind !== 'node') return undefined;
  if (isExpensive(request)) return 'listing';
  return step === undefined && (bearer.kind === 'none' || health === true) ? TRIVIAL_READ : undefined;
}

/** Learns what is slow on every node alike: a model, the listings, or everything if the nodes are busy. One slow node does not count. */
export class CommonDelay {
  readonly #longestMsByKind = new Map<string, Map<string, number>>();

  record(request: HttpRequest, outcome: Outcome, tookMs: number): void {
    const kind = kindOf(request);
    if (kind === undefined || outcome.kind !== 'answered' || outcome.answer.kind !== 'http' || outcome.answer.status !== 200) return;
    const byTarget = this.#longestMsByKind.get(kind) ?? new Map<string, number>();
    const target = destinationName(request.to);
    if (request.to.kind === 'node' || byTarget.size === 0) byTarget.set(target, Math.max(tookMs, byTarget.get(target) ?? 0));
    this.#longestMsByKind.set(kind, byTarget);
  }

  /** How long a read may take on a healthy node of this cluster. */
  get longestQueueMs(): number {
    const comparable = [...this.#longestMsByKind].filter(([kind, byTarget]) => kind !== TRIVIAL_READ || byTarget.size > 1);
    return MAX_QUEUED_REQUESTS * Math.max(0, ...comparable.map(([, byTarget]) => Math.min(...byTarget.values())));
  }

  /** Returns how much longer to wait for a read. Its default limit begins after the queue, but it never gets more time than a chat. */
  extensionMs(waitedMs: number, limitMs: number): number {
    const queueMs = this.longestQueueMs;
    return isSlow(queueMs / MAX_QUEUED_REQUESTS, 'chat') ? Math.min(DEFAULT_CHAT_TIMEOUT_MS, queueMs + limitMs) - waitedMs : 0;
  }
}
