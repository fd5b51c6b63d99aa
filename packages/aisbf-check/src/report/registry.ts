import type { Reporter } from './reporter.js';

/** A run imports only the formats that it writes. */
const REPORTERS = {
  text: async () => (await import('./terminal.js')).textReporter,
  short: async () => (await import('./short.js')).shortReporter,
  json: async () => (await import('./json.js')).jsonReporter,
  junit: async () => (await import('./junit.js')).junitReporter,
  markdown: async () => (await import('./markdown.js')).markdownReporter,
  html: async () => (await import('./html/page.js')).htmlReporter,
  github: async () => (await import('./github.js')).githubReporter,
  timing: async () => (await import('./timing.js')).timingReporter,
  openmetrics: async () => (await import('./openmetrics.js')).openmetricsReporter,
  'openmetrics-summary': async () => (await import('./openmetrics.js')).openmetricsSummaryReporter,
  otlp: async () => (await import('./otlp/otlp.js')).otlpReporter,
} satisfies Readonly<Record<string, () => Promise<Reporter>>>;

export type ReportFormat = keyof typeof REPORTERS;

const isReportFormat = (word: string): word is ReportFormat => Object.hasOwn(REPORTERS, word);

export const reportFormats: readonly ReportFormat[] = Object.keys(REPORTERS).filter(isReportFormat);

export const loadReporter = (format: ReportFormat): Promise<Reporter> => REPORTERS[format]();
