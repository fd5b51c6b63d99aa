import type { RunView } from '../judge/run-view.js';
import type { CaseId } from '../model/case-id.js';
import type { Finding } from '../model/finding.js';
import type { Document } from './document.js';

/** A run, judged and diagnosed: all that a report is made of. */
export interface Assessment {
  readonly view: RunView;
  readonly document: Document;
  /** What explains a cell, for those that a finding accounts for. */
  readonly causes: ReadonlyMap<CaseId, readonly Finding[]>;
}
