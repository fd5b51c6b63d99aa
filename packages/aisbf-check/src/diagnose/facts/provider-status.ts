import { groupedBy, unique } from '../../judge/result-queries.js';
import { type Control, type ProviderCode, targetKey } from './controls.js';

export interface ProviderStatus {
  readonly provider: string;
  readonly failing: readonly string[];
  readonly working: readonly string[];
  readonly cooling: readonly string[];
  readonly codes: readonly ProviderCode[];
}

/** The chat completed but cost more than the route allows, so the provider is reachable. */
const OVERPRICED_CODE: ProviderCode = 'too-expensive';

const isOverpriced = ({ outcome }: Control): boolean => typeof outcome === 'object' && outcome.code === OVERPRICED_CODE;

/**
 * Separates 2 problems that one provider can have at once: it costs too much on some nodes, and fails on other nodes.
 * `overpriced` has the controls of such providers that cost too much. `reachability` has all controls, with the `overpriced` ones set to `ok`.
 */
export function separateOverpriced(controls: readonly Control[]): {
  readonly overpriced: readonly Control[];
  readonly reachability: readonly Control[];
} {
  const overpriced = controls.filter(isOverpriced);
  const overpricedTargets = new Set(overpriced.map(targetKey));
  const failsElsewhere = (provider: string): boolean =>
    controls.some((one) => one.provider === provider && typeof one.outcome === 'object' && !overpricedTargets.has(targetKey(one)));
  const providersWithBothProblems = new Set(overpriced.map(({ provider }) => provider).filter(failsElsewhere));
  return {
    overpriced: overpriced.filter(({ provider }) => providersWithBothProblems.has(provider)),
    reachability: controls.map((one) =>
      isOverpriced(one) && providersWithBothProblems.has(one.provider) ? { ...one, outcome: 'ok' as const } : one,
    ),
  };
}

/** One success on a node outweighs any failures there. */
export function providerStatuses(controls: readonly Control[]): readonly ProviderStatus[] {
  return [...groupedBy(controls, ({ provider }) => provider)].map(([provider, providerControls]) => {
    const workingNodes = new Set(providerControls.filter((control) => control.outcome === 'ok').map((control) => control.node));
    const failures = providerControls.filter((control) => typeof control.outcome === 'object' && !workingNodes.has(control.node));
    const failing = unique(failures.map((control) => control.node));
    const cooling = unique(providerControls.filter((control) => control.outcome === 'cooldown').map((control) => control.node));
    const codes = failures.flatMap((control) => (typeof control.outcome === 'object' ? [control.outcome.code] : []));
    return { provider, failing, working: [...workingNodes], cooling, codes };
  });
}
