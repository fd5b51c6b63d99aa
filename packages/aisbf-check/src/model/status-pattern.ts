/** Whether a status is one of these numbers, or in one of these classes such as `4xx`. */
export const matchesStatus = (status: number, patterns: readonly (number | string)[]): boolean =>
  patterns.includes(status) || patterns.includes(`${Math.floor(status / 100)}xx`);

/** A proxy returns these statuses when it gets no usable response from the server behind it. */
export const isGatewayStatus = (status: number | undefined): boolean => status === 502 || status === 503 || status === 504;
