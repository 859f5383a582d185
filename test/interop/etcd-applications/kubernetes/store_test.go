package kubernetes

import (
	"context"
	"errors"
	"os"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.etcd.io/etcd/client/pkg/v3/transport"
	clientv3 "go.etcd.io/etcd/client/v3"
	etcd "go.etcd.io/etcd/client/v3/kubernetes"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/apiserver/pkg/apis/example"
	examplev1 "k8s.io/apiserver/pkg/apis/example/v1"
	"k8s.io/apiserver/pkg/storage"
	"k8s.io/apiserver/pkg/storage/etcd3"
	suite "k8s.io/apiserver/pkg/storage/testing"
	"k8s.io/apiserver/pkg/storage/value"
	"k8s.io/utils/clock"
)

var pods = schema.GroupResource{Resource: "pods"}

var namespacedNames = suite.PodReverseKeyFunc("/pods", true)

// The API server's etcd storage, with the hooks that the suite asks for.
type store struct {
	storage.Interface
	client      *etcd.Client
	requests    *suite.KubernetesRecorder
	watcher     *countingWatcher
	codec       *breakableCodec
	prefix      *suite.PrefixTransformer
	transformer *replaceableTransformer
}

// Deletes all keys first, because each test expects a server of its own.
func openStore(t *testing.T, keyPrefix string, nameOfKey storage.ReverseKeyFunc) *store {
	files := transport.TLSInfo{
		TrustedCAFile: os.Getenv("ETCDCTL_CACERT"),
		CertFile:      os.Getenv("ETCDCTL_CERT"),
		KeyFile:       os.Getenv("ETCDCTL_KEY"),
	}
	tls, err := files.ClientConfig()
	require.NoError(t, err)
	client, err := etcd.New(clientv3.Config{Endpoints: []string{os.Getenv("ETCDCTL_ENDPOINTS")}, TLS: tls})
	require.NoError(t, err)
	t.Cleanup(func() { client.Close() })
	_, err = client.KV.Delete(t.Context(), "", clientv3.WithPrefix())
	require.NoError(t, err)

	scheme := runtime.NewScheme()
	metav1.AddToGroupVersion(scheme, metav1.SchemeGroupVersion)
	require.NoError(t, errors.Join(example.AddToScheme(scheme), examplev1.AddToScheme(scheme)))
	s := &store{
		client:      client,
		requests:    suite.NewKubernetesRecorder(client.Kubernetes),
		watcher:     &countingWatcher{Watcher: client.Watcher},
		codec:       &breakableCodec{Codec: serializer.NewCodecFactory(scheme).LegacyCodec(examplev1.SchemeGroupVersion)},
		prefix:      suite.NewPrefixTransformer([]byte("test!"), false),
		transformer: &replaceableTransformer{},
	}
	s.transformer.set(s.prefix)
	client.KV, client.Kubernetes = suite.NewKVRecorder(client.KV, s.requests), s.requests
	client.Watcher = s.watcher

	compactor := etcd3.NewCompactor(client.Client, 0, clock.RealClock{}, nil)
	t.Cleanup(compactor.Stop)
	leases := etcd3.NewDefaultLeaseManagerConfig()
	leases.ReuseDurationSeconds = 1 // It is added to each TTL, and the suite waits for keys to expire.
	versioner := storage.APIObjectVersioner{}
	opened, err := etcd3.New(client, compactor, s.codec,
		func() runtime.Object { return &example.Pod{} }, func() runtime.Object { return &example.PodList{} },
		nameOfKey, keyPrefix, "/pods/", pods, s.transformer, leases, etcd3.NewDefaultDecoder(s.codec, versioner), versioner)
	require.NoError(t, err)
	t.Cleanup(opened.Close)
	s.Interface = opened
	return s
}

func (s *store) UnderlyingStorage() storage.Interface { return s.Interface }

func (s *store) UpdateTransformer(modify suite.TransformerModifier) func() {
	before := *s.transformer.current.Load()
	s.transformer.set(modify(before))
	return func() { s.transformer.set(before) }
}

