/** Whether this machine was too busy for a reliable result for the last so many milliseconds. */
export type WasStarvedFor = (lastMs: number) => boolean;

/** Returns how many more milliseconds a request gets when a limit of `limitMs` has passed; 0 ends it. */
export type Extension = (limitMs: number) => number;

/**
 * Does something after `ms`, or after twice as long where this machine was too busy until then.
 *
 * @param extension may postpone it further
 * @returns what calls it off
 */
export function patientTimer(ms: number, wasStarvedFor: WasStarvedFor, work: () => void, extension?: Extension): () => void {
  const expire = (): void => {
    const moreMs = extension?.(ms) ?? 0;
    if (moreMs > 0) timer = setTimeout(expire, moreMs);
    else work();
  };
  let timer = setTimeout(() => {
    if (wasStarvedFor(ms)) timer = setTimeout(expire, ms);
    else expire();
  }, ms);
  return () => clearTimeout(timer);
}
