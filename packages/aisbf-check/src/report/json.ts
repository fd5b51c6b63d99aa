import type { Reporter } from './reporter.js';

/** Writes the result as JSON for other programs. `schema/document.schema.json` describes the format. */
export const jsonReporter = {
  id: 'json',
  title: 'JSON document',
  writesTo: 'stdout',
  render: ({ document }) => `${JSON.stringify(document, null, 2)}\n`,
} satisfies Reporter;
