export const isUrlDestination = (target: string): boolean => /^https?:\/\//.test(target);

/** Shortens a URL to its origin for messages, because its user info, path and query may hold credentials. */
export const originForMessages = (address: string): string => new URL(address).origin;
