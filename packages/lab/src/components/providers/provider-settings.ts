import { type ScriptRule, scriptSchema } from 'fake-aisbf/upstreams';

type Control = (method: 'PUT' | 'POST', path: string, body?: object) => Promise<string>;

const DEFAULTS: ReadonlyMap<string, object> = new Map([
  ['/script', []],
  ['/expected-replies', []],
  ['/dialect', { dialect: 'plain' }],
]);

/** Changes the settings of the fake AI providers, and remembers each change so that a saved state can be restored. */
export class ProviderSettings {
  readonly #control: Control;
  /** The last body that was sent to each control path. */
  readonly #current = new Map(DEFAULTS);
  #saved = DEFAULTS;
  /** True if a provider's behaviour, such as failing or hanging, was set since the last save or restore. */
  #behaviourChanged = false;

  constructor(control: Control) {
    this.#control = control;
  }

  /** All rules in force: the caller's, then the replies that a team's specs expect. */
  get script(): readonly ScriptRule[] {
    return ['/script', '/expected-replies'].flatMap((path) => scriptSchema.parse(this.#current.get(path)));
  }

  async put(path: string, body: object): Promise<void> {
    await this.#control('PUT', path, body);
    this.#current.set(path, body);
    this.#behaviourChanged ||= path.endsWith('/behaviour');
  }

  /** Makes every provider respond normally. The rules and the dialect stay as they are. */
  async revertBehaviours(): Promise<void> {
    await this.#control('POST', '/revert');
    for (const path of this.#current.keys()) if (!DEFAULTS.has(path)) this.#current.delete(path);
  }

  async clearRequests(): Promise<void> {
    await this.#control('POST', '/clear-requests');
  }

  /** Sends the replies that rules are delaying, and returns their number. */
  async endDelays(): Promise<number> {
    return Number(await this.#control('POST', '/end-delays'));
  }

  save(): void {
    this.#saved = new Map(this.#current);
    this.#behaviourChanged = false;
  }

  /** @returns whether a provider's behaviour was set since the last save or restore */
  async restore(): Promise<boolean> {
    const behaviourChanged = this.#behaviourChanged;
    await this.revertBehaviours();
    for (const [path, body] of this.#saved) await this.put(path, body);
    this.#behaviourChanged = false;
    return behaviourChanged;
  }
}
