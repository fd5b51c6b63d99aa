import path from 'node:path';
import { holdPort, type PortHold } from 'fake-aisbf/net';
import type { Endpoint } from '../../components/net/endpoint.js';
import type { NodeKind } from '../../components/nodes/node-kind.js';
import type { NodeSetup } from '../../generated-files/node-files.js';
import { writeHome } from '../../generated-files/write-home.js';
import type { LabNode } from '../../model/lab-parts.js';
import type { LabChildProcess } from '../../processes/child.js';
import type { LabWatchdog } from '../../processes/watchdog.js';
import { createEditableValue } from '../../support/edits.js';
import { safeName } from '../../support/safe-name.js';
import type { LabSpec, SpecNode } from '../../topology/spec.js';

export interface NativeNodeOptions extends Pick<LabNode, 'home'> {
  readonly own: LabNode['own'];
  readonly wires: LabNode['wires'];
  readonly egress: LabNode['egress'];
  readonly lab: LabSpec;
  readonly spec: SpecNode;
  readonly kind: NodeKind;
  readonly setup: NodeSetup;
  readonly sessionSecret: string;
  readonly watchdog: LabWatchdog;
  /** Reserves the node's port, even while the node is down. */
  readonly hold: PortHold;
}

export function nativeNodeHomeDir(watchdog: Pick<LabWatchdog, 'dir'>, node: SpecNode): string {
  return path.join(watchdog.dir, 'nodes', safeName(node.id));
}

export function createNativeNode(options: NativeNodeOptions): LabNode {
  const { spec, home, own, wires, egress, kind, watchdog } = options;
  const setup = createEditableValue(options.setup);
  let child: LabChildProcess | undefined;
  let logLengthAtStart = 0;
  // Every process of the node appends to the same file.
  const wholeLog = (): string => child?.logTail(Number.POSITIVE_INFINITY) ?? '';

  async function startProcess(id: string, homeFolder: string, port: number, nodeSetup: NodeSetup): Promise<LabChildProcess> {
    await writeHome(homeFolder, nodeSetup, options.sessionSecret);
    const release = nodeSetup.release ?? options.lab.release;
    const { quirks, workers } = nodeSetup;
    const { contract } = options.lab;
    return kind.start({ id, home: homeFolder, port, contract, release, quirks, workers, proxy: egress.url, watchdog });
  }

  const node: LabNode = {
    id: spec.id,
    spec,
    home,
    own,
    url: urlOf({ host: '127.0.0.1', port: wires.client.port }),
    wires,
    egress,
    setup,
    async start() {
      logLengthAtStart = wholeLog().length;
      child = await startProcess(spec.id, home, own.port, setup.current());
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
    logSinceStart: async () => wholeLog().slice(logLengthAtStart),
    countInLog: async (text) => wholeLog().split(text).length - 1,
    async startWorker(changeSetup) {
      const portReservation = await holdPort();
      const workerSetup = changeSetup(setup.current());
      const { port } = portReservation;
      const server = { ...workerSetup.aisbf.server, port };
      const worker = await startProcess(`${spec.id}-worker`, `${home}-worker`, port, {
        ...workerSetup,
        aisbf: { ...workerSetup.aisbf, server },
      });
      return {
        own: { host: own.host, port },
        async stop() {
          await worker.stop();
          portReservation.release();
        },
      };
    },
    async close() {
      options.hold.release();
      await Promise.all([...Object.values(wires), egress].map((proxy) => proxy.close()));
    },
  };
  return node;
}

function urlOf({ host, port }: Endpoint): string {
  return `http://${host}:${port}`;
}
