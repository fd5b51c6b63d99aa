/**
 * The tolerance for comparing 2 estimates of when a MySQL server started. Each estimate is the time of a response minus the reported uptime,
 * so it varies with clock drift and response time.
 */
export const MAX_DRIFT_SECONDS = 120;
