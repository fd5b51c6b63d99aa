const DAY_MS = 24 * 60 * 60 * 1_000;

/** Returns the time `days` days before `now`, in ISO 8601. */
export const daysBefore = (now: Date, days: number): string => new Date(now.getTime() - days * DAY_MS).toISOString();
