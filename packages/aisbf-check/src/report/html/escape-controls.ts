/** Matches control characters other than tabs and line feeds, and the marks that change the direction of text (Unicode Standard Annex 9, section 2). */
const CONTROLS = /(?![\n\t])[\p{Cc}\p{Bidi_Control}]/gu;

/**
 * Replaces control characters and bidirectional marks with visible escapes such as `\u202e`. A browser would hide these characters or
 * reorder the text around them, so a node's response could falsify the report. HTML character references would not prevent that.
 */
export const escapeControls = (page: string): string =>
  page.replace(CONTROLS, (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`);
