import type { Rule } from '../rule.js';
import { balancerResponses } from './balancer-responses.js';
import { balancerUpstreams } from './balancer-upstreams.js';
import { certificates } from './certificates.js';
import { clientRefused } from './client-refused.js';
import { credentials } from './credentials.js';
import { defaultResponsePrefix } from './default-response-prefix.js';
import { definitionRules } from './definition-rules.js';
import { disabledIgnored } from './disabled-ignored.js';
import { emptyRoutes } from './empty-routes.js';
import { everyChatFails } from './every-chat-fails.js';
import { inventory } from './inventory.js';
import { missingRole } from './missing-role.js';
import { nodeProxy } from './node-proxy.js';
import { provider } from './provider.js';
import { providerDisabled } from './provider-disabled.js';
import { providerIntermittent } from './provider-intermittent.js';
import { providerLocked } from './provider-locked.js';
import { providerUnavailable } from './provider-unavailable.js';
import { releaseDefects } from './release-defects.js';
import { releaseTooOld } from './release-too-old.js';
import { rotationMembers } from './rotation-members.js';
import { stoppedResponding } from './stopped-responding.js';
import { unknownMembers } from './unknown-members.js';
import { unmetExpectations } from './unmet-expectations.js';
import { unreachable } from './unreachable.js';

/** If two claims are equally good, the earlier rule wins. */
export const allRules: readonly Rule[] = [
  missingRole,
  providerLocked,
  unmetExpectations,
  releaseDefects,
  ...definitionRules,
  certificates,
  unreachable,
  stoppedResponding,
  clientRefused,
  releaseTooOld,
  nodeProxy,
  everyChatFails,
  balancerUpstreams,
  balancerResponses,
  inventory,
  credentials,
  emptyRoutes,
  unknownMembers,
  disabledIgnored,
  providerIntermittent,
  provider,
  providerUnavailable,
  rotationMembers,
  providerDisabled,
  defaultResponsePrefix,
];
