import type { Document, Finding, Suspect } from 'aisbf-check';

export interface DiagnoseOptions {
  /** The ids of the checks to run, such as `['same-inventory']`. By default all run, which takes several seconds. */
  readonly checks?: readonly string[] | undefined;
  /** The minimum time for which nodes are observed, in milliseconds. Raise it for intermittent faults. */
  readonly observeMs?: number | undefined;
  /** A path for the run record. By default none is written. */
  readonly record?: string | undefined;
}

export interface LabFinding extends Finding {
  /** The components that `culprits` lists, by kind: `{ node: ['aisbf-2'] }`. */
  readonly suspects: { readonly [kind in Suspect['factor']]?: readonly string[] };
}

/** What `aisbf-check diagnose --json` prints, with `suspects` added to each finding. */
export interface Diagnosis extends Document {
  /** The most severe finding comes first. A healthy lab has none. */
  readonly findings: readonly LabFinding[];
}
