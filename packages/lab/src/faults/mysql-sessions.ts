import { type Connection, createConnection } from 'mysql2/promise';
import type { Lab } from '../lab.js';
import type { EnvironmentName } from '../spec/spec.js';

/** Sessions that a fault keeps open on the lab's MySQL, as another client would. */
export interface HeldSessions {
  /** @throws the server's refusal */
  open(environment: EnvironmentName): Promise<Connection>;
  /** Ends them on the server as well: one that waits for a lock would not notice that its client has gone. */
  end(): Promise<void>;
}

export function heldSessions({ mysql, spec, internals: { secrets } }: Lab): HeldSessions {
  const held: Connection[] = [];
  return {
    async open(environment) {
      const { account, schema } = spec.environments[environment];
      const connection = await createConnection({
        ...mysql.endpoint,
        user: account,
        password: secrets.nodes[environment],
        database: schema,
        connectTimeout: 5_000,
        allowPublicKeyRetrieval: true,
      });
      connection.on('error', () => undefined);
      held.push(connection);
      return connection;
    },
    async end() {
      for (const connection of held.splice(0).toReversed()) {
        // It may have ended by itself.
        await mysql.script(`KILL ${connection.threadId}`).catch(() => undefined);
        connection.destroy();
      }
    },
  };
}

/** Why the server turns the nodes' account away; undefined: it does not. */
export async function refusalOf(lab: Lab, environment: EnvironmentName): Promise<string | undefined> {
  const sessions = heldSessions(lab);
  try {
    await sessions.open(environment);
    return undefined;
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  } finally {
    await sessions.end();
  }
}
