import { type Finding, fingerprintOf } from 'aisbf-check';

// This exists only for folders without `toolVersion`. Their tests may expect `spec-fails` where today's diagnosis names a provider.

/** Returns the findings about single specs that a finding about a provider has replaced. */
export function replacedSpecFindings(finding: Finding): readonly Finding[] {
  const { specs = [], replaces = [], culprits } = finding;
  if (!culprits.some(({ factor }) => factor === 'provider')) return [];
  // A finding that names the member of a stream takes over no waiver, so it has no `replaces`.
  const isAboutSpecs = finding.id === 'spec-fails-on-component';
  return specs
    .map((spec): Finding => ({ ...finding, id: 'spec-fails', culprits: [{ factor: 'spec', level: spec }], specs: [spec], replaces: [] }))
    .filter((former) => isAboutSpecs || replaces.includes(fingerprintOf(former)));
}
