const DAY_MS = 24 * 60 * 60 * 1_000;

export const daysBefore = (now: Date, days: number): string => new Date(now.getTime() - days * DAY_MS).toISOString();
