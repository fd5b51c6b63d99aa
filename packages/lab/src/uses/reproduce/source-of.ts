import { inspect } from 'node:util';

/** Unlike JSON, this keeps short objects on one line. */
export const sourceOf = (value: unknown): string =>
  inspect(JSON.parse(JSON.stringify(value)), { depth: null, maxArrayLength: null, maxStringLength: null, breakLength: 120 });
