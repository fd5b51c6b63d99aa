/// <reference path="../../types/without-checker.d.ts" preserve="true" />

import type { Document, Finding, Suspect } from 'aisbf-check/runs';

/** The options of `lab.diagnose()`, which runs the checker against a lab. */
export interface DiagnoseOptions {
  /** The ids of the checks to run, such as `['same-inventory']`. By default all run, which takes a minute or more with slow replies. */
  readonly checks?: readonly string[] | undefined;
  /** The minimum time for which nodes are observed, in milliseconds. Raise it for intermittent faults. */
  readonly observeMs?: number | undefined;
  /** The path at which to write the run record, the log of the run's requests and responses. By default none is written. */
  readonly record?: string | undefined;
}

export interface LabFinding extends Finding {
  /** The components that the finding blames, by kind (`factor`): `{ node: ['aisbf-2'] }`. This regroups the inherited field `culprits`. */
  readonly suspects: { readonly [kind in Suspect['factor']]?: readonly string[] };
}

/** What `aisbf-check diagnose --json` prints, with `suspects` added to each finding. */
export interface Diagnosis extends Document {
  /** The most severe finding comes first. A healthy lab has none. */
  readonly findings: readonly LabFinding[];
}
