import { destinationName } from '../../model/key.js';
import type { HttpRequest } from '../../model/probe-request.js';
import type { Release } from './locks.js';

/** A cheap request that is this old hangs, and no longer keeps the others waiting. */
const MAX_CHEAP_TURN_MS = 2000;

/** Inference, a model listing and a login can each occupy the only event loop of a released node for seconds. */
export function isExpensive({ chat, method, path }: HttpRequest): boolean {
  // `none/models` only tests a user's token, and lists nothing.
  const costlyPath = method === 'POST' ? /\/login(\?|$)/ : /(?<!\/none)\/(models|providers\/health)(\?|$)/;
  return chat !== undefined || costlyPath.test(path);
}

/** The balancer may choose any node of this cluster. */
export function mayShareNode(first: HttpRequest, second: HttpRequest): boolean {
  if (first.to.kind === second.to.kind) return destinationName(first.to) === destinationName(second.to);
  return first.to.kind !== 'neighbour' && second.to.kind !== 'neighbour';
}

const mayShareProvider = (first: HttpRequest, second: HttpRequest): boolean =>
  first.chat?.providers?.some((provider) => second.chat?.providers?.includes(provider)) === true;

interface Turn {
  readonly request: HttpRequest;
  readonly isAlone: boolean;
  readonly isExpensive: boolean;
  readonly begin: () => void;
}

const isExclusive = (turn: Turn): boolean => turn.isExpensive || turn.isAlone;

/** What the run has learned from its chats so far. */
export interface ChatLoad {
  leavesNodeResponsive(request: HttpRequest): boolean;
  needsProviderAlone(request: HttpRequest): boolean;
}

/**
 * Keeps the requests of this run from queueing behind each other on a node. Cheap requests share a node, and an expensive one has it to
 * itself. A waiting request reserves nothing, so a node that hangs does not hold up the other nodes.
 */
export class NodeTurns {
  readonly #waiting = new Set<Turn>();
  readonly #running = new Set<Turn>();
  /** Only these can hold up a cheap request. Comparing it with all the others would slow down a large cluster. */
  readonly #runningExclusive = new Set<Turn>();

  /** @param allowsOverlap true if the cluster file asks for more concurrency than the default */
  constructor(
    readonly chats: ChatLoad,
    readonly allowsOverlap: boolean,
  ) {}

  /** @param isAlone true keeps all other requests off the node, even those that seem harmless */
  acquire(request: HttpRequest, isAlone: boolean): Promise<Release> {
    return new Promise((resolve) => {
      const begin = (): void => {
        const timer = isExclusive(turn) ? undefined : setTimeout(() => this.#end(turn), MAX_CHEAP_TURN_MS);
        resolve(() => {
          clearTimeout(timer);
          this.#end(turn);
        });
      };
      const turn: Turn = { request, isAlone, isExpensive: isExpensive(request), begin };
      this.#waiting.add(turn);
      this.#admit(turn);
    });
  }

  admitWaiting(): void {
    for (const turn of this.#waiting) this.#admit(turn);
  }

  #end(turn: Turn): void {
    if (!this.#running.delete(turn)) return;
    this.#runningExclusive.delete(turn);
    const { request } = turn;
    const unblocked = [...this.#waiting].filter((next) => mayShareNode(request, next.request) || mayShareProvider(request, next.request));
    // The time limit of a spec's later step is already running.
    for (const next of unblocked) if (next.request.step?.isFollowUp) this.#admit(next);
    for (const next of unblocked) this.#admit(next);
  }

  #admit(turn: Turn): void {
    for (const running of isExclusive(turn) ? this.#running : this.#runningExclusive) if (this.#disturb(turn, running)) return;
    if (!this.#waiting.delete(turn)) return;
    this.#running.add(turn);
    if (isExclusive(turn)) this.#runningExclusive.add(turn);
    turn.begin();
  }

  #disturb(first: Turn, second: Turn): boolean {
    if (first.request.chat?.atOnce && second.request.chat?.atOnce) return false;
    const either = (holds: (turn: Turn) => boolean): boolean => holds(first) || holds(second);
    if (mayShareProvider(first.request, second.request) && either(({ request }) => this.chats.needsProviderAlone(request))) return true;
    if (!mayShareNode(first.request, second.request)) return false;
    if (either(({ isAlone }) => isAlone)) return true;
    if (this.allowsOverlap && !either(({ request }) => request.health === true)) return false;
    return either((turn) => turn.isExpensive && !this.chats.leavesNodeResponsive(turn.request));
  }
}
