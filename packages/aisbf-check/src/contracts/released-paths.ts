import { once } from 'es-toolkit';
import { didYouMean } from '../model/did-you-mean.js';

// These are the paths of 0.99.82 to 0.99.92. `*` stands for one segment, and `**` for the rest. `lookUpPath` omits the dashboard, because it
// reports a missing path itself. So is `POST /api/PROVIDER`, which would match every misspelt path below `/api`.

const BELOW_V1_AND_USER = `
  3d/convert 3d/generate animate answers archive archive/* assistants assistants/* audio/cleanup audio/clone audio/convert audio/denoise
  audio/diarize audio/generate audio/generations audio/identify audio/label audio/progress audio/speech audio/split audio/stems
  audio/transcriptions audio/translate audio/translations audio/voices audio/voices/extract avatar batch batch/* cache/stats characters
  characters/* characters/*/thumbnail characters/extract characters/generate chat/completions classify code/complete code/explain
  code/generate code/refactor code/review code/test completions depth embeddings engines/*/completions engines/*/embeddings environments
  environments/* environments/*/thumbnail environments/extract environments/generate face-restore face-swap files files/* fine-tunes
  fine-tunes/* fine-tunes/*/cancel function-call images/caption images/colorize images/deblur images/depth images/detect images/edits
  images/faceswap images/from3d images/generations images/inpaint images/outfit images/outpaint images/progress images/remove-bg
  images/restore images/segment images/style-transfer images/to3d images/unpixelate images/upscale images/variations math models models/**
  moderations ner parse pipelines/custom pipelines/custom/* pipelines/custom/*/run pipelines/run pipelines/step-types pose providers
  providers/health reason reasoning search sentiment studio/function-bindings studio/function-bindings/* summarize threads threads/*
  threads/*/runs tools translate usage usage/costs vector-stores vector-stores/* video/animations video/descriptions video/dub video/edits
  video/from3d video/generations video/interpolate video/progress video/subtitle video/to3d video/transcriptions video/upscale
  vision/analyze vision/describe vision/detect vision/ocr`;

const OTHER_PATHS = `
  / /admin/api/cached-models /admin/api/characters /admin/api/characters/* /admin/api/characters/*/thumbnail /admin/api/environments
  /admin/api/environments/* /admin/api/environments/*/thumbnail /admin/api/tokens /admin/api/voices /admin/api/voices/*
  /api/*/chat/completions /api/*/models /api/admin/analytics/delete-all /api/admin/analytics/delete-global /api/admin/config/consolidation
  /api/admin/config/email /api/admin/config/price-sources /api/admin/crypto/btc-prices /api/admin/crypto/prices
  /api/admin/payment-system/config /api/admin/payment-system/config/blockchain /api/admin/payment-system/config/consolidation
  /api/admin/payment-system/config/email /api/admin/payment-system/config/price-sources /api/admin/payment-system/status
  /api/admin/scheduler/run-job /api/admin/scheduler/status /api/admin/settings/crypto-seeds-reset /api/admin/settings/currency
  /api/admin/settings/encryption-key /api/admin/settings/market /api/admin/settings/payment-gateways /api/admin/tiers /api/admin/tiers/*
  /api/audio/speech /api/audio/transcriptions /api/autoselect /api/autoselect/* /api/autoselect/chat/completions /api/autoselect/models
  /api/autoselections/models /api/coderai/broker/providers/*/status /api/coderai/broker/sessions /api/coderai/register /api/coderai/wss
  /api/crypto/addresses /api/crypto/wallets /api/embeddings /api/images/generations /api/market/listings /api/market/listings/*/import
  /api/market/listings/*/toggle /api/market/listings/*/vote /api/market/me/exports /api/models /api/payment-methods /api/payment-methods/*
  /api/payment-methods/crypto /api/payment-methods/paypal/complete /api/payment-methods/paypal/initiate /api/payment-methods/stripe
  /api/props /api/proxy/* /api/rotations /api/rotations/* /api/rotations/chat/completions /api/rotations/models /api/subscriptions
  /api/subscriptions/cancel /api/subscriptions/downgrade /api/subscriptions/status /api/subscriptions/upgrade /api/tags
  /api/u/*/audio/voices/* /api/u/*/autoselections/models /api/u/*/autoselects /api/u/*/autoselects/models /api/u/*/coderai/register
  /api/u/*/coderai/wss /api/u/*/providers/models /api/u/*/rotations /api/u/*/rotations/models /api/users/search /api/version
  /api/wallet/auto-topup /api/wallet/balance /api/wallet/topup /api/wallet/transactions /api/webhooks/paypal /api/webhooks/stripe
  /auth/logincheck /auth/oauth2/github /auth/oauth2/github/callback /auth/oauth2/google /auth/oauth2/google/callback /docs /favicon.ico
  /health /mcp /mcp/tools /mcp/tools/call /mcp/u/*/tools /mcp/u/*/tools/call /models /openapi.json /props /redoc /v1/archive /v1/archive/*
  /v1/audio/progress /v1/audio/voices /v1/audio/voices/extract /v1/characters /v1/characters/* /v1/characters/*/thumbnail
  /v1/characters/extract /v1/characters/generate /v1/chat/models /v1/environments /v1/environments/* /v1/environments/*/thumbnail
  /v1/environments/extract /v1/environments/generate /v1/images/progress /v1/models /v1/pipelines/custom /v1/pipelines/custom/*
  /v1/pipelines/custom/*/run /v1/pipelines/run /v1/pipelines/step-types /v1/props /v1/studio/function-bindings
  /v1/studio/function-bindings/* /v1/version /v1/video/progress /version`;

