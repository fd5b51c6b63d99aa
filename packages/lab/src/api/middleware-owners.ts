import type { BalancerMiddleware } from '../components/net/hop.js';
import type { TargetedFault } from '../model/lab.js';
import type { LabBalancer } from '../model/lab-parts.js';

/**
 * Decides whose middleware a call of `interpose` means. The `lab` of a hook names its fault as the owner, but a team's fault may use
 * the test's `lab` too, which names none. Such a call never means the middleware of a built-in fault.
 */
export class MiddlewareOwners {
  readonly teamFaults = new WeakSet<object>();
  readonly #balancer: LabBalancer;
  /** The owners that have a middleware, the oldest first. The test is undefined. */
  readonly #owners = new Set<object | undefined>();
  /** The faults that have set a middleware through the test's `lab`. They may replace it in the same way between their hooks. */
  readonly #usersOfTestLab = new WeakSet<object>();
  #runningTeamFault: object | undefined;

  constructor(balancer: LabBalancer) {
    this.#balancer = balancer;
  }

  async runHooks(fault: TargetedFault, step: 'inject' | 'revert'): Promise<void> {
    if (this.teamFaults.has(fault)) this.#runningTeamFault = fault;
    await fault[step]().finally(() => {
      this.#runningTeamFault = undefined;
    });
  }

  readonly interpose = (middleware: BalancerMiddleware | undefined, namedOwner?: object): void => {
    const owner = namedOwner ?? (middleware === undefined ? this.#ownerToRemove() : this.#ownerToSet());
    this.#balancer.interpose(middleware, owner);
    if (middleware === undefined) this.#owners.delete(owner);
    else this.#owners.add(owner);
  };

  #ownerToSet(): object | undefined {
    if (this.#runningTeamFault === undefined) return [...this.#owners].findLast((owner) => owner && this.#usersOfTestLab.has(owner));
    this.#usersOfTestLab.add(this.#runningTeamFault);
    return this.#runningTeamFault;
  }

  #ownerToRemove(): object | undefined {
    if (this.#runningTeamFault !== undefined) return this.#owners.has(this.#runningTeamFault) ? this.#runningTeamFault : undefined;
    if (this.#owners.has(undefined)) return undefined;
    // A team's fault may also end between its hooks, for example after one request.
    return [...this.#owners].findLast((owner) => owner !== undefined && this.teamFaults.has(owner));
  }
}
