import { locate } from 'aisbf-check/runs';
import type { Correlation } from './fleet-document-schema.js';

/** A cluster whose checks could have detected a cause, and whether it has that cause. */
export interface Evaluated {
  readonly labels: Readonly<Record<string, string>>;
  readonly isAffected: boolean;
}

const countsOf = (clusters: readonly Evaluated[]): Correlation['inside'] => ({
  affected: clusters.filter(({ isAffected }) => isAffected).length,
  of: clusters.length,
});

type Levels = readonly { readonly factor: string; readonly level: string }[];

const formatLabels = (levels: Levels): readonly string[] => levels.map(({ factor, level }) => `${factor} ${level}`);

/** Finds the labels that a cause correlates with, as a run finds the node, route or user that failures correlate with. */
export function correlationsOf(clusters: readonly Evaluated[]): readonly Correlation[] {
  const factors = [...new Set(clusters.flatMap(({ labels }) => Object.keys(labels)))];
  const observations = clusters.map(({ labels, isAffected }) => ({
    met: Object.entries(labels).map(([factor, level]) => ({ factor, level })),
    failed: isAffected ? 1 : 0,
    of: 1,
  }));
  return locate(observations, { factors }).flatMap(({ kind, cause, rivals }): readonly Correlation[] => {
    const isConclusive = kind === 'attributed' || kind === 'aliased' || (kind === 'ambiguous' && rivals.length === 0);
    if (!isConclusive || cause.length === 0) return [];
    const hasLabels = ({ labels }: Evaluated): boolean => cause.every(({ factor, level }) => labels[factor] === level);
    const [inside, outside] = [countsOf(clusters.filter(hasLabels)), countsOf(clusters.filter((one) => !hasLabels(one)))];
    // If every cluster has these labels, there is nothing to compare with.
    return outside.of === 0 ? [] : [{ labels: formatLabels(cause), alternatives: rivals.map(formatLabels), inside, outside }];
  });
}
