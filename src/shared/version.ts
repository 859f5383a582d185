import packageJson from '../../package.json' with { type: 'json' };

/** The bundler puts the value in (scripts/build/commit.ts). */
declare const BUILD_COMMIT: string | undefined;

export const version: string = packageJson.version;

/** What this program was built from, such as `1af3074` or `1af3074-dirty`. Empty if it runs from the source. */
export const commit: string = typeof BUILD_COMMIT === 'string' ? BUILD_COMMIT : '';

/** What a node says of its program. Those of 0.1.0 and 0.2.0 name no commit. */
export interface Build {
  readonly version: string;
  readonly commit?: string | null;
}

/** Such as `0.3.0 (1af3074)`. Without an argument, of this program. */
export function buildText(build: Build = { version, commit }): string {
  return build.commit ? `${build.version} (${build.commit})` : build.version;
}
