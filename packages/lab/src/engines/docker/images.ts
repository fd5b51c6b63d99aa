import { places } from '../../components/nodes/released/places.js';
import type { ContainerChoices } from '../../model/lab-options.js';
import { adviceForRepositoryOrPackage } from '../../processes/package-files.js';
import type { Docker } from './connect.js';

/** A role is a program for which a lab can need a Docker image. `node` (Node.js) runs fake nodes, and `aisbf` runs real ones. */
export const ROLES = ['mysql', 'mariadb', 'redis', 'valkey', 'nginx', 'haproxy', 'node', 'aisbf'] as const;
export type ImageRole = (typeof ROLES)[number];

const PUBLIC_IMAGES: Readonly<Record<Exclude<ImageRole, 'aisbf'>, string>> = {
  mysql: 'mysql:8.4',
  mariadb: 'mariadb:11',
  redis: 'redis:7',
  valkey: 'valkey/valkey:8',
  nginx: 'nginx:stable',
  haproxy: 'haproxy:3.0',
  node: 'node:26-slim',
};

/** Released nodes mount packages that were compiled for the host's Python, so their image must have the same version. */
export function publicImage(role: ImageRole): string {
  return role === 'aisbf' ? `python:${places().pythonVersion}-slim` : PUBLIC_IMAGES[role];
}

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

/** An image is neither present nor can be pulled. The message has no final full stop, so that callers can embed it. */
export class ImageMissing extends Error {}

export function imageVariable(role: ImageRole): string {
  return `AISBF_CHECK_IMAGE_${role.toUpperCase()}`;
}

function withDefaultTag(tag: string): string {
  return tag.includes(':') ? tag : `${tag}:latest`;
}

function configuredImage(role: ImageRole, choices: ContainerChoices): string | undefined {
  const image = choices.images?.[role] ?? process.env[imageVariable(role)];
  return image === '' ? undefined : image;
}

/** Returns a role's image if it is present locally. A configured image is the only candidate. Otherwise the default or a substitute is used. */
function localImage(role: ImageRole, choices: ContainerChoices, localTags: readonly string[]): string | undefined {
  const configured = configuredImage(role, choices);
  if (configured !== undefined) return localTags.includes(withDefaultTag(configured)) ? configured : undefined;
  if (localTags.includes(publicImage(role))) return publicImage(role);
  const version = role === 'aisbf' ? `${places().pythonVersion}.` : '';
  return localTags.find((tag) => tag.startsWith(`${SUBSTITUTE_TAG_PREFIX}${role}:${version}`));
}

async function pullImage(docker: Docker, image: string): Promise<void> {
  const stream = await docker.pull(image);
  await new Promise<void>((resolve, reject) => docker.modem.followProgress(stream, (error) => (error ? reject(error) : resolve())));
}

/**
 * Picks one of several interchangeable roles, such as `mysql` and `mariadb`. The first role with a local image wins.
 * If no role has a local image, the first role's image is pulled. Roles with a configured image rule out the other roles.
 */
async function chooseImage<R extends ImageRole>(
  docker: Docker,
  roles: readonly R[],
  choices: ContainerChoices,
  localTags: readonly string[],
): Promise<{ readonly role: R; readonly image: string }> {
  const configuredRoles = roles.filter((role) => configuredImage(role, choices) !== undefined);
  const candidates = configuredRoles.length > 0 ? configuredRoles : roles;
  for (const role of candidates) {
    const image = localImage(role, choices, localTags);
    if (image !== undefined) return { role, image };
  }
  const [role] = candidates;
  if (role === undefined) throw new ImageMissing('no role was given. Please report this');
  const image = configuredImage(role, choices) ?? publicImage(role);
  try {
    await pullImage(docker, image);
    return { role, image };
  } catch (cause) {
    const why = cause instanceof Error ? cause.message : String(cause);
    const remedyInRepository = 'run npm run images';
    const remedyInPackage = 'pull it';
    const remedy = adviceForRepositoryOrPackage(remedyInRepository, remedyInPackage);
    throw new ImageMissing(
      `the image ${image} is not here and cannot be fetched (${why.trim()}). Please ${remedy}, or name another by ${imageVariable(role)}`,
      { cause },
    );
  }
}

/**
 * Chooses the image of each component. The order of preference is the configured image, the default image if it is present, a local
 * substitute, and the default image pulled from its registry. If no database is chosen, MariaDB can replace MySQL.
 * @throws ImageMissing
 */
export async function chooseImages(docker: Docker, choices: ContainerChoices): Promise<LabImages> {
  const localTags = (await docker.listImages()).flatMap(({ RepoTags }) => RepoTags ?? []);
  const pick = <R extends ImageRole>(...roles: readonly R[]) => chooseImage(docker, roles, choices, localTags);
  const pendingDatabase = choices.database === undefined ? pick('mysql', 'mariadb') : pick(choices.database);
  const pendingCache = choices.cache === undefined ? pick('redis', 'valkey') : pick(choices.cache);
  const pendingImages = [pendingDatabase, pendingCache, pick(choices.balancer ?? 'nginx'), pick(choices.node ?? 'node')] as const;
  const [databaseImage, cacheImage, balancer, node] = await Promise.all(pendingImages);
  return { database: databaseImage, cache: cacheImage, balancer, node };
}
