import { appendFileSync, closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { z } from 'zod';

const loggedChatSchema = z.object({
  /** Absent if the chat may reach any provider. */
  providers: z.array(z.string()).readonly().optional(),
  /** How often the chat may call each of them. */
  calls: z.number(),
  /** The chat counts until this time, in milliseconds since 1970. */
  untilMs: z.number(),
});

export type LoggedChat = z.infer<typeof loggedChatSchema>;

const lineSchema = z.tuple([z.string(), loggedChatSchema]);

/** Holds the chats that count towards the pace. Runs that share a log share one pace. */
export class ChatLog {
  readonly #chats = new Map<string, LoggedChat>();
  #readBytes = 0;

  /** @param file lets runs in other processes share the log, also at the same time */
  constructor(readonly file?: string) {}

  /** Adds a chat, or replaces the one with this id. */
  set(id: string, chat: LoggedChat): void {
    if (this.file === undefined) this.#chats.set(id, chat);
    else appendFileSync(this.file, `${JSON.stringify([id, chat])}\n`);
  }

  countingAt(nowMs: number): readonly LoggedChat[] {
    if (this.file !== undefined) this.#readNewLines(this.file);
    for (const [id, { untilMs }] of this.#chats) if (untilMs <= nowMs) this.#chats.delete(id);
    return [...this.#chats.values()];
  }

  #readNewLines(file: string): void {
    const descriptor = openSync(file, 'a+');
    using _file = { [Symbol.dispose]: () => closeSync(descriptor) };
    const bytes = Buffer.alloc(Math.max(0, fstatSync(descriptor).size - this.#readBytes));
    readSync(descriptor, bytes, { position: this.#readBytes });
    // Another process may still be writing the last line.
    const whole = bytes.subarray(0, bytes.lastIndexOf('\n') + 1);
    this.#readBytes += whole.length;
    for (const line of whole.toString().split('\n').slice(0, -1)) this.#chats.set(...lineSchema.parse(JSON.parse(line)));
  }
}
