import { mapValues } from 'es-toolkit';
import { responseView } from '../../contracts/http-response.js';
import { isEventStream } from '../../contracts/stream-events.js';
import { mapScalars } from '../../model/json-value.js';
import type { HttpResponse, Response } from '../../model/observation.js';
import { REDACTED } from '../../model/redacted.js';
import type { Json } from '../../model/test-result.js';
import { encodedFormsOf } from '../secret-forms.js';
import { removeJsonEscapes } from './foreign-secrets.js';
import { type Occurrence, TextSet } from './text-set.js';

/** A shorter secret is replaced only as a whole word. */
const MIN_LENGTH_INSIDE_WORDS = 4;
const JSON_STRING_OR_NUMBER = /("[^"\\\n]*(?:\\.[^"\\\n]*)*")(\s*:)?|-?\d[\d.eE+-]*/g;
const MARKER = new RegExp(`(${REDACTED})`);

const mayReplace = (text: string, { start, end }: Occurrence): boolean =>
  end - start >= MIN_LENGTH_INSIDE_WORDS || !/[a-zA-Z\d]/.test(text.charAt(start - 1) + text.charAt(end));

/** Replaces the values that specs captured as secrets. Unlike `Redactor`, it replaces short ones too, and keeps JSON valid around a number. */
export class CapturedSecrets {
  readonly #markers = new Map<string, string>();
  readonly #forms = new TextSet();

  get isEmpty(): boolean {
    return this.#markers.size === 0;
  }

  add(secret: string, marker: string): void {
    for (const form of encodedFormsOf(secret.toWellFormed())) {
      this.#markers.set(form, marker);
      this.#forms.add(form);
    }
  }

  text(text: string): string {
    if (this.isEmpty) return text;
    const replace = (part: string): string =>
      this.#forms.replaceIn(
        part,
        ({ member }) => this.#markers.get(member) ?? member,
        (occurrence) => mayReplace(part, occurrence),
      );
    // Nothing is replaced inside a marker.
    return text
      .split(MARKER)
      .map((part, index) => (index % 2 === 0 ? replace(part) : part))
      .join('');
  }

  #scalar(value: string | number): string | number {
    return typeof value === 'string' ? this.text(value) : (this.#markers.get(String(value)) ?? value);
  }

  json(value: Json): Json {
    return mapScalars(value, (scalar) => this.#scalar(scalar));
  }

  /** @param isChat true keeps the numbers of the body, because a completion is malformed without them */
  response(response: Response, isChat: boolean): Response {
    if (this.isEmpty) return response;
    if (response.kind === 'sql')
      return { ...response, rows: response.rows.map((row) => mapValues(row, (cell) => (cell === null ? null : this.#scalar(cell)))) };
    if (response.kind === 'redis' && response.keys !== undefined) return { ...response, keys: response.keys.map((key) => this.text(key)) };
    if (response.kind !== 'http') return response;
    const headers = mapValues(response.headers, (value, name) => (name === 'content-type' ? value : this.text(value)));
    return { ...response, headers, body: this.#body(response, isChat) };
  }

  #body(response: HttpResponse, isChat: boolean): string {
    const isJson = responseView(response).json !== undefined || (isChat && isEventStream(response));
    if (!isJson) return this.text(response.body);
    return response.body.replace(JSON_STRING_OR_NUMBER, (token, quoted?: string, colon: string = '') => {
      if (isChat && (quoted === undefined || colon !== '')) return token;
      const value = quoted === undefined ? token : removeJsonEscapes(quoted.slice(1, -1));
      const hidden = quoted === undefined ? (this.#markers.get(token) ?? token) : this.text(value);
      return hidden === value ? token : JSON.stringify(hidden) + colon;
    });
  }
}
