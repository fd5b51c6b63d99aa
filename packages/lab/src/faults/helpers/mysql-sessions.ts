import { withoutMsw } from 'fake-aisbf/net';
import { type Connection, createConnection } from 'mysql2/promise';
import type { Lab } from '../../model/lab.js';
import type { EnvironmentName } from '../../topology/spec.js';

/** MySQL sessions that a fault keeps open, as another client would. */
export interface HeldSessions {
  /**
   * Logs in with the account that the nodes of that environment use.
   * @throws the server's error if it refuses the login
   */
  open(environment: EnvironmentName): Promise<Connection>;
  /** Ends all sessions. It kills them on the server too, because a session that waits for a lock would not notice a closed socket. */
  end(): Promise<void>;
}

/** Creates an empty set of sessions for the lab's MySQL. */
export function createHeldSessions({ mysql, spec, internals: { secrets } }: Lab): HeldSessions {
  const openConnections: Connection[] = [];
  return {
    async open(environment) {
      const { account, schema } = spec.environments[environment];
      const connection = await withoutMsw(() =>
        createConnection({
          ...mysql.endpoint,
          user: account,
          password: secrets.nodes[environment],
          database: schema,
          connectTimeout: 5_000,
          allowPublicKeyRetrieval: true,
        }),
      );
      // Without a listener, an error on an idle connection would crash the process.
      connection.on('error', () => undefined);
      openConnections.push(connection);
      return connection;
    },
    async end() {
      const newestFirst = openConnections.splice(0).toReversed();
      for (const connection of newestFirst) {
        // KILL fails if the session has already ended.
        await mysql.script(`KILL ${connection.threadId}`).catch(() => undefined);
        connection.destroy();
      }
    },
  };
}

/** Tries to log in with the nodes' account. Returns the error message, or undefined if the login succeeds. */
export async function tryNodeLogin(lab: Lab, environment: EnvironmentName): Promise<string | undefined> {
  const sessions = createHeldSessions(lab);
  try {
    await sessions.open(environment);
    return undefined;
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  } finally {
    await sessions.end();
  }
}
