import { html } from 'hono/html';

/** A fragment of HTML in which all interpolated text is escaped. */
export type Markup = ReturnType<typeof html>;

export const EMPTY_MARKUP = html``;
