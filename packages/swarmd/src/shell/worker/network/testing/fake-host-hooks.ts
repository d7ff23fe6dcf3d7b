// Preloaded into the process of a `FakeHost`. swarmd writes sysctls without a program, so the PATH cannot fake them.
import { registerHooks } from "node:module";

registerHooks({
  resolve: (specifier, context, next) =>
    specifier.endsWith("/kernel-settings.ts")
      ? next(new URL("fake-settings.ts", import.meta.url).href, context)
      : next(specifier, context),
});
