import type { Finding } from 'aisbf-check';

export type Pattern = NonNullable<Finding['pattern']>;

/** Where a failure is injected: at a component, or on the link between 2 components. */
export type Site = 'node' | 'balancer' | 'mysql' | 'redis' | 'provider' | 'balancer-node' | 'node-mysql' | 'node-redis' | 'node-provider';

/** The requests that a failure affects. A POST is a write; `users` are requests below /api/u. */
export type Which = 'all' | 'reads' | 'writes' | 'users';

export type Effect = 'error' | 'reset' | 'hang' | 'delay';

/** A randomly generated failure, which is injected into a lab to test the diagnosis. */
export interface Failure {
  readonly name: string;
  readonly site: Site;
  /** `node` and `provider` apply only if the site includes one. */
  readonly node: string;
  readonly provider: string;
  readonly pattern: Pattern;
  /** It ranges from 0, the mildest form of the pattern, to 1. */
  readonly strength: number;
  readonly which: Which;
  readonly effect: Effect;
  /** The HTTP status for the effect `error`. */
  readonly status: number;
  /** Decides which requests fail by chance. */
  readonly seed: number;
}

export type Protocol = 'http' | 'mysql' | 'redis';

export function protocolOf(site: Site): Protocol {
  if (site.endsWith('mysql')) return 'mysql';
  return site.endsWith('redis') ? 'redis' : 'http';
}

export const isOfProvider = (site: Site): boolean => site.endsWith('provider');
