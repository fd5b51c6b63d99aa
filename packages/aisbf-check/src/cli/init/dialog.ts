export interface Choice<T> {
  readonly value: T;
  readonly label: string;
  readonly hint?: string;
}

/** The prompts of `init`. Each one resolves to a valid answer, or throws {@link Cancelled}. */
export interface Dialog {
  /** Asks for text. `initial` is prefilled, and `check` returns an error message for invalid input. */
  text(request: {
    readonly message: string;
    readonly initial?: string;
    readonly example?: string;
    readonly check: (text: string) => string | undefined;
  }): Promise<string>;
  choose<T extends string>(request: { readonly message: string; readonly options: readonly Choice<T>[]; readonly initial?: T }): Promise<T>;
  pick(request: {
    readonly message: string;
    readonly options: readonly Choice<string>[];
    readonly initial: readonly string[];
  }): Promise<readonly string[]>;
  confirm(message: string, initial: boolean): Promise<boolean>;
  during<T>(activity: string, work: () => Promise<T>): Promise<T>;
  say(kind: 'info' | 'good' | 'bad', text: string): void;
}

/** The user pressed Ctrl-C. */
export class Cancelled extends Error {
  override readonly name = 'Cancelled';
}
