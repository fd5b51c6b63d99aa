import { DEFAULT_TIMEOUTS_MS } from '../../packages/aisbf-check/src/cluster-file/timeouts.js';
import type { Finding, Suspect } from '../../packages/aisbf-check/src/model/finding.js';
import type { Gate } from './gate.js';
import type { Fault } from './world/draw.js';

export type Mistake = 'red' | 'inconclusive' | 'green' | 'innocent suspect' | 'moved traffic';

const isOfOneSpec = (fault: Fault | undefined): boolean => fault?.kind.endsWith('-spec') === true;

/** Says why the gate had no chance to see the fault, or returns undefined if it had one. */
function exemptionOf({ shape, hits, reads, view }: Gate, fault: Fault): string | undefined {
  // A gate that leaves a declared request out has no excuse.
  if (isOfOneSpec(fault)) return undefined;
  if (hits === 0) return 'no request met the fault';
  const isBusy = shape.blocks && shape.appShare > 0;
  if (fault.kind === 'node-hangs' && Number.isFinite(fault.lastsMs)) {
    // A hang that ends looks like a long chat of an application, or like a slow model if it meets a chat of the gate.
    const longestChatMs = Math.max(DEFAULT_TIMEOUTS_MS.headersTimeoutMs, 3 * shape.chatMs + shape.freezeMs);
    // A quick gate goes on to watch its nodes only if no queue of chats or listings explains the wait.
    const minMs = longestChatMs + (shape.quick ? 4 * (3 * shape.nodes * shape.chatMs + shape.listingMs + shape.freezeMs) : 0);
    const standsOut = !isBusy && reads.some(({ question, durationMs }) => question.factors.node === fault.target && durationMs > minMs);
    return standsOut ? undefined : 'a hang ended, and looks like a long chat';
  }
  if (fault.kind !== 'node-pauses' && !fault.kind.endsWith('-slow')) return undefined;
  // Only the stage `watch` compares response times.
  if (shape.quick) return 'a quick gate does not look for delays';
  if (fault.kind === 'node-pauses' && isBusy) return 'short pauses on nodes that applications block anyway';
  return view.record.ended?.cutShort === undefined ? undefined : 'the search for delays gave way to the time-out';
}

const MISSED = 'missed';

/** Says why a gate with a fault exits 0, or returns undefined for any other gate. */
export function whyPassed(gate: Gate): string | undefined {
  const { fault, document } = gate;
  if (fault === undefined || document.exitCode !== 0) return undefined;
  if (document.findings.some(({ culprits }) => culprits.some((suspect) => isGuilty(suspect, fault)))) return 'a warning reports the fault';
  const exemption = exemptionOf(gate, fault);
  return exemption === undefined ? MISSED : `exempt: ${exemption}`;
}

function isGuilty({ factor, level }: Suspect, fault: Fault | undefined): boolean {
  // Every route of the world uses both providers.
  const isAffected = (fault?.kind.startsWith('provider') || isOfOneSpec(fault)) && (factor === 'route' || factor === 'spec');
  const isOtherEnd = factor === 'provider' && fault?.providers?.includes(level) === true;
  // `everything` names no component.
  return isAffected || isOtherEnd || (fault !== undefined && factor === 'everything') || level === fault?.target;
}

/** True if a finding says that it cannot tell its suspects from others, and the broken component alone is one of those. */
export const isUndecided = ({ attribution, rivals }: Finding, fault: Fault | undefined): boolean =>
  attribution === 'ambiguous' && rivals.some((rival) => rival.every((suspect) => isGuilty(suspect, fault)));

/** Compares the result of a gate with the known health of its world. */
export function mistakesOf(gate: Gate): readonly Mistake[] {
  const { fault, document } = gate;
  const accused = document.findings.filter((finding) => !isUndecided(finding, fault)).flatMap(({ culprits }) => culprits);
  const mistakes: Readonly<Record<Mistake, boolean>> = {
    red: fault === undefined && document.exitCode === 1,
    inconclusive: fault === undefined && document.exitCode === 2,
    green: whyPassed(gate) === MISSED,
    'innocent suspect': accused.some((suspect) => !isGuilty(suspect, fault)),
    'moved traffic': gate.hasMovedTraffic,
  };
  return (['red', 'inconclusive', 'green', 'innocent suspect', 'moved traffic'] as const).filter((mistake) => mistakes[mistake]);
}

export const seconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`;

/** A smaller difference between two gates may come from the order of their requests alone. */
const isMuchLonger = (ms: number, thanMs: number): boolean => ms > 1.25 * thanMs + 2000;

/** Says in what a gate without a mechanism is worse than the right gate with it. */
export function harmOf(right: Gate, without: Gate): string | undefined {
  const mistakes = mistakesOf(without);
  if (mistakes.length > 0) return mistakes.join(', ');
  if (isMuchLonger(without.tookMs, right.tookMs)) return `${seconds(without.tookMs)} instead of ${seconds(right.tookMs)}`;
  if (right.fault !== undefined || !isMuchLonger(without.appP95Ms, right.appP95Ms)) return undefined;
  return `applications' p95 ${seconds(without.appP95Ms)} instead of ${seconds(right.appP95Ms)}`;
}
