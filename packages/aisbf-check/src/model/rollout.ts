/** A rollout lists the ids of the nodes that did and did not change during `gate --wait`. */
export interface Rollout {
  /** These nodes appeared, were down for a while, or changed their version. */
  readonly changed: readonly string[];
  readonly unchanged: readonly string[];
}
