// A Node.js addon that returns the bytes allocated with malloc. Resident memory is too noisy to show a small leak.
// Declares the few Node-API functions that it uses, so that it compiles without Node's headers.
#include <malloc.h>
#include <stddef.h>

extern int napi_create_double(void *env, double value, void **result);
extern int napi_create_function(void *env, const char *name, size_t length, void *call, void *data, void **result);

static void *allocated_bytes(void *env, void *info) {
  struct mallinfo2 usage = mallinfo2();
  void *result;
  napi_create_double(env, usage.uordblks + usage.hblkhd, &result);
  return result;
}

void *napi_register_module_v1(void *env, void *exports) {
  void *function;
  napi_create_function(env, NULL, 0, allocated_bytes, NULL, &function);
  return function;
}
