import type { Finding, Suspect } from 'aisbf-check';
import type { Expected } from '../lab.js';

type Suspects = Expected['culprits'];

/** The store that belongs to a layer. Other layers map to the whole cluster. */
const STORE_BY_LAYER: Readonly<Record<string, Suspects[number]>> = {
  database: { factor: 'store', level: 'mysql' },
  cache: { factor: 'store', level: 'redis' },
};
const EVERYTHING = { factor: 'everything', level: '*' } as const;

/** These kinds of suspects affect all nodes alike. */
const CLUSTER_WIDE_FACTORS: readonly string[] = ['setting', 'environment', 'everything'];

/** Maps a suspect to a component. A problem of all nodes belongs to what they share: the layer's store, or else the whole cluster. */
const componentOf = (suspect: Suspects[number], layer: string | null): Suspects[number] =>
  CLUSTER_WIDE_FACTORS.includes(suspect.factor) ? (STORE_BY_LAYER[layer ?? ''] ?? EVERYTHING) : suspect;

/** These kinds of suspects describe requests. Next to a component they only say which requests fail, so they are then ignored. */
const REQUEST_FACTORS: readonly string[] = ['identity', 'route'];

/** Returns the components that the suspects stand for, each in the form `node aisbf-2`. */
export function componentsOf(suspects: Suspects, layer: string | null): readonly string[] {
  const components = suspects.filter(({ factor }) => !REQUEST_FACTORS.includes(factor));
  const named = (components.length === 0 ? suspects : components).map((suspect) => componentOf(suspect, layer));
  return [...new Set(named.map(({ factor, level }) => `${factor} ${level}`))].sort();
}

const componentsKey = (suspects: Suspects, layer: string | null): string => componentsOf(suspects, layer).join(', ');

export interface JudgedComponent {
  /** Whether a finding names exactly the faulty component. */
  readonly named: boolean;
  /** Whether a finding names it, or lists it as an alternative that the run could not rule out. */
  readonly offered: boolean;
  /** The healthy components that were named. */
  readonly innocent: readonly string[];
}

/** Scores a diagnosis by the components that its findings name. The ids of the findings do not matter. */
export function judgeComponent(findings: readonly Finding[], { culprits, layer }: Expected): JudgedComponent {
  const expectedKey = componentsKey(culprits, layer);
  const isExpected = (suspects: readonly Suspect[], finding: Finding): boolean =>
    componentsKey(suspects, finding.layer ?? layer) === expectedKey;
  const hasExpectedAlternative = (finding: Finding): boolean => finding.rivals.some((rival) => isExpected(rival, finding));
  const named = findings.some((finding) => isExpected(finding.culprits, finding));
  const faulty = new Set(expectedKey.split(', '));
  const accused = findings
    .filter((finding) => !hasExpectedAlternative(finding))
    .flatMap((finding) => componentsKey(finding.culprits, finding.layer ?? layer).split(', '))
    .filter((name) => name !== '');
  return {
    named,
    offered: named || findings.some(hasExpectedAlternative),
    innocent: [...new Set(accused)].filter((name) => !faulty.has(name) && name !== componentsKey([EVERYTHING], null)),
  };
}
