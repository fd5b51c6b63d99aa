import type { LocateOptions } from '../../../packages/aisbf-check/src/diagnose/locate/investigate.js';
import { type Located, locate } from '../../../packages/aisbf-check/src/diagnose/locate/locate.js';
import type { Candidate } from '../../../packages/aisbf-check/src/diagnose/locate/next-requests.js';
import type { Observation } from '../../../packages/aisbf-check/src/diagnose/locate/observation.js';
import type { Cause, Factor, Outcome } from './hidden-cause.js';
import { PERIODS, withPeriods } from './periods.js';
import type { Finding } from './score.js';

const FACTORS: readonly Factor[] = ['node', 'identity', 'route', 'provider', 'entry', 'order'];

/** Returns the known components that a request depends on. */
const candidateOf = ({ node, identity, route, providers, entry }: Omit<Outcome, 'at' | 'failed'>): Candidate<Factor> => ({
  met: [
    ...(node === undefined ? [] : [{ factor: 'node' as const, level: node }]),
    { factor: 'identity', level: identity },
    { factor: 'route', level: route },
    ...providers.map((level) => ({ factor: 'provider' as const, level, share: 1 / providers.length })),
    { factor: 'entry', level: entry },
  ],
  ...(node === undefined ? { unknown: ['node'] } : {}),
});

const observationOf = (outcome: Outcome): Observation<Factor> => ({ ...candidateOf(outcome), failed: outcome.failed ? 1 : 0, of: 1 });

/** Converts outcomes to the engine's input, and marks periodic failures in their order. */
const observationsOf = (outcomes: readonly Outcome[]): readonly Observation<Factor>[] => withPeriods(outcomes.map(observationOf));

const OPTIONS: LocateOptions<Factor> = { factors: FACTORS, grouped: 'node', choices: { order: PERIODS } };

const locateCauses = (observations: readonly Observation<Factor>[]): readonly Located<Factor>[] => locate(observations, OPTIONS);

const named = (cause: Cause): Cause => (cause.length === 0 ? [{ factor: 'everything', level: '*' }] : cause);

/** Returns the findings of the engine `locate` alone, without the rest of `diagnose`. */
export const engineFindings = (outcomes: readonly Outcome[]): readonly Finding[] =>
  locateCauses(observationsOf(outcomes)).map((located) => ({
    ...located,
    cause: located.kind === 'unattributed' ? [] : named(located.cause),
    rivals: located.rivals.map(named),
  }));
