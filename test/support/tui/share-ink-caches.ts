// Ink parses and measures every line again for each frame, which is a quarter of the time of a dashboard test. The
// results depend only on the text, so all frames can use the caches of the first one.
interface Output {
  caches: unknown;
  get(): unknown;
}

const module: { default: { prototype: Output } } = await import(
  new URL('output.js', import.meta.resolve('ink')).href
);
const { prototype } = module.default;
const { get } = prototype;
let caches: unknown;

prototype.get = function (this: Output) {
  caches ??= this.caches;
  this.caches = caches;
  return get.call(this);
};
