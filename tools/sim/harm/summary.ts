import { partition } from 'es-toolkit';
import { JUDGEMENTS, type Judgement } from './oracle.js';

export interface JudgedGate {
  readonly seed: number;
  readonly judgement: Judgement;
  readonly lostRequests: number;
  /** A member fails only for prompts like those of the specs, so no control chat can warn the run. */
  readonly hasPromptError?: boolean;
  readonly exitCode?: number;
}

/** The kinds of loss restate the runner's own rules, so this number exempts none of them. */
export const lossesAmong = (gates: readonly JudgedGate[]): number => gates.filter(({ lostRequests }) => lostRequests > 0).length;

export function summaryOf(gates: readonly JudgedGate[]): readonly string[] {
  const byKind = JUDGEMENTS.map((kind) => {
    const seeds = gates.filter(({ judgement }) => judgement === kind).map(({ seed }) => seed);
    return `${kind}: ${seeds.length} of ${gates.length}${kind === 'harmless' || seeds.length === 0 ? '' : ` (${seeds.join(' ')})`}`;
  });
  const shareOf = (some: readonly JudgedGate[]) => `${lossesAmong(some)} of ${some.length}`;
  const [withPromptError, others] = partition(gates, ({ hasPromptError }) => hasPromptError === true);
  const split = `with an error for only the specs' prompts: ${shareOf(withPromptError)}; with other faults: ${shareOf(others)}`;
  return [`${shareOf(gates)} gates made an application lose a request`, split, ...byKind];
}

export function summaryOfLimited(gates: readonly JudgedGate[]): string {
  const countOf = (some: readonly JudgedGate[]): string =>
    `${some.length} of ${gates.length}${some.length === 0 ? '' : ` (${some.map(({ seed }) => seed).join(' ')})`}`;
  const losses = countOf(gates.filter(({ lostRequests }) => lostRequests > 0));
  return `healthy clusters with a rate limit: ${losses} lost a request, and ${countOf(gates.filter(({ exitCode }) => exitCode !== 0))} did not pass`;
}
