import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { GetObjectCommand, ListObjectsV2Command, S3Client } from '@aws-sdk/client-s3';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { aWorkspace, type CommandOutput, inChildProcess, type Workspace } from '../../cli/command-line.js';
import { startTinyNode, type TinyNode, tinyClusterFile } from '../../cli/tiny-node.js';
import { type S3Server, startS3Server } from './s3-server.js';

const BUCKET = 'records';
let workspace: Workspace;
let node: TinyNode;
let server: S3Server;
let client: S3Client;

beforeAll(async () => {
  workspace = await aWorkspace(inChildProcess);
  node = await startTinyNode();
  server = await startS3Server(BUCKET);
  const {
    AWS_ENDPOINT_URL_S3: endpoint = '',
    AWS_ACCESS_KEY_ID: accessKeyId = '',
    AWS_SECRET_ACCESS_KEY: secretAccessKey = '',
  } = server.env;
  client = new S3Client({ endpoint, region: 'us-east-1', forcePathStyle: true, credentials: { accessKeyId, secretAccessKey } });
  await workspace.write('aisbf-check.yaml', tinyClusterFile([node]));
});
afterAll(async () => {
  client.destroy();
  await server[Symbol.asyncDispose]();
  await node[Symbol.asyncDispose]();
  await workspace[Symbol.asyncDispose]();
});

const runNightly = (env: Readonly<Record<string, string>>): Promise<CommandOutput> =>
  workspace.runWith(env, 'nightly', '--check', 'node-health', '--upload', `s3://${BUCKET}/nights`);
const records = async () => (await readdir(join(workspace.folder, 'reports'))).filter((name) => name.endsWith('.ndjson'));
const uploadedKeys = async () => (await client.send(new ListObjectsV2Command({ Bucket: BUCKET }))).Contents?.map(({ Key }) => Key) ?? [];

it('a rejected upload is reported and does not change the exit code', async () => {
  const { exitCode, stderr } = await runNightly({ ...server.env, AWS_ACCESS_KEY_ID: 'another' });
  expect(stderr).toMatch(
    /^Failed to send 1 run record to s3:\/\/records\/nights\/: .+\. Please check the bucket and the AWS variables; the next run tries again\.$/m,
  );
  expect([exitCode, await uploadedKeys()]).toEqual([0, []]);
});

it('the next run uploads its own record and the missing one', async () => {
  const { exitCode, stderr } = await runNightly(server.env);
  expect({ exitCode, stderr }).toMatchObject({
    exitCode: 0,
    stderr: expect.stringContaining('2 run records sent to s3://records/nights/'),
  });
  const names = await records();
  expect(names).toHaveLength(2);
  expect(await uploadedKeys()).toEqual(names.map((name) => `nights/${name}`));
  const [first = ''] = names;
  const { Body } = await client.send(new GetObjectCommand({ Bucket: BUCKET, Key: `nights/${first}` }));
  expect(await Body?.transformToString()).toBe(await readFile(join(workspace.folder, 'reports', first), 'utf8'));
});

it('fleet evaluates the records in the bucket, with labels for clusters that have no local file', async () => {
  await workspace.write(
    'fleet.yaml',
    'clusters:\n  - { name: tiny, labels: { region: eu } }\n  - { name: other, labels: { region: us } }\n',
  );
  const { exitCode, stdout } = await workspace.runWith(server.env, 'fleet', 'fleet.yaml', '--from', `s3://${BUCKET}/nights`);
  expect({ exitCode, stdout }).toMatchObject({
    exitCode: 2,
    stdout: expect.stringMatching(/\n +other +NOT RUN +us +the folder has no run record of it\n +tiny +PASS +eu +\d{4}-\d\d-\d\d\n/),
  });
});
