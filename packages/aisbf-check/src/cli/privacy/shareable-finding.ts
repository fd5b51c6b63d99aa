import { pick, uniq } from 'es-toolkit';
import { rerunDiagnoseCommand } from '../../diagnose/phrases/follow-up.js';
import { didNotPass } from '../../judge/result-queries.js';
import type { Finding, Suspect } from '../../model/finding.js';
import { fingerprintOf } from '../../model/fingerprint.js';
import { FINDING_FIELDS } from './fields/results.js';
import { forService } from './fields/rules.js';
import { type Diagnoses, shareableTexts } from './finding-texts.js';
import { nameOrRemoved, type PublicFacts } from './public-facts.js';

const MAX_EVIDENCE_LINES = 3;

/** The name of a provider or route may have been read from a private response, so it stays only if it is known from elsewhere. */
function shareableSuspect({ factor, level: name }: Suspect, facts: PublicFacts): Suspect {
  const mayComeFromResponse = factor === 'provider' || factor === 'route';
  return { factor, level: mayComeFromResponse ? nameOrRemoved(name, facts) : name };
}

/** A fingerprint identifies a finding by its id and suspects. This captures `alpha` in `provider-down: provider alpha`. */
const PROVIDER_OR_ROUTE = /(?:: |,)(?:provider|route) ([^,]+)/g;

function hasOnlyPublicNames(fingerprint: string, facts: PublicFacts): boolean {
  const names = [...fingerprint.matchAll(PROVIDER_OR_ROUTE)].map(([, name = '']) => name);
  return names.every(facts.isName);
}

/** Returns the reasons, without private texts, why the test cases that a finding explains did not pass. */
function reasonsOfExplainedCases(finding: Finding, { original, shareable }: Diagnoses): readonly string[] {
  const explainedCases = shareable.view.cells.filter(({ id }) => original.causes.get(id)?.includes(finding));
  const reasons = explainedCases.filter(didNotPass).map(({ verdict }) => verdict.reason);
  return uniq(reasons).slice(0, MAX_EVIDENCE_LINES);
}

/**
 * Returns the form of a finding that another service may get. It has the original suspects, severity and counts, but none of the original
 * sentences. Those come from the same finding in the second diagnosis, which never saw the users' prompts and answers. If that diagnosis
 * lacks the finding, they come from the finding's templates and from its test cases.
 * @example A finding that quotes the answer `No, Erika` keeps its title `Spec "refund" fails`. Its evidence says `[text removed]`.
 */
export function shareableFinding(finding: Finding, diagnoses: Diagnoses): Finding {
  const { shareable, facts } = diagnoses;
  const fingerprint = fingerprintOf(finding);
  const rediagnosed = shareable.document.findings.find((other) => fingerprintOf(other) === fingerprint);
  const shareableSuspects = (list: readonly Suspect[]) => list.map((suspect) => shareableSuspect(suspect, facts));
  const suspects = shareableSuspects(finding.culprits);
  const { title, firstCheck, likely } = shareableTexts(finding, suspects, rediagnosed, diagnoses);
  const evidenceLines = rediagnosed?.evidence ?? { facts: reasonsOfExplainedCases(finding, diagnoses) };
  const originalCounts = pick(finding.evidence, ['inside', 'outside']);
  const [spec] = finding.specs ?? [];
  return forService(finding, FINDING_FIELDS, {
    about: hasOnlyPublicNames(fingerprint, facts) ? finding.about : undefined,
    replaces: finding.replaces?.filter((replaced) => hasOnlyPublicNames(replaced, facts)),
    culprits: suspects,
    rivals: finding.rivals.map(shareableSuspects),
    title,
    firstCheck,
    likely,
    acceptLines: rediagnosed?.acceptLines,
    unmet: rediagnosed?.unmet,
    evidence: { ...evidenceLines, ...originalCounts },
    next: rediagnosed?.next ?? rerunDiagnoseCommand(shareable.view, spec === undefined ? {} : { spec }),
  });
}
