import { escapeRegExp } from 'es-toolkit';
import { now, until } from '../clock.js';
import { redisKeys } from '../world/stores.js';
import { currentWorld } from '../world/world.js';

const ageSeconds = (writtenMs: number): number => Math.floor((now() - writtenMs) / 1000);

function ttlOf(key: string): number {
  const entry = redisKeys().get(key);
  return entry === undefined ? -2 : entry.seconds - ageSeconds(entry.writtenMs);
}

function keysLike(glob: string): readonly string[] {
  const source = glob.replace(/\\?./gs, (part) => (part === '*' ? '.*' : escapeRegExp(part.slice(-1))));
  const pattern = new RegExp(`^${source}$`, 's');
  return [...redisKeys().keys()].filter((key) => pattern.test(key));
}

/** The part of ioredis that the runner uses in a gate that may not write. */
export class Redis {
  readonly status = 'ready';

  constructor(
    readonly url: string,
    readonly options: { readonly commandTimeout: number },
  ) {}

  readonly on = (): void => undefined;
  readonly disconnect = (): void => undefined;
  readonly connect = () => this.#reply(() => undefined);
  readonly info = () => this.#reply(() => 'run_id:simulated\r\nrole:master\r\nevicted_keys:0\r\n');
  readonly time = () => this.#reply(() => [Math.floor(Date.now() / 1000), (Date.now() % 1000) * 1000]);
  readonly ttl = (key: string) => this.#reply(() => ttlOf(key));
  readonly object = (_: string, key: string) => this.#reply(() => ageSeconds(redisKeys().get(key)?.writtenMs ?? now()));
  readonly scan = (_: string, option: string, glob: string) => this.#reply(() => ['0', keysLike(option === 'MATCH' ? glob : '*')]);
  readonly pipeline = () => ({ ping: () => ({ exec: () => this.#reply(() => [[null, 'PONG']]) }) });

  async #reply<T>(value: () => T): Promise<T> {
    const delayMs = currentWorld().storeDelayMs('redis');
    await until(now() + Math.min(delayMs, this.options.commandTimeout));
    if (delayMs > this.options.commandTimeout) throw new Error('Command timed out');
    return value();
  }
}
