import { type Assessment, type Finding, fingerprintOf } from 'aisbf-check/runs';
import { compact, difference, xor } from 'es-toolkit';

/** A finding's id, and the variants of its definition that applied. A variant tells apart causes such as a full and a read-only Redis. */
export interface DiagnosisKind {
  readonly id: string;
  readonly variants: readonly string[];
}

/** These variants say how much one run saw of a failure, so two runs of the same fault may differ in them. */
const VARIANTS_OF_EVIDENCE = ['unconfirmed', 'by-controls', 'once'];

export const diagnosisKindOf = (wordings: Assessment['wordings'], finding: Finding): DiagnosisKind => ({
  id: finding.id,
  variants: compact([...(wordings?.get(fingerprintOf(finding))?.variants ?? [])]),
});

export const isSameKind = (left: DiagnosisKind, right: DiagnosisKind): boolean =>
  left.id === right.id && difference(xor(left.variants, right.variants), VARIANTS_OF_EVIDENCE).length === 0;
