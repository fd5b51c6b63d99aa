import { sortBy } from 'es-toolkit';
import { cooldownWarningOf } from '../diagnose/phrases/safe-commands.js';
import { groupedBy } from '../judge/result-queries.js';
import type { RunView } from '../judge/run-view.js';
import type { Finding } from '../model/finding.js';
import { memoizePerObject } from '../model/once.js';
import { alikeFailures } from './specs/alike-failures.js';

export interface FoldedFinding extends Finding {
  /** The number of other findings that this one stands for. */
  readonly foldedCount?: number;
}

/** True if the finding only says that a spec fails, and names no cause. */
export const restatesFailure = ({ id }: Finding): boolean => id === 'spec-fails';

const warningOf = memoizePerObject((view: RunView) => cooldownWarningOf(view) ?? '');

/** The warning against another run is left out, because only one of several equal findings has it. */
export const adviceOf = ({ firstCheck }: Finding, view: RunView): string => firstCheck.replace(warningOf(view), '').trim();

export const causesFirst = (findings: readonly Finding[]): readonly Finding[] =>
  sortBy(findings, [({ waived }) => waived !== null, ({ severity }) => severity === 'warning', restatesFailure]);

/**
 * Makes one finding of those whose specs fail alike and get the same advice.
 * @param maxPerId further findings with the same id are folded into the last one that stays
 */
export function foldFindings(findings: readonly Finding[], view: RunView, maxPerId = Number.POSITIVE_INFINITY): readonly FoldedFinding[] {
  const kinds = alikeFailures(view).flatMap(({ failures }, kind) => failures.map(({ spec }) => ({ name: spec.name, kind })));
  const kindsBySpec = groupedBy(kinds, ({ name }) => name);
  const foldKeyOf = (finding: Finding): string => {
    if (!restatesFailure(finding)) return finding.title;
    const specKinds = finding.specs?.flatMap((name) => kindsBySpec.get(name)?.map(({ kind }) => kind));
    return JSON.stringify([specKinds, finding.waived, adviceOf(finding, view)]);
  };
  const foldedCounts = new Map<Finding, number>();
  for (const sameId of groupedBy(findings, ({ id, severity, waived }) => `${id} ${severity} ${waived === null}`).values()) {
    const alike = [...groupedBy(sameId, foldKeyOf).values()];
    for (const [first, ...others] of [...alike.slice(0, maxPerId - 1), alike.slice(maxPerId - 1).flat()])
      if (first !== undefined) foldedCounts.set(first, others.length);
  }
  return causesFirst(findings).flatMap((finding) => {
    const foldedCount = foldedCounts.get(finding);
    return foldedCount === undefined ? [] : { ...finding, foldedCount };
  });
}