func (s *store) UpdatePrefixTransformer(modify suite.PrefixTransformerModifier) func() {
	clone := *s.prefix
	return s.UpdateTransformer(func(value.Transformer) value.Transformer { return modify(&clone) })
}

func (s *store) checkKey(ctx context.Context, t *testing.T, key string) {
	found, err := s.client.KV.Get(ctx, key)
	require.NoError(t, err)
	require.Len(t, found.Kvs, 1)
}

// Each object must be read once. The suite itself checks the contents of the pages.
func (s *store) checkReads(t *testing.T, _, objects uint64) {
	require.Equal(t, objects, s.prefix.GetReadsAndReset())
}

func (s *store) advance(ctx context.Context, t *testing.T) int64 {
	written, err := s.client.KV.Put(ctx, "unrelated", "")
	require.NoError(t, err)
	return written.Header.Revision
}

// Compacts as the API server does, and waits until the storage has seen it through its watch.
func (s *store) compact(ctx context.Context, t *testing.T, resourceVersion string) {
	revision, err := strconv.ParseInt(resourceVersion, 10, 64)
	require.NoError(t, err)
	for version, compacted := int64(0), int64(0); compacted != revision; {
		version, _, compacted, err = etcd3.Compact(ctx, s.client.Client, version, revision)
		require.NoError(t, err)
	}
	require.Eventually(t, func() bool { return s.CompactRevision() == revision }, time.Minute, 20*time.Millisecond)
}

func podKey(object runtime.Object) (string, error) {
	pod := object.(*example.Pod)
	return "/pods/" + pod.Namespace + "/" + pod.Name, nil
}

// Creates no object until all watches are open. RunTestWatchResync gives them 100 ms, which a busy machine exceeds.
type waitingStore struct {
	*store
	t       *testing.T
	watches atomic.Int64
}

func (w *waitingStore) Watch(ctx context.Context, key string, options storage.ListOptions) (watch.Interface, error) {
	w.watches.Add(1)
	return w.store.Watch(ctx, key, options)
}

func (w *waitingStore) Create(ctx context.Context, key string, object, out runtime.Object, ttl uint64) error {
	assert.Eventually(w.t, func() bool { return w.watcher.opened.Load() == w.watches.Load() }, time.Minute, time.Millisecond)
	return w.store.Create(ctx, key, object, out, ttl)
}

// Counts the watches of pods that the server has answered.
type countingWatcher struct {
	clientv3.Watcher
	opened atomic.Int64
}

func (c *countingWatcher) Watch(ctx context.Context, key string, options ...clientv3.OpOption) clientv3.WatchChan {
	if strings.HasPrefix(key, "/pods/") {
		defer c.opened.Add(1)
	}
	return c.Watcher.Watch(ctx, key, options...)
}

type replaceableTransformer struct {
	current atomic.Pointer[value.Transformer]
}

func (r *replaceableTransformer) set(next value.Transformer) { r.current.Store(&next) }

func (r *replaceableTransformer) TransformFromStorage(ctx context.Context, data []byte, of value.Context) ([]byte, bool, error) {
	return (*r.current.Load()).TransformFromStorage(ctx, data, of)
}

func (r *replaceableTransformer) TransformToStorage(ctx context.Context, data []byte, of value.Context) ([]byte, error) {
	return (*r.current.Load()).TransformToStorage(ctx, data, of)
}

type breakableCodec struct {
	runtime.Codec
	isBroken atomic.Bool
}

func (b *breakableCodec) Decode(data []byte, kind *schema.GroupVersionKind, into runtime.Object) (runtime.Object, *schema.GroupVersionKind, error) {
	if b.isBroken.Load() {
		data = []byte("corrupt")
	}
	return b.Codec.Decode(data, kind, into)
}

// Returns the storage's error for a value that it cannot decrypt. Its type is private.
func corruptionError(ctx context.Context) error {
	reader := etcd3.WithCorruptObjErrorHandlingTransformer(suite.NewPrefixTransformer([]byte("absent"), false))
	_, _, err := reader.TransformFromStorage(ctx, nil, value.DefaultContext{})
	return err
}