/** Each path below `/dashboard` begins with one of these. */
const DASHBOARD_SECTIONS = `
  about admin analytics api/admin api/auth-check api/autoselect api/cache-settings api/coderai api/notifications api/provider
  api/providers api/rotation api/studio autoselect billing blocked cache-settings change-email change-password claude codex condensation
  contact delete-account docs extension forgot-password kilo license local-models login logout market oauth2 pricing profile profile-pic
  prompt-analytics prompts providers qwen rate-limits resend-verification reset-password response-cache restart rotations
  search-all-models settings signup studio subscribe subscription test-smtp tor traffic-visits usage user/autoselects user/reload-config
  user/rotations user/tokens users verify verify-email verify-email-change wallet welcome-shown`;

const wordsOf = (text: string): readonly string[] => text.trim().split(/\s+/);

const templates = once(() =>
  [...wordsOf(OTHER_PATHS), ...wordsOf(BELOW_V1_AND_USER).flatMap((path) => [`/api/v1/${path}`, `/api/u/*/${path}`])].map((path) =>
    path.split('/'),
  ),
);

/** Whether a supported release has a path. If not, the suggestion names a path that differs by a typo in one segment, or is empty. */
export function lookUpPath(path: string): { readonly isKnown: boolean; readonly suggestion: string } {
  const segments = path.replace(/(?<=.)\/$/, '').split('/');
  const candidates = templates()
    .map((template) =>
      template.flatMap((part, index) => (part.startsWith('*') ? segments.slice(index, part === '*' ? index + 1 : undefined) : part)),
    )
    .filter(({ length }) => length === segments.length);
  if (candidates.some((candidate) => candidate.join('/') === segments.join('/'))) return { isKnown: true, suggestion: '' };
  const similar = candidates.filter((candidate) => {
    const suggestions = candidate.flatMap((part, index) => (part === segments[index] ? [] : [didYouMean(segments[index] ?? '', [part])]));
    return suggestions.length === 1 && suggestions[0] !== '';
  });
  return {
    isKnown: false,
    suggestion: didYouMean(
      path,
      similar.map((candidate) => candidate.join('/')),
    ),
  };
}

export const isReleasedPath = (path: string): boolean =>
  lookUpPath(path).isKnown || wordsOf(DASHBOARD_SECTIONS).some((section) => `${path}/`.startsWith(`/dashboard/${section}/`));

const releasedWords = once(() => new Set([...templates().flat(), 'dashboard', ...wordsOf(DASHBOARD_SECTIONS)]));

/** Whether a path of a supported release has this segment. */
export const isReleasedWord = (segment: string): boolean => releasedWords().has(segment);
