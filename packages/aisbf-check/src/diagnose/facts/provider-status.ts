import { uniq } from 'es-toolkit';
import { mapByKnownKey } from '../../judge/result-queries.js';
import { type Control, type ProviderCode, targetKey } from './controls.js';

/** Where one provider works and where it fails, according to its controls: the chats that called it directly through one node. */
export interface ProviderStatus {
  readonly provider: string;
  /** The nodes on which a chat with the provider failed, and none completed. */
  readonly failing: readonly string[];
  /** The nodes on which a chat with the provider completed. */
  readonly working: readonly string[];
  /** The nodes that did not call the provider, because it was in cooldown or disabled. They may be in the other lists too. */
  readonly cooling: readonly string[];
  /** The result code of each failed chat on the `failing` nodes. */
  readonly codes: readonly ProviderCode[];
}

/** The outcome of a control is `ok`, `cooldown`, or an object that describes a failure. */
const failureCodeOf = ({ outcome }: Control): ProviderCode | undefined => (typeof outcome === 'object' ? outcome.code : undefined);

const isFailure = (control: Control): boolean => failureCodeOf(control) !== undefined;

const nodesOf = (controls: readonly Control[]): readonly string[] => uniq(controls.map(({ node }) => node));

/**
 * Sums up the controls of each provider. One success on a node outweighs any failures there.
 *
 * @example
 * Beta fails once and then completes on aisbf-1, and only fails on aisbf-3. Its status has `working: ['aisbf-1'], failing: ['aisbf-3']`.
 */
export function providerStatuses(controls: readonly Control[]): readonly ProviderStatus[] {
  const controlsByProvider = mapByKnownKey(controls, ({ provider }) => provider);
  return [...controlsByProvider].map(([provider, providerControls]) => {
    const working = nodesOf(providerControls.filter(({ outcome }) => outcome === 'ok'));
    const cooling = nodesOf(providerControls.filter(({ outcome }) => outcome === 'cooldown'));
    const failures = providerControls.filter((control) => isFailure(control) && !working.includes(control.node));
    const codes = failures.flatMap((control) => failureCodeOf(control) ?? []);
    return { provider, failing: nodesOf(failures), working, cooling, codes };
  });
}

/** The chat completed but cost more than the route allows, so the provider is reachable. */
const isOverpriced = (control: Control): boolean => failureCodeOf(control) === 'too-expensive';

interface SeparatedControls {
  /** The controls that cost too much, of those providers that also fail in another way on another node. */
  readonly overpriced: readonly Control[];
  /** All controls, in which those of `overpriced` count as `ok`. */
  readonly reachability: readonly Control[];
}

/**
 * Separates 2 problems that one provider can have at once, so that each gets its own finding: it costs too much on some nodes, and it
 * fails on other nodes. The controls of a provider with only one of the problems stay as they are.
 *
 * @example
 * Beta costs too much on aisbf-1, and times out on aisbf-3. `overpriced` has the control of aisbf-1.
 * In `reachability`, beta is `ok` on aisbf-1 and still times out on aisbf-3.
 */
export function separateOverpriced(controls: readonly Control[]): SeparatedControls {
  // A target is one provider on one node.
  const overpricedTargets = new Set(controls.filter(isOverpriced).map(targetKey));
  const failuresElsewhere = controls.filter((control) => isFailure(control) && !overpricedTargets.has(targetKey(control)));
  const providersFailingElsewhere = new Set(failuresElsewhere.map(({ provider }) => provider));
  const isSeparateProblem = (control: Control): boolean => isOverpriced(control) && providersFailingElsewhere.has(control.provider);
  return {
    overpriced: controls.filter(isSeparateProblem),
    reachability: controls.map((control): Control => (isSeparateProblem(control) ? { ...control, outcome: 'ok' } : control)),
  };
}
