import { locate } from 'aisbf-check/runs';
import type { Correlation } from './fleet-document-schema.js';

/** A cluster whose checks could have detected a cause (a finding shared by clusters), and whether it has that cause. */
export interface Evaluated {
  readonly labels: Readonly<Record<string, string>>;
  readonly isAffected: boolean;
}

const countsOf = (clusters: readonly Evaluated[]): Correlation['inside'] => ({
  affected: clusters.filter(({ isAffected }) => isAffected).length,
  of: clusters.length,
});

/** Labels in the terms of `locate`: `factor` is a label's name, such as `region`, and `level` is its value, such as `eu`. */
type Levels = readonly { readonly factor: string; readonly level: string }[];

const formatLabels = (levels: Levels): readonly string[] => levels.map(({ factor, level }) => `${factor} ${level}`);

/** Finds the labels that a cause correlates with. It uses `locate`, the statistical search for the properties that explain failures. */
export function correlationsOf(clusters: readonly Evaluated[]): readonly Correlation[] {
  const factors = [...new Set(clusters.flatMap(({ labels }) => Object.keys(labels)))];
  // Each cluster is 1 trial (`of`) under the conditions `met`. The trial failed if the cluster has the cause.
  const observations = clusters.map(({ labels, isAffected }) => ({
    met: Object.entries(labels).map(([factor, level]) => ({ factor, level })),
    failed: isAffected ? 1 : 0,
    of: 1,
  }));
  return locate(observations, { factors }).flatMap(({ kind, cause: suspectedLabels, rivals }): readonly Correlation[] => {
    // Rivals are other labels that explain the failures too. `attributed` is certain, and `aliased` means that the same clusters have the rivals.
    const isUnrivalledGuess = kind === 'ambiguous' && rivals.length === 0;
    const isConclusive = kind === 'attributed' || kind === 'aliased' || isUnrivalledGuess;
    if (!isConclusive || suspectedLabels.length === 0) return [];
    const hasLabels = ({ labels }: Evaluated): boolean => suspectedLabels.every(({ factor, level }) => labels[factor] === level);
    const inside = countsOf(clusters.filter(hasLabels));
    const outside = countsOf(clusters.filter((cluster) => !hasLabels(cluster)));
    // If every cluster has these labels, there is nothing to compare with.
    return outside.of === 0 ? [] : [{ labels: formatLabels(suspectedLabels), alternatives: rivals.map(formatLabels), inside, outside }];
  });
}
