import { locate } from 'aisbf-check/runs';
import type { Correlation } from './fleet-document-schema.js';

export interface EvaluatedCluster {
  readonly labels: Readonly<Record<string, string>>;
  readonly isAffected: boolean;
}

const countsOf = (clusters: readonly EvaluatedCluster[]): Correlation['inside'] => ({
  affected: clusters.filter(({ isAffected }) => isAffected).length,
  of: clusters.length,
});

type Labels = readonly { readonly factor: string; readonly level: string }[];

const formatLabels = (labels: Labels): readonly string[] => labels.map(({ factor, level }) => `${factor} ${level}`);

export function correlationsOf(clusters: readonly EvaluatedCluster[]): readonly Correlation[] {
  const factors = [...new Set(clusters.flatMap(({ labels }) => Object.keys(labels)))];
  // `locate` takes observations of the form "with the labels in `met`, `failed` out of `of` trials failed". Each cluster is 1 trial.
  const observations = clusters.map(({ labels, isAffected }) => ({
    met: Object.entries(labels).map(([factor, level]) => ({ factor, level })),
    failed: isAffected ? 1 : 0,
    of: 1,
  }));
  return locate(observations, { factors }).flatMap(({ kind, cause, rivals }): readonly Correlation[] => {
    const isCertain = kind === 'attributed';
    const rivalsMarkSameClusters = kind === 'aliased';
    const isOnlyCandidate = kind === 'ambiguous' && rivals.length === 0;
    const isWorthReporting = isCertain || rivalsMarkSameClusters || isOnlyCandidate;
    if (!isWorthReporting || cause.length === 0) return [];
    const hasLabels = ({ labels }: EvaluatedCluster): boolean => cause.every(({ factor, level }) => labels[factor] === level);
    const inside = countsOf(clusters.filter(hasLabels));
    const outside = countsOf(clusters.filter((cluster) => !hasLabels(cluster)));
    const allClustersHaveLabels = outside.of === 0;
    if (allClustersHaveLabels) return [];
    return [{ labels: formatLabels(cause), alternatives: rivals.map(formatLabels), inside, outside }];
  });
}
