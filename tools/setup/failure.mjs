// Failures that the machine or the user causes. Each is reported in one line that states what happened and what to do.

/** An expected failure. The user sees only its message. */
export class SetupFailure extends Error {
  /** @param {string} message what happened, and then what to do about it */
  constructor(message) {
    super(message);
    this.name = 'SetupFailure';
  }
}

const causes = [
  {
    pattern: /ENOSPC|EDQUOT|no space left on device|os error 28\b|disk quota exceeded/i,
    advice: 'the disk is full; free about 1 GB and run the command again.',
  },
  {
    pattern: /EACCES|EPERM|EROFS|permission denied|read-only file system/i,
    advice: 'a file could not be written; check who owns this folder and the npm cache (~/.npm).',
  },
  {
    pattern: /EINTEGRITY|ERR_PNPM_TARBALL_INTEGRITY|checksum mismatch/i,
    advice:
      'a package did not match its pinned checksum; clear the cache (npm cache clean --force). If this happens again, do not trust the registry.',
  },
  {
    pattern: /ERR_PNPM_OUTDATED_LOCKFILE|frozen-lockfile|lockfile is not up to date/i,
    advice:
      'pnpm-lock.yaml does not match the package.json files; run `npm run pnpm -- install` and commit the lock file.',
  },
  {
    pattern:
      /ENOTFOUND|EAI_AGAIN|ECONNREFUSED|ECONNRESET|ETIMEDOUT|ENETUNREACH|EHOSTUNREACH|ERR_SOCKET_TIMEOUT|UND_ERR|network (?:request|timeout)|error sending request|dns error|tunneling socket|certificate/i,
    advice:
      'the package registry could not be reached; check the network, the proxy and `npm config get registry`.',
  },
  {
    pattern: /\bE?404\b|ETARGET|notarget|ERR_PNPM_NO_MATCHING_VERSION|not found in the registry/i,
    advice: 'the package registry lacks a pinned version; check `npm config get registry`.',
  },
];

/**
 * Derives advice from the output of an installer or the message of an error.
 * @param {string} output
 * @returns {string | undefined} what to do, or undefined if the cause is unknown
 */
export function adviceFor(output) {
  return causes.find((cause) => cause.pattern.test(output))?.advice;
}

/**
 * @param {string} doing the task that failed, e.g. "installing Node"
 * @param {string} output the output of the installer
 * @param {string} logFile file with the whole output
 */
export function installFailure(doing, output, logFile) {
  const advice = adviceFor(output) ?? `failed; see ${logFile}.`;
  return new SetupFailure(`${doing}: ${advice}`);
}

/**
 * Returns the line to print for an error that ends the setup.
 * @param {unknown} error
 */
export function lineFor(error) {
  const message = error instanceof Error ? error.message : String(error);
  if (error instanceof SetupFailure) return `mosaik: ${message}`;
  return `mosaik: the setup failed: ${adviceFor(message) ?? message.split('\n')[0]}`;
}
