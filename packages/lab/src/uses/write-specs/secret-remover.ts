import { FIELDS_PASSED_ON, isJsonList, isJsonObject, type Json, Redactor, RequestSecrets, replaceRedacted } from 'aisbf-check/runs';
import { attempt, mapValues } from 'es-toolkit';
import { z } from 'zod';
import { REMOVED_SECRET } from './lab-values.js';

type Path = readonly (string | number)[];

export interface CleanBody {
  readonly body: Json;
  /** The places at which `REMOVED` stands for a secret, such as `messages[0].content`. */
  readonly removedAt: readonly string[];
  /** Whether a link that the provider must fetch has lost its signature. */
  readonly hasBrokenLink: boolean;
}

/** A provider fetches the link of an attachment, or of a tool that it runs itself. A link in a text is only read. */
const FETCHED_LINK = /^(messages\[\d+\]\.content\[\d+\]|tools\[\d+\](?!\.function\b))\.(.*(url|uri|file_data|file_id))$/i;
const STRING_OR_REMOVED_NUMBER = new RegExp(String.raw`("[^"\\]*(?:\\.[^"\\]*)*")|[\d.-]*${REMOVED_SECRET}[\d.]*`, 'g');

const isJsonDocument = (text: string): boolean => /^\s*[[{]/.test(text) && attempt(() => JSON.parse(text))[0] === null;

const isDroppedByNodes = ([field]: Path): boolean => !FIELDS_PASSED_ON.includes(String(field));

/** Removes from an application's requests what the record of a run would hide. */
export class SecretRemover {
  readonly #redactor = new Redactor();
  readonly #secrets = new RequestSecrets(this.#redactor);

  /** @param requests all requests, because one may repeat a key that only another names as such */
  constructor(requests: readonly Json[]) {
    for (const request of requests) this.#secrets.json(request);
  }

  text(text: string): string {
    return this.#withoutMarkers(this.#secrets.text(text));
  }

  headers(headers: Readonly<Record<string, string>>): Record<string, string> {
    return mapValues(this.#secrets.headers(headers), (value) => this.#withoutMarkers(value));
  }

  body(sent: Json): CleanBody {
    const removed = new Map<string, string>();
    const body = this.#clean(this.#secrets.json(sent), [], removed);
    const hasBrokenLink = removed.entries().some(([place, text]) => FETCHED_LINK.test(place) && /^\w+:\/\//.test(text));
    return { body, removedAt: [...removed.keys()], hasBrokenLink };
  }

  /** A prompt may quote the marker of another run, which hides nothing here. */
  #hasMarker(value: Json): boolean {
    return typeof value === 'string' && this.#redactor.restore(value) !== value;
  }

  #withoutMarkers(text: string): string {
    if (!this.#hasMarker(text)) return text;
    const clean = replaceRedacted(text, (marker) => (this.#hasMarker(marker) ? REMOVED_SECRET : marker));
    // The arguments of a tool call must stay JSON, also if the secret was a number.
    if (!isJsonDocument(this.#redactor.restore(text))) return clean;
    return clean.replaceAll(STRING_OR_REMOVED_NUMBER, (_match, quoted?: string) => quoted ?? `"${REMOVED_SECRET}"`);
  }

  /** @param removed receives each place that had a secret, with its new text */
  #clean(value: Json, path: Path, removed: Map<string, string>): Json {
    const cleanText = (text: string): string => {
      const clean = this.#withoutMarkers(text);
      if (clean !== text) removed.set(z.core.toDotPath(path), clean);
      return clean;
    };
    const isOmitted = (key: string | number, item: Json): boolean =>
      isDroppedByNodes([...path, key]) && (this.#hasMarker(key) || this.#hasMarker(item));
    if (typeof value === 'string') return cleanText(value);
    if (isJsonList(value))
      return value.filter((item, index) => !isOmitted(index, item)).map((item, index) => this.#clean(item, [...path, index], removed));
    if (!isJsonObject(value)) return value;
    const kept = Object.entries(value).filter(([key, item]) => !isOmitted(key, item));
    return Object.fromEntries(kept.map(([key, item]) => [cleanText(key), this.#clean(item, [...path, cleanText(key)], removed)]));
  }
}
