import { Secret } from '../../../model/secret.js';
import type { Redactor } from '../../../record/redact.js';

/** Holds the cookies of a run in named jars. A session cookie is as good as a password, so every value is redacted. */
export class CookieJars {
  readonly #jars = new Map<string, Map<string, Secret>>();

  constructor(readonly redactor: Redactor) {}

  header(jar: string): string | undefined {
    const cookies = [...(this.#jars.get(jar) ?? [])];
    return cookies.length === 0 ? undefined : cookies.map(([name, value]) => `${name}=${value.reveal()}`).join('; ');
  }

  /** Stores the cookies that a response set. An empty value deletes the cookie. */
  keep(jar: string, setCookie: string | readonly string[] | undefined): void {
    const lines = typeof setCookie === 'string' ? [setCookie] : (setCookie ?? []);
    const cookies = this.#jars.get(jar) ?? new Map<string, Secret>();
    for (const line of lines) {
      const [, name, value = ''] = /^\s*([^=;\s]+)=([^;]*)/.exec(line) ?? [];
      if (name === undefined) continue;
      cookies.delete(name);
      if (value === '') continue;
      const secret = new Secret(`cookie of ${jar}`, value);
      this.redactor.add(secret);
      cookies.set(name, secret);
    }
    this.#jars.set(jar, cookies);
  }
}
