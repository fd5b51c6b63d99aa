import type { Random, Shape } from './draw.js';

/** The event loops of the nodes. Each serves one piece of work at a time, in the order of arrival. */
export class EventLoops {
  /** How long each chat of an application took. */
  readonly appDurationsMs: number[] = [];
  readonly #freeAtMs: number[];
  #nextAppMs: number;
  #turn = 0;

  constructor(
    readonly shape: Shape,
    readonly random: Random,
  ) {
    // Applications have been calling before the gate begins.
    const sinceMs = -10 * shape.appMs;
    this.#freeAtMs = Array.from({ length: shape.nodes }, () => sinceMs);
    this.#nextAppMs = sinceMs + this.#gapMs();
  }

  /** Returns the node whose turn it is at a round-robin balancer. */
  nextNode(atMs: number): number {
    this.#admitApplications(atMs);
    return this.#turn++ % this.shape.nodes;
  }

  /** Returns when a node ends work that arrives at `atMs`. */
  serve(node: number, atMs: number, workMs: number): number {
    this.#admitApplications(atMs);
    return this.#enqueue(node, atMs, workMs);
  }

  standStill(node: number, atMs: number, forMs: number): void {
    this.#admitApplications(atMs);
    this.#freeAtMs[node] = Math.max(atMs + forMs, this.#freeAtMs[node] ?? 0);
  }

  #enqueue(node: number, atMs: number, workMs: number): number {
    const endMs = Math.max(atMs, this.#freeAtMs[node] ?? 0) + workMs;
    this.#freeAtMs[node] = endMs;
    return endMs;
  }

  #admitApplications(untilMs: number): void {
    const { nodes, appMs, blocks } = this.shape;
    for (; this.#nextAppMs <= untilMs; this.#nextAppMs += this.#gapMs()) {
      const endMs = this.#enqueue(this.#turn++ % nodes, this.#nextAppMs, blocks ? appMs : 5);
      this.appDurationsMs.push(endMs - this.#nextAppMs + (blocks ? 0 : appMs));
    }
  }

  /** The chats of applications are a Poisson process. */
  #gapMs(): number {
    const { nodes, appMs, appShare } = this.shape;
    return appShare === 0 ? Number.POSITIVE_INFINITY : (-Math.log(1 - this.random()) * appMs) / (appShare * nodes);
  }
}
