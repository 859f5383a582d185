// Setup file. Vitest's resolve hook searches the disk and sends a message to the main process for every import, even a
// repeated `import()`. Most imports name their module exactly, and only watch mode needs those messages.
import { registerHooks } from 'node:module';

const isRegistered = Symbol.for('imports are resolved directly');

// A setup file runs again for each test file. The hook that was registered last runs first.
if (process.env.VITEST_MODE !== 'WATCH' && !(isRegistered in globalThis)) {
  Object.assign(globalThis, { [isRegistered]: true });
  registerHooks({
    resolve(specifier, context, nextResolve) {
      if (specifier.startsWith('node:'))
        return { url: specifier, format: 'builtin', shortCircuit: true };
      if (!/^\..*\.ts$/.test(specifier)) return nextResolve(specifier, context);
      const url = new URL(specifier, context.parentURL).href;
      return { url, format: 'module-typescript', shortCircuit: true };
    },
  });
}
