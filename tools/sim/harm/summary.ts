import { JUDGEMENTS, type Judgement } from './oracle.js';

export interface JudgedGate {
  readonly seed: number;
  readonly judgement: Judgement;
  readonly lostRequests: number;
}

/** The kinds of loss restate the runner's own rules, so this number exempts none of them. */
export const lossesAmong = (gates: readonly JudgedGate[]): number => gates.filter(({ lostRequests }) => lostRequests > 0).length;

export function summaryOf(gates: readonly JudgedGate[]): readonly string[] {
  const byKind = JUDGEMENTS.map((kind) => {
    const seeds = gates.filter(({ judgement }) => judgement === kind).map(({ seed }) => seed);
    return `${kind}: ${seeds.length} of ${gates.length}${kind === 'harmless' || seeds.length === 0 ? '' : ` (${seeds.join(' ')})`}`;
  });
  return [`${lossesAmong(gates)} of ${gates.length} gates made an application lose a request`, ...byKind];
}
