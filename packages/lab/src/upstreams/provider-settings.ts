/** Sends a request to the control port of the providers. */
type Control = (method: 'PUT' | 'POST', path: string, body?: object) => Promise<string>;

const DEFAULTS: ReadonlyMap<string, object> = new Map([
  ['/script', []],
  ['/dialect', { dialect: 'plain' }],
]);

/** Changes the providers, and remembers each change so that a saved state can be restored. */
export class ProviderSettings {
  readonly #control: Control;
  /** Both maps hold the last body that was sent to each path. */
  readonly #current = new Map(DEFAULTS);
  #saved = DEFAULTS;
  #behaviourChanged = false;

  constructor(control: Control) {
    this.#control = control;
  }

  async put(path: string, body: object): Promise<void> {
    await this.#control('PUT', path, body);
    this.#current.set(path, body);
    this.#behaviourChanged ||= path.endsWith('/behaviour');
  }

  /** Makes every provider respond normally. The script and the dialect stay. */
  async revertBehaviours(): Promise<void> {
    await this.#control('POST', '/revert');
    for (const path of this.#current.keys()) if (!DEFAULTS.has(path)) this.#current.delete(path);
  }

  /** Makes the present state the one that {@link restore} returns to. */
  save(): void {
    this.#saved = new Map(this.#current);
    this.#behaviourChanged = false;
  }

  /** @returns whether a provider was given another behaviour in the meantime */
  async restore(): Promise<boolean> {
    const behaviourChanged = this.#behaviourChanged;
    await this.revertBehaviours();
    for (const [path, body] of this.#saved) await this.put(path, body);
    this.#behaviourChanged = false;
    return behaviourChanged;
  }
}
