/** Whether a status is one of these numbers, or in one of these classes such as `4xx`. */
export const matchesStatus = (status: number, patterns: readonly (number | string)[]): boolean =>
  patterns.includes(status) || patterns.includes(`${Math.floor(status / 100)}xx`);
