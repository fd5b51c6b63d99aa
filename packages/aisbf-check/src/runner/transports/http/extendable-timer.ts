import { timerMs } from '../../../model/duration.js';

export type WasStarvedFor = (lastMs: number) => boolean;

/** Called when a time limit of `limitMs` has passed. Returns how many more milliseconds to wait, or 0 to wait no longer. */
export type Extension = (limitMs: number) => number;

/** Calls `work` after `ms`, or twice as late if this process was starved of CPU. Returns a function that cancels the timer. */
export function startExtendableTimer(ms: number, wasStarvedFor: WasStarvedFor, work: () => void, extension?: Extension): () => void {
  const expire = (): void => {
    const moreMs = extension?.(ms) ?? 0;
    if (moreMs > 0) timer = setTimeout(expire, timerMs(moreMs));
    else work();
  };
  let timer = setTimeout(() => {
    if (wasStarvedFor(ms)) timer = setTimeout(expire, timerMs(ms));
    else expire();
  }, timerMs(ms));
  return () => clearTimeout(timer);
}
