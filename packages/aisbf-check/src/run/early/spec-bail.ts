import type { Waiver } from '../../cluster-file/cluster.js';
import { isAbout } from '../../diagnose/policy/waivers.js';
import type { Check } from '../../engine/check.js';
import { observationsOf } from '../../judge/observer/timing-failures.js';
import { casesWithIds, hasCode, providersOf } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { caseId } from '../../model/case-id.js';
import { fingerprintOf } from '../../model/fingerprint.js';
import { isExpired } from '../../model/reprieve.js';
import { SPECS_CHECK } from '../../model/spec.js';
import type { TestCase } from '../../model/test-case.js';
import type { CaseGroup, TestTally } from '../../report/test-tally.js';
import type { RunSnapshot, RunSnapshotReader } from '../../runner/interim.js';
import { activeSpecNames, specNameOf } from '../../specs/short-forms.js';
import { failsRun } from '../../verdict/exit-code.js';
import { type Assessment, assessWith } from '../assess.js';
import type { RunChecksOptions } from '../run-checks-options.js';

interface BailOptions extends Pick<RunChecksOptions, 'failOn' | 'baseline' | 'now'> {
  /** Without it, one spec that has failed on all its targets stops the run. */
  readonly maxFailedTests?: number | undefined;
}

const isWrongReply = (judged: JudgedCase, { responses }: RunView): boolean =>
  hasCode(judged, 'unmet-expectation') &&
  judged.result.data['status'] === 200 &&
  observationsOf(judged, responses).some(({ question }) => question.kind === 'http' && question.chat !== undefined);

/** Whether the waived finding, which the run has not made yet, could turn out to be the cause of this failure. */
function mayCover({ specs, culprits }: Waiver, judged: JudgedCase, view: RunView): boolean {
  const { cluster } = view.ctx;
  const { node, identity, route } = judged.test;
  const name = specNameOf(judged.test) ?? '';
  const namesAny = (levels: readonly (string | undefined)[]): boolean =>
    culprits.some((written) => levels.some((level) => written === level || written.endsWith(`:${level}`)));
  const nodes = cluster.nodes.map(({ id }) => id);
  if (specs !== undefined && judged.test.check === SPECS_CHECK) return specs.includes(name);
  if (namesAny([name, identity, route, ...providersOf(judged), ...(node === undefined ? nodes : [node])])) return true;
  // A store or the whole cluster can be behind any error, but not behind the words of a model.
  return !namesAny([...nodes, ...activeSpecNames(cluster)]) && !isWrongReply(judged, view);
}

/** Ends a run whose specs have failed for good: nothing that the rest of the run may find would tolerate them. */
export class SpecBail implements RunSnapshotReader {
  /** The fingerprints of the findings to report, if this class ended the run. */
  endedWith: readonly string[] | undefined;
  #inspectedFailures = 0;

  /** @param certain the fingerprints of the findings that the run has announced */
  constructor(
    readonly tally: TestTally,
    readonly checks: readonly Check[],
    readonly options: BailOptions,
    readonly certain: ReadonlySet<string> = new Set(),
  ) {}

  isDue(): boolean {
    const { length } = this.#failures();
    return length > this.#inspectedFailures && length >= (this.options.maxFailedTests ?? 1);
  }

  read({ record, results }: RunSnapshot): string | undefined {
    const { failOn, baseline, now = new Date(), maxFailedTests = 1 } = this.options;
    const ids = this.#failures().map(caseId);
    this.#inspectedFailures = ids.length;
    const run = assessWith(record, this.checks, { now, failOn, baseline }, results);
    const final = casesWithIds(run.view, ids).filter((judged) => this.#hasFailedForGood(judged, run, now));
    if (final.length < maxFailedTests) return undefined;
    const allFailed = [...this.tally.specs.values()].flatMap(({ failed }) => failed);
    const causes = new Set(allFailed.flatMap((test) => run.causes.get(caseId(test)) ?? []).map(fingerprintOf));
    this.endedWith = run.document.findings.map(fingerprintOf).filter((finding) => causes.has(finding) || this.certain.has(finding));
    return maxFailedTests === 1 ? 'at the first failed spec' : `after ${final.length} failed tests`;
  }

  /** A failure counts once its spec has ended on all targets, because the others are the controls of its diagnosis. */
  #failures(): readonly TestCase[] {
    const counts = ({ planned, ended, failed }: CaseGroup): boolean =>
      this.options.maxFailedTests === undefined ? failed.length === planned && failed[0]?.check === SPECS_CHECK : ended === planned;
    return [...this.tally.specs.values()].filter(counts).flatMap(({ failed }) => failed);
  }

  #hasFailedForGood(judged: JudgedCase, { view, document, causes, standings }: Assessment, now: Date): boolean {
    const { id, test } = judged;
    const { failOn, baseline } = this.options;
    if (standings?.get(id) !== 'failed' || !causes.get(id)?.some((finding) => failsRun(finding, failOn))) return false;
    // The whole run may give the failure another cause, which the baseline or a waiver knows.
    const mayBeKnown = baseline?.findings.some(({ specs, checks }) =>
      test.check === SPECS_CHECK ? specs?.includes(test.part ?? '') : checks.includes(test.check),
    );
    const isPending = (waiver: Waiver): boolean =>
      !isExpired(waiver, now) && !document.findings.some((finding) => isAbout(waiver, finding));
    return !mayBeKnown && !view.ctx.cluster.waivers.some((waiver) => isPending(waiver) && mayCover(waiver, judged, view));
  }
}
