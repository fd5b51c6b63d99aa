import type { Failure, Pattern } from './failure.js';

/** The diagnosis that is expected for a randomly generated failure. It is derived from the failure's definition alone. */
export interface Expectation {
  /** One finding must name all of these components. */
  readonly names: readonly string[];
  /** The far end of a broken link. It still serves all other clients, so naming it without the near end is a false positive. */
  readonly farEnd?: string;
  /** The injected pattern, followed by those that look the same to a client. */
  readonly patterns: readonly Pattern[];
}

function componentsOf({ site, node, provider }: Failure): Omit<Expectation, 'patterns'> {
  const [theNode, theProvider] = [`node ${node}`, `provider ${provider}`];
  return {
    node: { names: [theNode] },
    balancer: { names: ['entry balancer'] },
    mysql: { names: ['store mysql'] },
    redis: { names: ['store redis'] },
    provider: { names: [theProvider] },
    'balancer-node': { names: ['entry balancer', theNode] },
    'node-mysql': { names: [theNode], farEnd: 'store mysql' },
    'node-redis': { names: [theNode], farEnd: 'store redis' },
    'node-provider': { names: [theNode, theProvider], farEnd: theProvider },
  }[site];
}

function equivalentPatterns({ site, pattern }: Failure): readonly Pattern[] {
  // A run sees every counted request only at the balancer. No client can see which worker accepts its connection.
  return (pattern === 'every-nth' && site !== 'balancer') || pattern === 'by-worker' ? ['some'] : [];
}

export const expectationOf = (failure: Failure): Expectation => ({
  ...componentsOf(failure),
  patterns: [failure.pattern, ...equivalentPatterns(failure)],
});
