import { now } from '../clock.js';
import type { Fault, FaultKind } from './draw.js';

/** Lets the fault of a world begin and end, and counts the requests that met it. */
export class Faults {
  hits = 0;
  readonly requestsTo = new Map<string, number>();
  #beganMs: number | undefined;

  constructor(readonly fault: Fault | undefined) {
    if (fault?.afterRequests === 0) this.#beganMs = 0;
  }

  countRequest(target: string): void {
    const count = this.requestsTo.get(target) ?? 0;
    if (target === this.fault?.target && count >= this.fault.afterRequests) this.#beganMs ??= now();
    this.requestsTo.set(target, count + 1);
  }

  /** Returns the fault and its end if it affects a request that arrives now. */
  meet(kind: FaultKind, target: string): { readonly ms: number; readonly endMs: number } | undefined {
    const { fault } = this;
    if (fault?.kind !== kind || fault.target !== target || this.#beganMs === undefined) return undefined;
    const endMs = this.#beganMs + fault.lastsMs;
    if (now() >= endMs) return undefined;
    this.hits++;
    return { ms: fault.ms, endMs };
  }
}
