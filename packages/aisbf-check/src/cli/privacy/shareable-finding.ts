import { mapValues, pick, uniq } from 'es-toolkit';
import { describeFinding } from '../../diagnose/claims/describe-finding.js';
import { rerunDiagnoseCommand } from '../../diagnose/phrases/follow-up.js';
import { suspectNames } from '../../diagnose/phrases/suspect-names.js';
import type { ChosenWording } from '../../diagnose/rule.js';
import { didNotPass } from '../../judge/result-queries.js';
import type { Finding, Suspect } from '../../model/finding.js';
import { fingerprintOf } from '../../model/fingerprint.js';
import type { Assessment } from '../../report/assessment.js';
import { nameOrRemoved, type PublicFacts, TEXT_REMOVED } from './public-facts.js';

const MAX_FACTS = 3;

/** A response can name a component of these kinds. */
const NAMED_BY_RESPONSES = ['provider', 'route'];

type Words = Pick<Finding, 'title' | 'likely' | 'firstCheck'>;

export interface Diagnoses {
  readonly original: Assessment;
  /** The diagnosis of the shareable record. */
  readonly shareable: Assessment;
  readonly facts: PublicFacts;
}

/** The words with which titles join or replace names, as in `n1, n2 and 3 others` or `Spec "refund" fails`. */
const BETWEEN_NAMES = /^(?:nodes|tokens|identities|routes|providers|\d+ specs fail)$|^Spec "|" fails$| and \d+ others$|, | and | or |"/;

const isMadeOfNames = (value: string, facts: PublicFacts): boolean =>
  facts.isName(value) || value.split(BETWEEN_NAMES).every((part) => part === '' || facts.isName(part));

/** Words a finding from its definition. A value stays if it is a number or names, or if the shareable record gave it too. */
function wordsOfDefinition(wording: ChosenWording, culprits: readonly Suspect[], { shareable, facts }: Diagnoses): Words {
  const shareableValues = [...(shareable.wordings?.values() ?? [])].flatMap(({ values }) => Object.values(values));
  const values = mapValues(wording.values, (value) =>
    typeof value === 'number' || shareableValues.includes(value) || isMadeOfNames(value, facts) ? value : TEXT_REMOVED,
  );
  return pick(describeFinding({ ...wording, values }, culprits), ['title', 'likely', 'firstCheck']);
}

function wordsOf(finding: Finding, culprits: readonly Suspect[], twin: Finding | undefined, diagnoses: Diagnoses): Words {
  const wording = diagnoses.original.wordings?.get(fingerprintOf(finding));
  const defined = wording && wordsOfDefinition(wording, culprits, diagnoses);
  const plain = { title: [finding.id, ...suspectNames(culprits)].join(' '), firstCheck: 'Read the report of the run.' };
  const whole = defined?.title.includes(TEXT_REMOVED) ? [twin, defined] : [defined, twin];
  const closest = (field: 'title' | 'firstCheck'): Words =>
    [twin, defined].find((words) => words?.[field] === finding[field]) ?? whole.find((words) => words !== undefined) ?? plain;
  const { firstCheck, likely } = closest('firstCheck');
  return { title: closest('title').title, firstCheck, ...(likely && { likely }) };
}

function reasonsOf(finding: Finding, { original, shareable }: Diagnoses): readonly string[] {
  const cases = shareable.view.cells.filter((testCase) => didNotPass(testCase) && original.causes.get(testCase.id)?.includes(finding));
  return uniq(cases.map(({ verdict }) => verdict.reason)).slice(0, MAX_FACTS);
}

/**
 * Returns a finding with its original suspects, severity and counts. Its sentences come from its twin, which is the same finding in the
 * diagnosis of the shareable record, or else from its definition. So no sentence of the original is passed on.
 */
export function shareableFinding(finding: Finding, diagnoses: Diagnoses): Finding {
  const { shareable, facts } = diagnoses;
  const twin = shareable.document.findings.find((other) => fingerprintOf(other) === fingerprintOf(finding));
  const shareableSuspect = ({ factor, level }: Suspect): Suspect => ({
    factor,
    level: NAMED_BY_RESPONSES.includes(factor) ? nameOrRemoved(level, facts) : level,
  });
  const hasOnlyNames = (fingerprint: string): boolean =>
    [...fingerprint.matchAll(/(?:: |,)(?:provider|route) ([^,]+)/g)].every(([, name = '']) => facts.isName(name));
  const culprits = finding.culprits.map(shareableSuspect);
  const [spec] = finding.specs ?? [];
  return {
    ...pick(finding, ['id', 'severity', 'symptom', 'layer', 'fix', 'pattern', 'checks', 'failedChecks', 'specs']),
    ...pick(finding, ['attribution', 'waived', 'changes', 'changesCommand']),
    ...(finding.about !== undefined && hasOnlyNames(fingerprintOf(finding)) && { about: finding.about }),
    ...(finding.replaces && { replaces: finding.replaces.filter(hasOnlyNames) }),
    culprits,
    rivals: finding.rivals.map((suspects) => suspects.map(shareableSuspect)),
    ...wordsOf(finding, culprits, twin, diagnoses),
    ...(twin && pick(twin, ['acceptLines', 'unmet'])),
    evidence: { ...(twin?.evidence ?? { facts: reasonsOf(finding, diagnoses) }), ...pick(finding.evidence, ['inside', 'outside']) },
    next: twin?.next ?? rerunDiagnoseCommand(shareable.view, spec === undefined ? {} : { spec }),
  };
}
