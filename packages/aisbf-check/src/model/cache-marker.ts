import { digest } from './key.js';

// AISBF's cache key holds the model, the text of the messages, the temperature in quarters, max_tokens and the tools. Nodes drop all other
// fields. Only the text has room for enough variants, and white space at its end is what a model notices least.

export const MARKER_LENGTH = 32;

const SPACES_IN_JSON = String.raw`(?: |\\n){${MARKER_LENGTH}}`;

/** Matches, in a JSON text, a {@link selectionMarker}, or a {@link cacheMarker} at the end of a string. */
export const MARKER_IN_JSON = new RegExp(`\uFEFF${SPACES_IN_JSON}\uFEFF|${SPACES_IN_JSON}(?=")`);

/** Matches the same in a prompt. Older records have a byte order mark only before the spaces. */
export const MARKER_IN_TEXT = new RegExp(`\uFEFF[ \n]{${MARKER_LENGTH}}\uFEFF?|[ \n]{${MARKER_LENGTH}}$`);

export const withoutMarkers = (json: string): string => json.split(MARKER_IN_JSON).join('');

/** Returns spaces and line breaks that make a prompt unique for the response cache. */
export const cacheMarker = (source: unknown): string => digest(source, MARKER_LENGTH).replace(/[0-7]/g, ' ').replace(/\S/g, '\n');

/** Makes the JSON text of a chat unique once more. A built-in prompt has no marker, but begins with a unique word. */
export function withOtherMarker(json: string, source: unknown): string {
  const spaces = JSON.stringify(cacheMarker(source)).slice(1, -1);
  return json
    .replace(new RegExp(MARKER_IN_JSON, 'g'), (marker) => marker.replace(new RegExp(SPACES_IN_JSON), spaces))
    .replace(/(?<="aisbf-check )\w+(?=: )/, (word) => digest([word, source], word.length));
}

/** Returns the seed of everything that no cache may have seen. It differs between runs with the same `--seed`. */
export const saltedSeed = ({ seed, salt }: { readonly seed: string; readonly salt?: string }): string =>
  salt === undefined ? seed : `${seed} ${salt}`;

// A node also caches the choice of an autoselect, by the first 800 characters of each message, without white space at the ends.
// A byte order mark is invisible too, and Python does not take it for white space.

const SELECTION_TEXT_LENGTH = 800;

/** Encloses a {@link cacheMarker}, so that it makes a prompt unique for the choice of an autoselect too. */
export const selectionMarker = (spaces: string): string => `\uFEFF${spaces}\uFEFF`;

/** True if a node still sees a {@link selectionMarker} at the end of this content. Otherwise the marker goes to the start. */
export const fitsSelectionPrompt = (content: unknown): boolean =>
  JSON.stringify(content ?? '').length + MARKER_LENGTH < SELECTION_TEXT_LENGTH;
