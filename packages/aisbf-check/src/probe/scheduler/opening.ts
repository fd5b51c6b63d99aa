import type { ProbeRequest } from '../../model/probe-request.js';
import { phaseOf } from './phase.js';

const DIRECT_CHATS = 2;

/**
 * Whether a probe tells much for its time. A large body and a stream take long and test one property each. A chat through the balancer locks its
 * provider on every node, and a rotation mostly repeats what direct chats show.
 */
function isForemost(request: ProbeRequest): boolean {
  if (phaseOf(request) > DIRECT_CHATS) return false;
  if (request.kind === 'bracket') return request.stimuli.every(isForemost);
  if (request.kind !== 'http') return true;
  const { chat, to, bodyBytes } = request;
  return chat === undefined ? bodyBytes === undefined : chat.stream === undefined && to.kind !== 'balancer';
}

/** The first part of a run: small reads, canary rows and direct chats. They reach every component, so most causes are known after them. */
export class Opening {
  #isOver = false;

  /**
   * Those of the wanted probes that need not wait for its end.
   *
   * @param awaited requests under way that are not overdue
   */
  admit(open: readonly ProbeRequest[], awaited: readonly ProbeRequest[]): readonly ProbeRequest[] {
    if (this.#isOver) return open;
    const foremost = open.filter(isForemost);
    this.#isOver = foremost.length === 0 && awaited.length === 0;
    return this.#isOver ? open : foremost;
  }
}
