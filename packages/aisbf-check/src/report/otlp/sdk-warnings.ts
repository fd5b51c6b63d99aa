import { DiagLogLevel, diag } from '@opentelemetry/api';

/** Recognises a collector's report of rejected spans, which is safe to show in full. Any other warning may quote a setting that holds a token. */
const isPartialSuccess = (message: string): boolean => message.startsWith('Received Partial Success');

/** The SDK puts the values of settings in quotes or parentheses. This masks everything from the first such character to the last. */
const maskValues = (message: string): string => message.replace(/["'`(].*["'`)]/s, '***');

/**
 * Collects the warnings of the OpenTelemetry SDK about invalid settings and rejected spans, until `stop` is called. The SDK reports them only to a
 * process-wide logger.
 */
export function collectWarnings(): { readonly warnings: readonly string[]; readonly stop: () => void } {
  const warnings: string[] = [];
  const collect = (message: string, ...more: readonly unknown[]): void => {
    warnings.push(`OpenTelemetry: ${isPartialSuccess(message) ? [message, ...more].join(' ') : maskValues(message)}`);
  };
  const ignore = (): void => undefined;
  const logger = { error: collect, warn: collect, info: ignore, debug: ignore, verbose: ignore };
  diag.setLogger(logger, { logLevel: DiagLogLevel.WARN, suppressOverrideMessage: true });
  return { warnings, stop: () => diag.disable() };
}
