import type { JudgedCase } from '../judge/run-view.js';
import type { Finding } from '../model/finding.js';
import { fingerprintOf } from '../model/fingerprint.js';
import type { Assessment } from './assessment.js';
import { waivedText } from './finding-text.js';

/** Says why findings and test cases that did not pass do not fail the run. Each method returns undefined for one that does. */
export class Tolerated {
  /** Only the findings of the document know the baseline. */
  readonly #findings: ReadonlyMap<string, Finding>;

  constructor(readonly assessment: Pick<Assessment, 'document' | 'causes'>) {
    this.#findings = new Map(assessment.document.findings.map((finding) => [fingerprintOf(finding), finding]));
  }

  finding({ waived, severity }: Finding): string | undefined {
    if (waived !== null) return `waived ${waivedText(waived)}`;
    return severity === 'warning' && this.assessment.document.exitCode !== 1 ? 'warning' : undefined;
  }

  testCase({ id, result }: JudgedCase): string | undefined {
    if (result.status !== 'fail' && result.status !== 'unknown') return undefined;
    const { causes, document } = this.assessment;
    const reasons = (causes.get(id) ?? []).map((cause) => this.finding(this.#findings.get(fingerprintOf(cause)) ?? cause));
    if (reasons.length > 0 && !reasons.includes(undefined)) return reasons[0];
    return document.exitCode === 0 ? 'not required' : undefined;
  }
}
