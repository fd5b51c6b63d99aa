import { partition } from 'es-toolkit';
import type { GateSet } from './draw-gates.js';
import { JUDGEMENTS, type Judgement } from './oracle.js';

export interface JudgedGate {
  readonly seed: number;
  readonly set?: GateSet;
  readonly judgement: Judgement;
  readonly lostRequests: number;
  /** A member fails only for prompts like those of the specs, so no control chat can warn the run. */
  readonly hasPromptError?: boolean;
  readonly exitCode?: number;
  readonly isWronglyGreen?: boolean;
  /** One of the gate's chats met the first fault of the scenario. */
  readonly metError?: boolean;
  readonly startedCooldown?: boolean;
  /** For the providers that the gate has locked: the most nodes on which gates and earlier locks have left one of them locked. */
  readonly lockedNodes?: number;
}

type Gates = readonly JudgedGate[];
type Predicate = (gate: JudgedGate) => boolean | undefined;

const hasLost: Predicate = ({ lostRequests }) => lostRequests > 0;
const isWronglyGreen: Predicate = (gate) => gate.isWronglyGreen;
const hasLocked: Predicate = ({ lockedNodes = 0 }) => lockedNodes > 0;
const hasSpreadLock: Predicate = ({ lockedNodes = 0 }) => lockedNodes > 1;

const inSet = (gates: Gates, set: GateSet): Gates => gates.filter((gate) => gate.set === set);

function countOf(gates: Gates, matches: Predicate): string {
  const seeds = gates.filter(matches).map(({ seed }) => seed);
  return `${seeds.length} of ${gates.length}${seeds.length === 0 ? '' : ` (${seeds.join(' ')})`}`;
}

/** The kinds of loss restate the runner's own rules, so the first number exempts none of them. */
export function summaryOfBroken(gates: Gates): readonly string[] {
  const shareOf = (some: Gates, matches = hasLost) => `${some.filter(matches).length} of ${some.length}`;
  const byKind = JUDGEMENTS.map(
    (kind) => `${kind}: ${(kind === 'harmless' ? shareOf : countOf)(gates, ({ judgement }) => judgement === kind)}`,
  );
  const [withPromptError, others] = partition(gates, ({ hasPromptError }) => hasPromptError === true);
  const split = `with an error for only the specs' prompts: ${shareOf(withPromptError)}; with other faults: ${shareOf(others)}`;
  return [`${shareOf(gates)} gates made an application lose a request`, split, ...byKind];
}

export function summaryOf(gates: Gates): readonly string[] {
  const [broken, healthy, oneSpec] = [inSet(gates, 'broken'), inSet(gates, 'healthy'), inSet(gates, 'one spec')];
  const bursts = inSet(gates, 'burst').filter(({ metError }) => metError);
  return [
    ...summaryOfBroken(broken),
    `passed although a plain client fails: ${countOf(broken, isWronglyGreen)}`,
    `healthy clusters with a rate limit: ${countOf(healthy, hasLost)} lost a request, and ${countOf(healthy, ({ exitCode }) => exitCode !== 0)} did not pass`,
    `bursts of errors that a gate met: it started a cooldown in ${countOf(bursts, ({ startedCooldown }) => startedCooldown)}`,
    `faults of only one spec: ${countOf(oneSpec, hasLost)} lost a request, and ${countOf(oneSpec, isWronglyGreen)} passed wrongly`,
    `gates that locked a provider: ${countOf(gates, hasLocked)}`,
    `  on a healthy cluster: ${countOf(healthy, hasLocked)}`,
    `  on more than one node: ${countOf(gates, hasSpreadLock)}`,
  ];
}

/** The allowance covers the losses on clusters with a lasting fault. Bursts are only counted. */
export function isAcceptable(gates: Gates, allowedLosses: number): boolean {
  const [healthy, oneSpec] = [inSet(gates, 'healthy'), inSet(gates, 'one spec')];
  const losses = [...inSet(gates, 'broken'), ...oneSpec].filter(hasLost).length;
  const isNeverAllowed = healthy.some(hasLost) || healthy.some(hasLocked) || gates.some(hasSpreadLock) || oneSpec.some(isWronglyGreen);
  return losses <= allowedLosses && !isNeverAllowed;
}
