import { inspect } from 'node:util';

/** A secret of at least this length is replaced everywhere. Replacing a shorter one everywhere would damage ordinary words. */
export const MIN_LENGTH_TO_REPLACE_ANYWHERE = 8;

/**
 * A value that must not appear in any output. JSON, template strings and `util.inspect` show its name instead.
 * Only {@link Secret.reveal} returns the value.
 */
export class Secret {
  readonly #value: string;

  /** @param name the source of the value: the name of an environment variable or the path of a file */
  constructor(
    readonly name: string,
    value: string,
  ) {
    this.#value = value;
  }

  /** Returns the value itself. Never print or store the result. */
  reveal(): string {
    return this.#value;
  }

  toString(): string {
    return `\${${this.name}}`;
  }

  toJSON(): string {
    return this.toString();
  }

  [inspect.custom](): string {
    return this.toString();
  }
}

/** The token for a global identity that has none. That is valid only if authentication is off, and the nodes then ignore the token. */
export const PLACEHOLDER_TOKEN = new Secret('ANY_TOKEN', 'aisbf-check-any-token');
