/** Matches control characters other than tabs and line feeds, and the marks that change the direction of text (Unicode Standard Annex 9, section 2). */
const CONTROLS = /(?![\n\t])[\p{Cc}\p{Bidi_Control}]/gu;

/**
 * Writes control characters and bidirectional marks as `\u202e`. A browser would hide them, or reorder the text around them, so a node could make
 * a report read differently from what it says. Character references would have the same effect.
 */
export const escapeControls = (page: string): string =>
  page.replace(CONTROLS, (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`);
