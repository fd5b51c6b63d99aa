/** Matches a section number with an optional item: `5.3`, `12.B 3`, `9 row 4` or `D4`. */
const REFERENCE = String.raw`(?:\d+(?:\.(?:\d+|[A-H]))?(?: (?:row )?\d+)?|[DE]\d+)`;
const REMARK = String.raw`(?: \([^)]*\))?`;
const CITATION = new RegExp(`docs/internals/aisbf (${REFERENCE}${REMARK}(?:(?:,| and) ${REFERENCE}${REMARK})*)`, 'g');

/** Returns the sections and items of `docs/internals/aisbf` that a text cites. */
export const citedIn = (text: string): readonly string[] =>
  [...text.replaceAll(/\n\s*\*? ?/g, ' ').matchAll(CITATION)].flatMap(([, list = '']) =>
    [...list.replaceAll(/ \([^)]*\)/g, '').matchAll(new RegExp(REFERENCE, 'g'))].map(([reference]) => reference.replace(' row ', ' ')),
  );

/** Returns the numbered headings, items and rows of a page of `docs/internals/aisbf`. */
export function citable(page: string): readonly string[] {
  const found: string[] = [];
  let section = '';
  for (const line of page.split('\n')) {
    const heading = /^#+ (\d+(?:\.(?:\d+|[A-H]))?|[DE]\d+) /.exec(line)?.[1];
    if (heading !== undefined) {
      section = heading;
      found.push(heading);
    }
    const items = /^(?:\| ([\d, ]+) \||(\d+)\. )/.exec(line);
    for (const item of (items?.[1] ?? items?.[2] ?? '').split(', ')) if (item !== '') found.push(`${section} ${item}`);
  }
  return found;
}

/** The anchor that GitHub gives a heading. */
export const anchorOf = (heading: string): string =>
  heading
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{N}_\- ]/gu, '')
    .replaceAll(' ', '-');
