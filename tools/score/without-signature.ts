import { allChecks, assess, type Finding } from 'aisbf-check/runs';
import { allRules } from '../../packages/aisbf-check/src/diagnose/rules/registry.js';
import { type JudgedComponent, scoreBlamedComponents } from './judge-component.js';
import { readStoredFaults, type StoredFault } from './stored-faults.js';

/** The diagnosis of a fault with some rules disabled, which imitates a fault that no rule anticipates. */
export interface UnforeseenOutcome extends JudgedComponent {
  readonly id: string;
  readonly place: string;
  /** Which rules were disabled. `own` means only the rules that can propose this fault's finding. */
  readonly without: 'own' | 'all';
  /** The ids of the disabled rules. */
  readonly rules: readonly string[];
  /** The titles of the findings. */
  readonly found: readonly string[];
}

const assessWith = ({ record }: StoredFault, disabledRules: readonly string[]) =>
  assess(record, allChecks, { now: new Date(record.started.at), disabledRules });

function findingsOfFault(findings: readonly Finding[], { expected }: StoredFault): readonly Finding[] {
  const right = findings.filter((finding) => scoreBlamedComponents([finding], expected).named);
  return right.length > 0 ? right : findings;
}

/**
 * Diagnoses the recorded runs of faults again, without the rules that recognise those faults.
 * The first pass learns which findings each rule proposes, and which findings each fault causes.
 * The second pass diagnoses each fault without its own rules, and then without any rule.
 */
export async function* scoreWithMatchingRulesDisabled(folder: string): AsyncIterable<UnforeseenOutcome> {
  const findingIdsByRule = new Map(allRules.map((rule) => [rule, new Set<string>()]));
  const findingIdsByFault = new Map<string, readonly string[]>();
  const nameOf = ({ id, place }: StoredFault): string => `${id}:${place}`;
  for await (const fault of readStoredFaults(folder)) {
    const { view, document } = assessWith(fault, []);
    for (const [rule, ids] of findingIdsByRule) {
      for (const { finding } of rule.propose(view)) ids.add(finding.id);
    }
    findingIdsByFault.set(
      nameOf(fault),
      findingsOfFault(document.findings, fault).map(({ id }) => id),
    );
  }
  for await (const fault of readStoredFaults(folder)) {
    const causedFindingIds = findingIdsByFault.get(nameOf(fault)) ?? [];
    const ownRules = allRules.filter((rule) => causedFindingIds.some((id) => findingIdsByRule.get(rule)?.has(id)));
    for (const without of ['own', 'all'] as const) {
      const disabledRules = (without === 'all' ? allRules : ownRules).map((rule) => rule.id);
      const { findings } = assessWith(fault, disabledRules).document;
      const { id, place, expected } = fault;
      yield {
        id,
        place,
        without,
        rules: disabledRules,
        ...scoreBlamedComponents(findings, expected),
        found: findings.map(({ title }) => title),
      };
    }
  }
}
