/** Makes untrusted text fit one terminal line: it replaces line breaks and control characters with spaces, and truncates to `maxLength`. */
export function oneLine(text: string, maxLength = 300): string {
  const line = text.replace(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}\s]+/gu, ' ').trim();
  return line.length > maxLength ? `${line.slice(0, maxLength - 1)}…` : line;
}
