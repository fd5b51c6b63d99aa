import type { ChosenWording } from '../diagnose/rule.js';
import type { RunView } from '../judge/run-view.js';
import type { CaseId } from '../model/case-id.js';
import type { Finding } from '../model/finding.js';
import type { Standing } from '../model/standing.js';
import type { Document } from './document.js';

/** An evaluated and diagnosed run. Every report is rendered from it. */
export interface Assessment {
  /** The run record with the result of each test case. */
  readonly view: RunView;
  /** The summary that `--json` prints. */
  readonly document: Document;
  /** The findings that explain each test case. A test case that no finding explains has no entry. */
  readonly causes: ReadonlyMap<CaseId, readonly Finding[]>;
  /** The test cases that some finding explains, directly or as a consequence. */
  readonly explained?: ReadonlySet<CaseId>;
  /** The standing of each test, from which the exit code follows. */
  readonly standings?: ReadonlyMap<CaseId, Standing>;
  /** The definition, variants and values from which each finding was worded, by its fingerprint. */
  readonly wordings?: ReadonlyMap<string, ChosenWording>;
  /** Diagnoses another form of the same run, with the same date, rules and baseline. */
  readonly assessAgain?: (view: RunView) => Assessment;
}
