import path from 'node:path';
import { holdPort, type PortHold } from 'fake-aisbf/net';
import { createEdits } from '../edits.js';
import type { NodeSetup } from '../files/node-files.js';
import { writeHome } from '../files/write-home.js';
import type { LabNode } from '../lab-parts.js';
import type { Endpoint } from '../net/endpoint.js';
import type { NodeKind } from '../nodes/node-kind.js';
import type { Child } from '../process/child.js';
import type { Warden } from '../process/warden.js';
import type { LabSpec, SpecNode } from '../spec/spec.js';

export interface NativeNodeOptions extends Pick<LabNode, 'home' | 'own' | 'wires' | 'egress'> {
  readonly lab: LabSpec;
  readonly spec: SpecNode;
  readonly kind: NodeKind;
  readonly setup: Parameters<typeof writeHome>[1];
  readonly sessionSecret: string;
  readonly warden: Warden;
  /** Its own port. */
  readonly hold: PortHold;
}

/** The HOME of a node below the lab's folder. */
export function homeOf(warden: Warden, node: SpecNode): string {
  return path.join(warden.dir, 'nodes', node.id);
}

/** A node as a process of this machine; it does not run yet. */
export function createNativeNode(options: NativeNodeOptions): LabNode {
  const { spec, home, own, wires, egress, kind, warden } = options;
  const setup = createEdits(options.setup);
  let child: Child | undefined;

  async function run(id: string, at: string, port: number, now: NodeSetup): Promise<Child> {
    await writeHome(at, now, options.sessionSecret);
    const release = now.release ?? options.lab.release;
    const { quirks, workers } = now;
    return kind.start({ id, home: at, port, contract: options.lab.contract, release, quirks, workers, proxy: egress.url, warden });
  }

  const node: LabNode = {
    spec,
    home,
    own,
    url: urlOf({ host: '127.0.0.1', port: wires.client.port }),
    wires,
    egress,
    setup,
    async start() {
      child = await run(spec.id, home, own.port, setup.current());
    },
    stop: async () => child?.stop(),
    kill: async () => child?.kill(),
    async restart() {
      await child?.stop();
      await node.start();
    },
    running: () => child?.alive() ?? false,
    freeze: () => child?.freeze(),
    thaw: () => child?.thaw(),
    log: () => child?.logTail() ?? '',
    async startWorker(change) {
      const hold = await holdPort();
      const now = change(setup.current());
      const { port } = hold;
      const server = { ...now.aisbf.server, port };
      const worker = await run(`${spec.id}-worker`, `${home}-worker`, port, { ...now, aisbf: { ...now.aisbf, server } });
      return {
        own: { host: own.host, port },
        async stop() {
          await worker.stop();
          hold.release();
        },
      };
    },
    async close() {
      options.hold.release();
      await Promise.all([...Object.values(wires), egress].map((one) => one.close()));
    },
  };
  return node;
}

function urlOf({ host, port }: Endpoint): string {
  return `http://${host}:${port}`;
}
