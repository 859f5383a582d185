import packageJson from '../../package.json' with { type: 'json' };

/** Injected by the bundler (scripts/build/commit.ts). */
declare const BUILD_COMMIT: string | undefined;

export const version: string = packageJson.version;

/** The build's commit, such as `1af3074` or `1af3074-dirty`. Empty when running from source. */
export const commit: string = typeof BUILD_COMMIT === 'string' ? BUILD_COMMIT : '';

/** The build that a node reports. A node that runs from source has no commit. */
export interface Build {
  readonly version: string;
  readonly commit?: string | null;
}

/** Formats a build as `0.3.0 (1af3074)`. Defaults to the running build. */
export function buildText(build: Build = { version, commit }): string {
  return build.commit ? `${build.version} (${build.commit})` : build.version;
}
