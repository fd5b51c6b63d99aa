const ELLIPSIS = '...';
const TRAILING_HIGH_SURROGATE = /[\ud800-\udbff]$/;

/** Truncates a text to at most `max` UTF-16 units, including an ellipsis, without splitting a surrogate pair. */
export function shorten(text: string, max: number): string {
  if (text.length <= max) return text;
  const start = text.slice(0, max - ELLIPSIS.length).replace(TRAILING_HIGH_SURROGATE, '');
  return `${start}${ELLIPSIS}`;
}
