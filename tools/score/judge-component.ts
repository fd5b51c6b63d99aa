import type { Finding, Suspect } from 'aisbf-check/runs';
import type { Expected } from '../../packages/lab/src/model/lab.js';

type Suspects = Expected['culprits'];

const STORE_BY_LAYER: Readonly<Record<string, Suspects[number]>> = {
  database: { factor: 'store', level: 'mysql' },
  cache: { factor: 'store', level: 'redis' },
};
const EVERYTHING = { factor: 'everything', level: '*' } as const;

/** These kinds of suspects affect all nodes alike. */
const CLUSTER_WIDE_FACTORS: readonly string[] = ['setting', 'environment', 'everything'];

/** Maps a suspect to a component. A cluster-wide suspect maps to the layer's store, or to the whole cluster if the layer has no store. */
function componentOf(suspect: Suspects[number], layer: string | null): Suspects[number] {
  if (!CLUSTER_WIDE_FACTORS.includes(suspect.factor)) return suspect;
  const store = layer === null ? undefined : STORE_BY_LAYER[layer];
  return store ?? EVERYTHING;
}

/** These kinds of suspects only say which requests fail. They are ignored if the finding also names a component. */
const REQUEST_FACTORS: readonly string[] = ['identity', 'route'];

export function componentsOf(suspects: Suspects, layer: string | null): readonly string[] {
  const components = suspects.filter(({ factor }) => !REQUEST_FACTORS.includes(factor));
  const named = (components.length === 0 ? suspects : components).map((suspect) => componentOf(suspect, layer));
  return [...new Set(named.map(({ factor, level }) => `${factor} ${level}`))].sort();
}

/** Returns a text that is equal for suspects that stand for the same components. */
const componentsKey = (suspects: Suspects, layer: string | null): string => componentsOf(suspects, layer).join(', ');
const componentsInKey = (key: string): readonly string[] => key.split(', ');

export interface JudgedComponent {
  /** Whether a finding names exactly the faulty component. */
  readonly named: boolean;
  /** Whether a finding names the faulty component, or lists it as an alternative that the run could not rule out. */
  readonly offered: boolean;
  /** The healthy components that were named. */
  readonly innocent: readonly string[];
}

/** The ids of the findings do not matter. */
export function scoreBlamedComponents(findings: readonly Finding[], expected: Expected): JudgedComponent {
  const expectedKey = componentsKey(expected.culprits, expected.layer);
  const layerOf = (finding: Finding) => finding.layer ?? expected.layer;
  const isExpected = (suspects: readonly Suspect[], finding: Finding): boolean => componentsKey(suspects, layerOf(finding)) === expectedKey;
  const named = findings.some((finding) => isExpected(finding.culprits, finding));
  const hasExpectedAlternative = (finding: Finding): boolean => finding.rivals.some((suspects) => isExpected(suspects, finding));
  const faulty = new Set(componentsInKey(expectedKey));
  // A finding that offers the faulty component as an alternative does not count as blaming its own suspects.
  const blamed = findings
    .filter((finding) => !hasExpectedAlternative(finding))
    .flatMap((finding) => componentsInKey(componentsKey(finding.culprits, layerOf(finding))))
    .filter((name) => name !== '');
  // Blaming the whole cluster does not count as blaming a healthy component.
  const wholeCluster = `${EVERYTHING.factor} ${EVERYTHING.level}`;
  return {
    named,
    offered: named || findings.some(hasExpectedAlternative),
    innocent: [...new Set(blamed)].filter((name) => !faulty.has(name) && name !== wholeCluster),
  };
}
