/** Two clocks drift apart between runs, and a response may be late. Start times of a server that differ by less count as equal. */
export const MAX_DRIFT_SECONDS = 120;
