import type { Wanted } from './wanted.js';

/** A fault that was in force during a recorded run, and the components that it breaks: `node aisbf-2`, `store redis`. */
export interface InForce {
  readonly id: string;
  readonly components: readonly string[];
}

/** A run record with what is true of its cluster. */
export interface StoredRecord {
  readonly name: string;
  /** As it was written: NDJSON. */
  readonly text: string;
  /** None: the cluster was healthy. */
  readonly faults: readonly InForce[];
  /** Where it is given, findings are held against this instead of the faults. */
  readonly wanted?: Wanted | undefined;
}

/** What aisbf-check says of a record, one line each, so that a difference is read in review. */
export interface Said {
  /** The exit code, and a line for each finding. */
  readonly says: readonly string[];
  /** Where that is not true: a component that is not named, or an innocent one that is. */
  readonly wrong: readonly string[];
  /** Where one fault was in force: `CHECK CODE` of the failing test cases, with commas. Never compared: `reproduce` ranks faults by it. */
  readonly fails?: string | undefined;
  /** The lines of its whole findings: every text, and the test cases that each explains. */
  readonly snapshot: readonly string[];
}

/** What is stored beside a record. */
export interface Expectation extends Said {
  readonly faults: readonly InForce[];
}
