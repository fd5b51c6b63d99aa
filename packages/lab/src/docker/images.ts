import type { ContainerChoices } from '../lab-options.js';
import { adviceForRepositoryOrPackage } from '../process/package-files.js';
import type { Docker } from './connect.js';

/** A role is a program for which a lab can need a Docker image. `node` (Node.js) runs fake nodes, and `aisbf` runs real ones. */
export const ROLES = ['mysql', 'mariadb', 'redis', 'valkey', 'nginx', 'haproxy', 'node', 'aisbf'] as const;
export type ImageRole = (typeof ROLES)[number];

/** The default image for each role. */
export const PUBLIC_IMAGES: Readonly<Record<ImageRole, string>> = {
  mysql: 'mysql:8.4',
  mariadb: 'mariadb:11',
  redis: 'redis:7',
  valkey: 'valkey/valkey:8',
  nginx: 'nginx:1.27',
  haproxy: 'haproxy:3.0',
  node: 'node:22-slim',
  aisbf: 'python:3.11-slim',
};

/** The tag prefix of the local substitutes that `npm run images` builds for machines without a registry. */
const SUBSTITUTE_TAG_PREFIX = 'aisbf-check/';

export interface ChosenImage {
  readonly role: ImageRole;
  readonly image: string;
}

export interface LabImages {
  readonly database: ChosenImage;
  readonly cache: ChosenImage;
  readonly balancer: ChosenImage & { readonly role: 'nginx' | 'haproxy' };
  readonly node: ChosenImage;
}

export class ImageMissing extends Error {}

/** Returns the name of the environment variable that overrides a role's image. */
export function imageVariable(role: ImageRole): string {
  return `AISBF_CHECK_IMAGE_${role.toUpperCase()}`;
}

function withDefaultTag(tag: string): string {
  return tag.includes(':') ? tag : `${tag}:latest`;
}

/** Returns the image that an option or an environment variable sets for a role, if any. */
function configuredImage(role: ImageRole, choices: ContainerChoices): string | undefined {
  const image = choices.images?.[role] ?? process.env[imageVariable(role)];
  return image === '' ? undefined : image;
}

/** Returns a role's image if it is present locally: the configured one or, if none is configured, the default or a substitute. */
function localImage(role: ImageRole, choices: ContainerChoices, tags: readonly string[]): string | undefined {
  const configured = configuredImage(role, choices);
  if (configured !== undefined) return tags.includes(withDefaultTag(configured)) ? configured : undefined;
  if (tags.includes(PUBLIC_IMAGES[role])) return PUBLIC_IMAGES[role];
  return tags.find((tag) => tag.startsWith(`${SUBSTITUTE_TAG_PREFIX}${role}:`));
}

async function pullImage(docker: Docker, image: string): Promise<void> {
  const stream = await docker.pull(image);
  await new Promise<void>((resolve, reject) => docker.modem.followProgress(stream, (error) => (error ? reject(error) : resolve())));
}

/**
 * Picks the first of these alternative roles whose image is present locally, or else pulls the image of the first.
 * If an image is configured for any of them, only the configured roles are considered.
 */
async function chooseImage<R extends ImageRole>(
  docker: Docker,
  roles: readonly R[],
  choices: ContainerChoices,
  tags: readonly string[],
): Promise<{ readonly role: R; readonly image: string }> {
  const configuredRoles = roles.filter((role) => configuredImage(role, choices) !== undefined);
  const candidates = configuredRoles.length > 0 ? configuredRoles : roles;
  for (const role of candidates) {
    const image = localImage(role, choices, tags);
    if (image !== undefined) return { role, image };
  }
  const [role] = candidates;
  if (role === undefined) throw new ImageMissing('no role was given. Please report this');
  const image = configuredImage(role, choices) ?? PUBLIC_IMAGES[role];
  try {
    await pullImage(docker, image);
    return { role, image };
  } catch (cause) {
    const why = cause instanceof Error ? cause.message : String(cause);
    throw new ImageMissing(
      // `adviceForRepositoryOrPackage` picks the first wording in the source repository, and the second in an installed package.
      `the image ${image} is not here and cannot be fetched (${why.trim()}). Please ${adviceForRepositoryOrPackage('run npm run images', 'pull it')}, or name another by ${imageVariable(role)}`,
      { cause },
    );
  }
}

/**
 * Chooses the image of each component. The order of preference is the configured image, the default image if it is present, a local
 * substitute, and the default image pulled from its registry. If no database is chosen, MariaDB can replace MySQL.
 * @throws ImageMissing, whose message lacks the final full stop
 */
export async function chooseImages(docker: Docker, choices: ContainerChoices): Promise<LabImages> {
  const tags = (await docker.listImages()).flatMap(({ RepoTags }) => RepoTags ?? []);
  const pick = <R extends ImageRole>(...roles: readonly R[]) => chooseImage(docker, roles, choices, tags);
  const database = choices.database === undefined ? pick('mysql', 'mariadb') : pick(choices.database);
  const cache = choices.cache === undefined ? pick('redis', 'valkey') : pick(choices.cache);
  const pendingImages = [database, cache, pick(choices.balancer ?? 'nginx'), pick(choices.node ?? 'node')] as const;
  const [databaseImage, cacheImage, balancer, node] = await Promise.all(pendingImages);
  return { database: databaseImage, cache: cacheImage, balancer, node };
}
