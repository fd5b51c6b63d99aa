const MAX_NAMES = 4;

/** Joins the first 4 names and counts the rest, as in `a, b, c, d and 2 more`. */
export const joinFirstNames = (names: readonly string[]): string =>
  names.length > MAX_NAMES ? `${names.slice(0, MAX_NAMES).join(', ')} and ${names.length - MAX_NAMES} more` : names.join(', ');
