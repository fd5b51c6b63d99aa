/** Whether a report goes to a server rather than to a file. */
export const isAddress = (target: string): boolean => /^https?:\/\//.test(target);

/** An address as messages show it. Credentials may be before its host, in its path and in its query. */
export const shownAddress = (address: string): string => new URL(address).origin;
