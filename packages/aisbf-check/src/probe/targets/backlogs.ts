import { once } from 'es-toolkit';
import type { Outcome } from '../../model/observation.js';
import type { HttpRequest } from '../../model/probe-request.js';
import { isSlow } from '../../patterns/slow-thresholds.js';
import { isExpensive } from '../scheduler/node-turns.js';

/** A node alternates between the requests in its queue, so one quick response may have slipped in between them. */
const QUICK_RESPONSES_IN_ROW = 2;

/** The requests of applications pile up while a node is blocked by one of ours. The node serves them before it gets our next one. */
export class Backlogs {
  /** Waiting does not help a node that is never quick, or has stopped responding. */
  readonly #quickNodes = new Set<string>();
  readonly #waits = new Map<string, () => Promise<void>>();

  constructor(
    readonly nodesOf: (request: HttpRequest) => readonly string[],
    readonly responds: (node: string) => Promise<boolean>,
    readonly now: () => number,
  ) {}

  record(request: HttpRequest, outcome: Outcome, tookMs: number): void {
    const { to } = request;
    if (to.kind === 'node' && outcome.kind !== 'answered') this.#quickNodes.delete(to.id);
    if (outcome.kind !== 'answered') return;
    if (to.kind === 'node' && !isSlow(tookMs, 'responseOnBusyMachine')) this.#quickNodes.add(to.id);
    if (!isExpensive(request) || !isSlow(tookMs, 'stalledResponse')) return;
    const untilMs = this.now() + tookMs;
    for (const node of this.nodesOf(request)) {
      const wait = once(() => this.#waitUntilQuick(node, untilMs));
      this.#waits.set(node, wait);
    }
  }

  /** Waits until the nodes of a request respond quickly, for about as long as they were blocked at most. */
  async waitFor(request: HttpRequest): Promise<void> {
    await Promise.all(this.nodesOf(request).map((node) => this.#waits.get(node)?.()));
  }

  async #waitUntilQuick(node: string, untilMs: number): Promise<void> {
    let quickResponses = 0;
    while (quickResponses < QUICK_RESPONSES_IN_ROW && this.now() < untilMs && this.#quickNodes.has(node)) {
      const sentMs = this.now();
      if (!(await this.responds(node))) this.#quickNodes.delete(node);
      quickResponses = isSlow(this.now() - sentMs, 'response') ? 0 : quickResponses + 1;
    }
  }
}
