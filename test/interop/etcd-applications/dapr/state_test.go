// Runs Dapr's conformance tests for state stores through its etcd component. ../suites.test.ts starts it.
package dapr

import (
	"os"
	"testing"

	"github.com/dapr/components-contrib/state"
	"github.com/dapr/components-contrib/state/etcd"
	conformance "github.com/dapr/components-contrib/tests/conformance/state"
	"github.com/dapr/kit/logger"
	"github.com/stretchr/testify/require"
)

func TestV1(t *testing.T) { run(t, "etcd.v1", etcd.NewEtcdStateStoreV1) }
func TestV2(t *testing.T) { run(t, "etcd.v2", etcd.NewEtcdStateStoreV2) }

func run(t *testing.T, component string, newStore func(logger.Logger) state.Store) {
	properties := map[string]string{
		"endpoints":     os.Getenv("ETCDCTL_ENDPOINTS"),
		"keyPrefixPath": component,
		"tlsEnable":     "true",
		"ca":            readFile(t, "ETCDCTL_CACERT"),
		"cert":          readFile(t, "ETCDCTL_CERT"),
		"key":           readFile(t, "ETCDCTL_KEY"),
	}
	// All the optional features that Dapr tests on etcd.
	features := []string{"actorStateStore", "etag", "first-write", "keyslike", "transaction", "ttl"}
	// The etcd component requires numeric ETags.
	config, err := conformance.NewTestConfig(component, features, map[string]any{"badEtag": "9999999"})
	require.NoError(t, err)
	conformance.ConformanceTests(t, properties, newStore(logger.NewLogger(component)), config)
}

func readFile(t *testing.T, variable string) string {
	text, err := os.ReadFile(os.Getenv(variable))
	require.NoError(t, err)
	return string(text)
}
