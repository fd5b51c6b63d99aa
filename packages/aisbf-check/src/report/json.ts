import type { Reporter } from './reporter.js';

export const jsonReporter = {
  id: 'json',
  title: 'JSON document',
  writesTo: 'stdout',
  render: ({ document }) => `${JSON.stringify(document, null, 2)}\n`,
} satisfies Reporter;
