/** Start times of a server that differ by less than this count as equal, because clocks drift between runs and a response may be late. */
export const MAX_DRIFT_SECONDS = 120;
