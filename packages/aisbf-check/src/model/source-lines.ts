import type { SourceLocation, Spec, SpecStep } from './spec.js';

/** Changes each line of its file that a spec keeps for code frames. */
export function mapSourceLines(spec: Spec, change: (line: string) => string): Spec {
  const located = <T extends { readonly at: SourceLocation }>(item: T): T => ({ ...item, at: { ...item.at, text: change(item.at.text) } });
  const mapStep = (step: SpecStep): SpecStep =>
    located({ ...step, expect: step.expect.map(located), captures: step.captures.map(located) });
  return located({ ...spec, steps: spec.steps.map(mapStep), cleanup: spec.cleanup.map(mapStep) });
}
