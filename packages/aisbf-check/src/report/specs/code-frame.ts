import type { ShortForm, SourceLocation, Spec } from '../../model/spec.js';

/** Longer lines are cut, because a spec in YAML's flow style or in JSON can be one very long line. */
const MAX_LINE_LENGTH = 110;
const CHARACTERS_BEFORE_CARET = 40;

/** Each control character becomes one space, so that the caret stays in its column. */
const printable = (text: string): string => text.replace(/[\p{Cc}\p{Bidi_Control}\p{Zl}\p{Zp}\ufeff]/gu, ' ').trimEnd();

function excerpt({ text, column }: SourceLocation, maxLength: number): { readonly text: string; readonly offset: number } {
  const line = printable(text);
  const offset = Math.min(Math.max(0, column - 1), line.length);
  const start = line.length <= maxLength ? 0 : Math.max(0, offset - CHARACTERS_BEFORE_CARET);
  const prefix = start === 0 ? '' : '…';
  const room = maxLength - prefix.length;
  const end = start + (line.length - start <= room ? room : room - 1);
  const suffix = end < line.length ? '…' : '';
  return { text: `${prefix}${line.slice(start, end)}${suffix}`, offset: prefix.length + offset - start };
}

/**
 * The lines come from the run record, because the file may have changed or be on another machine. Returns undefined for an exported record,
 * which has no source lines.
 */
export function codeFrame(spec: Spec | ShortForm, failed: SourceLocation, frameWidth = Number.POSITIVE_INFINITY): string | undefined {
  if (failed.text === '') return undefined;
  const steps = 'steps' in spec ? [...spec.steps, ...spec.cleanup] : [];
  const specStart = spec.at;
  const stepStart = steps.map(({ at }) => at).findLast(({ line }) => line <= failed.line);
  const hasStepOnOwnLine = stepStart !== undefined && stepStart.line > specStart.line;
  const starts = hasStepOnOwnLine ? [specStart, stepStart] : [specStart];
  const startsAboveFailure = starts.filter(({ line }) => line < failed.line);
  const width = String(failed.line).length;
  const row = (mark: string, number: string, text: string): string => `${mark} ${number.padStart(width)} | ${text}`.trimEnd();
  const maxLength = Math.min(MAX_LINE_LENGTH, frameWidth - '>  | '.length - width);
  const { text, offset } = excerpt(failed, maxLength);
  return [
    ...startsAboveFailure.map((location) => row(' ', String(location.line), excerpt(location, maxLength).text)),
    row('>', String(failed.line), text),
    row(' ', '', `${' '.repeat(offset)}^`),
  ].join('\n');
}
