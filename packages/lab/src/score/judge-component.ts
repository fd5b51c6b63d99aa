/**
 * Scores a diagnosis by the components that it blames. A finding lists its suspects in `culprits`, and other possible groups of suspects
 * in `rivals`. Each suspect has a kind (`factor`, such as `node`) and a name (`level`, such as `aisbf-2`). A finding's `layer` is the
 * part of the system that is at fault, such as `database`.
 */
import type { Finding, Suspect } from 'aisbf-check';
import type { Expected } from '../lab.js';

type Suspects = Expected['culprits'];

/** The store that belongs to a layer. Other layers map to the whole cluster. */
const STORE_BY_LAYER: Readonly<Record<string, Suspects[number]>> = {
  database: { factor: 'store', level: 'mysql' },
  cache: { factor: 'store', level: 'redis' },
};
/** The suspect that stands for the whole cluster. */
const EVERYTHING = { factor: 'everything', level: '*' } as const;

/** These kinds of suspects affect all nodes alike. */
const CLUSTER_WIDE_FACTORS: readonly string[] = ['setting', 'environment', 'everything'];

/** Maps a suspect to a component. A problem of all nodes belongs to what they share: the layer's store, or else the whole cluster. */
function componentOf(suspect: Suspects[number], layer: string | null): Suspects[number] {
  if (!CLUSTER_WIDE_FACTORS.includes(suspect.factor)) return suspect;
  const store = layer === null ? undefined : STORE_BY_LAYER[layer];
  return store ?? EVERYTHING;
}

/** These kinds of suspects only say which requests fail. They are ignored if the finding also names a component. */
const REQUEST_FACTORS: readonly string[] = ['identity', 'route'];

/** Returns the components that the suspects stand for, each in the form `node aisbf-2`. */
export function componentsOf(suspects: Suspects, layer: string | null): readonly string[] {
  const components = suspects.filter(({ factor }) => !REQUEST_FACTORS.includes(factor));
  const named = (components.length === 0 ? suspects : components).map((suspect) => componentOf(suspect, layer));
  return [...new Set(named.map(({ factor, level }) => `${factor} ${level}`))].sort();
}

/** Returns a text that is equal for suspects that stand for the same components. */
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
export function scoreBlamedComponents(findings: readonly Finding[], { culprits, layer }: Expected): JudgedComponent {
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
  // Blaming the whole cluster does not count as blaming a healthy component.
  const wholeCluster = `${EVERYTHING.factor} ${EVERYTHING.level}`;
  return {
    named,
    offered: named || findings.some(hasExpectedAlternative),
    innocent: [...new Set(accused)].filter((name) => !faulty.has(name) && name !== wholeCluster),
  };
}
