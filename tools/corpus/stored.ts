import type { PlantedBlame } from './planted-blame.js';
import type { QuotedError } from './quoted-errors.js';
import type { ComparedRecord } from './unrelated-differences.js';
import type { Wanted } from './wanted.js';

/** A fault that was injected during a recorded run, and the components that it breaks: `node aisbf-2`, `store redis`. */
export interface InForce {
  readonly id: string;
  readonly components: readonly string[];
}

/** A run record of the regression corpus, with the ground truth about its cluster. */
export interface StoredRecord {
  readonly name: string;
  /** The record as NDJSON. */
  readonly text: string;
  /** It is empty if the cluster was healthy. */
  readonly faults: readonly InForce[];
  /** A model-labelled expectation. If it is set, the findings are compared with it instead of with the faults. */
  readonly wanted?: Wanted | undefined;
}

/** The diagnosis of a record as lines of text, so that a change is easy to review in a diff. */
export interface Said {
  /** The exit code, and a line for each finding. */
  readonly says: readonly string[];
  /** The errors of the diagnosis, such as a faulty component that is not named, or a healthy one that is. */
  readonly wrong: readonly string[];
  /** The comma-separated `CHECK CODE` of the failing test cases, for records with one fault. It is never compared: `reproduce` ranks faults by it. */
  readonly fails?: string | undefined;
  /** The decision of the verifier on planted blame. It is counted, and not stored. */
  readonly planted?: readonly PlantedBlame[];
  /** Whether the report shows the errors of failed tests, and what its comparison shows. Both are counted, and not stored. */
  readonly quoted?: readonly QuotedError[];
  readonly compared?: ComparedRecord;
  /** The findings in full: every text, and the test cases that each explains. */
  readonly snapshot: readonly string[];
}

/** The expected diagnosis that is stored beside a record. */
export interface Expectation extends Said {
  readonly faults: readonly InForce[];
}
