/** What the wait before a run saw, as the ids of the nodes. */
export interface Rollout {
  /** These nodes appeared, were down for a while, or changed their version. */
  readonly changed: readonly string[];
  readonly unchanged: readonly string[];
}
