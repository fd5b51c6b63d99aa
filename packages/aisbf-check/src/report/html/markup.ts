import { html } from 'hono/html';

/** A fragment of HTML in which all interpolated text is escaped. */
export type Markup = ReturnType<typeof html>;

/** An empty fragment, for a section that has nothing to show. */
export const EMPTY_MARKUP = html``;
