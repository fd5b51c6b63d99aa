import type { Finding } from 'aisbf-check';
import { componentsOf } from '../score/judge-component.js';
import type { Expectation } from './expectation.js';

export interface Judgement {
  readonly isComponentRight: boolean;
  /** True if a finding that names the component states one of the expected patterns. */
  readonly isPatternRight: boolean;
  /** True if it states exactly the injected pattern. */
  readonly isPatternExact: boolean;
  /** The healthy components that a finding suspects. */
  readonly innocent: readonly string[];
  readonly isSilentPass: boolean;
}

type GradedFinding = Pick<Finding, 'culprits' | 'layer' | 'pattern'>;

const NO_SPECIFIC_COMPONENT = 'everything *';

const namedBy = ({ culprits, layer }: GradedFinding): readonly string[] =>
  componentsOf(culprits, layer).filter((name) => name !== NO_SPECIFIC_COMPONENT);

/** Grades the diagnosis of an injected failure against the expected components and failure pattern. */
export function judge(findings: readonly GradedFinding[], exitCode: number, { names, farEnd, patterns }: Expectation): Judgement {
  const isRight = (finding: GradedFinding): boolean => names.every((name) => namedBy(finding).includes(name));
  const right = findings.filter(isRight);
  const innocent = findings.flatMap((finding) =>
    namedBy(finding).filter((name) => (name === farEnd ? !isRight(finding) : !names.includes(name))),
  );
  return {
    isComponentRight: right.length > 0,
    isPatternRight: right.some(({ pattern }) => pattern !== undefined && patterns.includes(pattern)),
    isPatternExact: right.some(({ pattern }) => pattern === patterns[0]),
    innocent: [...new Set(innocent)],
    isSilentPass: exitCode === 0 && findings.length === 0,
  };
}
