import { DEFAULT_TIMEOUTS_MS } from '../../packages/aisbf-check/src/cluster-file/timeouts.js';
import type { Finding, Suspect } from '../../packages/aisbf-check/src/model/finding.js';
import type { Gate } from './gate.js';
import type { Fault } from './world/draw.js';

export type Mistake = 'red' | 'inconclusive' | 'green' | 'innocent suspect';

/** Whether the gate had a chance to see the fault. */
export function isCovered({ fault, shape, hits, reads }: Gate): boolean {
  if (fault === undefined || hits === 0) return false;
  const isBusy = shape.blocks && shape.appShare > 0;
  // Among nodes that all pause for their applications, one more short pause does not stand out.
  if (fault.kind === 'node-pauses') return !shape.quick && !isBusy;
  if (fault.kind === 'node-hangs' && Number.isFinite(fault.lastsMs)) {
    // A hang that ends looks like a long chat of an application, or like a slow model if it meets a chat of the gate.
    const longestChatMs = Math.max(DEFAULT_TIMEOUTS_MS.headersTimeoutMs, 3 * shape.chatMs + shape.freezeMs);
    // A quick gate goes on to watch its nodes only if no queue of chats or listings explains the wait.
    const minMs = longestChatMs + (shape.quick ? 4 * (3 * shape.nodes * shape.chatMs + shape.listingMs + shape.freezeMs) : 0);
    return !isBusy && reads.some(({ question, durationMs }) => question.factors.node === fault.target && durationMs > minMs);
  }
  // Only the stage `watch` compares response times.
  return !fault.kind.endsWith('-slow') || !shape.quick;
}

function isGuilty({ factor, level }: Suspect, fault: Fault | undefined): boolean {
  // Every route of the world uses both providers.
  const usesProvider = fault?.kind.startsWith('provider') === true && (factor === 'route' || factor === 'spec');
  // `everything` names no component.
  return usesProvider || (fault !== undefined && factor === 'everything') || level === fault?.target;
}

/** True if a finding says that it cannot tell its suspects from others, and the broken component alone is one of those. */
export const isUndecided = ({ attribution, rivals }: Finding, fault: Fault | undefined): boolean =>
  attribution === 'ambiguous' && rivals.some((rival) => rival.every((suspect) => isGuilty(suspect, fault)));

/** Compares the result of a gate with the known health of its world. */
export function mistakesOf(gate: Gate): readonly Mistake[] {
  const { fault, document } = gate;
  const suspects = document.findings.flatMap(({ culprits }) => culprits);
  const accused = document.findings.filter((finding) => !isUndecided(finding, fault)).flatMap(({ culprits }) => culprits);
  const mistakes: Readonly<Record<Mistake, boolean>> = {
    red: fault === undefined && document.exitCode === 1,
    inconclusive: fault === undefined && document.exitCode === 2,
    green: isCovered(gate) && document.exitCode === 0 && !suspects.some((suspect) => isGuilty(suspect, fault)),
    'innocent suspect': accused.some((suspect) => !isGuilty(suspect, fault)),
  };
  return (['red', 'inconclusive', 'green', 'innocent suspect'] as const).filter((mistake) => mistakes[mistake]);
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
