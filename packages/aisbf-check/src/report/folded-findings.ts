import { sortBy } from 'es-toolkit';
import { withoutCooldownWarning } from '../diagnose/phrases/safe-commands.js';
import { mapByKnownKey } from '../judge/result-queries.js';
import type { RunView } from '../judge/run-view.js';
import type { Finding } from '../model/finding.js';
import { alikeFailures } from './specs/alike-failures.js';

export interface FoldedFinding extends Finding {
  /** The number of other findings that this one stands for. */
  readonly foldedCount?: number;
}

/** True if the finding only says that a spec fails, and names no cause. */
export const restatesFailure = ({ id }: Finding): boolean => id === 'spec-fails';

/** The warning against another run is left out, because only one of several equal findings has it. */
export const adviceOf = ({ firstCheck }: Finding, view: RunView): string => withoutCooldownWarning(view, firstCheck);

export const causesFirst = (findings: readonly Finding[]): readonly Finding[] =>
  sortBy(findings, [({ waived }) => waived !== null, ({ severity }) => severity === 'warning', restatesFailure]);

/** Makes one finding of those whose specs fail alike and get the same advice. */
export function foldFindings(findings: readonly Finding[], view: RunView): readonly FoldedFinding[] {
  const kinds = alikeFailures(view).flatMap(({ failures }, kind) => failures.map(({ spec }) => ({ name: spec.name, kind })));
  const kindsBySpec = mapByKnownKey(kinds, ({ name }) => name);
  const foldKeyOf = (finding: Finding): string => {
    const { id, severity, waived, title, culprits, specs } = finding;
    const specKinds = specs?.flatMap((name) => kindsBySpec.get(name)?.map(({ kind }) => kind));
    return JSON.stringify([id, severity, waived, adviceOf(finding, view), restatesFailure(finding) ? specKinds : [title, culprits]]);
  };
  const groups = [...mapByKnownKey(causesFirst(findings), foldKeyOf).values()];
  return groups.flatMap(([first, ...others]) => (first === undefined ? [] : { ...first, foldedCount: others.length }));
}
