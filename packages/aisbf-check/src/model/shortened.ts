const GAP = ' … ';

/**
 * Shortens a quoted error by leaving out its middle. The beginning of an error says what failed, and its end says why.
 *
 * @param head how many characters of the beginning stay; default: a third
 */
export function shortenInMiddle(text: string, maxLength: number, head = Math.floor(maxLength / 3)): string {
  if (text.length <= maxLength) return text;
  const tail = maxLength - head - GAP.length;
  return `${text.slice(0, head).trimEnd()}${GAP}${text.slice(-tail).trimStart()}`.toWellFormed();
}
