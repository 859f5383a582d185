// Runs Kubernetes' storage suite through the API server's etcd storage. ../suites.test.ts starts it. The suite has no
// entry point, so this file names each of its tests, except for the benchmarks and the one for the watch cache.
package kubernetes

import (
	"context"
	"errors"
	"path"
	"reflect"
	"runtime"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"
	"k8s.io/apiserver/pkg/features"
	"k8s.io/apiserver/pkg/storage/etcd3"
	suite "k8s.io/apiserver/pkg/storage/testing"
	"k8s.io/apiserver/pkg/storage/testing/correctness"
	"k8s.io/apiserver/pkg/util/feature"
	"k8s.io/component-base/featuregate"
	gates "k8s.io/component-base/featuregate/testing"
)

// The model has fixed revisions, so this test needs a new cluster.
func TestModel(t *testing.T) {
	s := openStore(t, "", namespacedNames)
	correctness.RunTestCorrectness(t.Context(), t, s, "", podKey, s.compact)
}

// These watch from revision 1, so they must come before the tests that compact.
func TestPagedWatches(t *testing.T)    { testWatches(t, false) }
func TestStreamedWatches(t *testing.T) { testWatches(t, true) }

func testWatches(t *testing.T, isStreamed bool) {
	setGate(t, features.EtcdRangeStream, isStreamed)
	run(t, suite.RunWatchListMatchSingle)
	run(t, suite.RunWatchSemanticInitialEventsExtended)
	// Its own prefix hides the events of the earlier tests.
	t.Run("RunWatchSemantics", func(t *testing.T) {
		suite.RunWatchSemantics(t.Context(), t, openStore(t, t.Name(), namespacedNames))
	})
}

func TestStorage(t *testing.T) {
	run(t, suite.RunTestClusterScopedWatch)
	run(t, suite.RunTestConditionalDelete)
	run(t, suite.RunTestCreateWithKeyExist)
	run(t, suite.RunTestCreateWithTTL)
	run(t, suite.RunTestDelayedWatchDelivery)
	run(t, suite.RunTestDeleteTriggerWatch)
	run(t, suite.RunTestDeleteWithConflict)
	run(t, suite.RunTestDeleteWithSuggestion)
	run(t, suite.RunTestDeleteWithSuggestionAndConflict)
	run(t, suite.RunTestDeleteWithSuggestionOfDeletedObject)
	run(t, suite.RunTestGetListRecursivePrefix)
	run(t, suite.RunTestGuaranteedUpdateWithConflict)
	run(t, suite.RunTestGuaranteedUpdateWithSuggestionAndConflict)
	run(t, suite.RunTestGuaranteedUpdateWithTTL)
	run(t, suite.RunTestKeySchema)
	run(t, suite.RunTestListPaging)
	run(t, suite.RunTestNamespaceScopedList)
	run(t, suite.RunTestNamespaceScopedWatch)
	run(t, suite.RunTestPreconditionalDeleteWithOnlySuggestionPass)
	run(t, suite.RunTestPreconditionalDeleteWithSuggestion)
	run(t, suite.RunTestUnconditionalDelete)
	run(t, suite.RunTestValidateDeletionWithOnlySuggestionValid)
	run(t, suite.RunTestValidateDeletionWithSuggestion)
	run(t, suite.RunTestWatch)
	run(t, suite.RunTestWatchContextCancel)
	run(t, suite.RunTestWatchFromNonZero)
	run(t, suite.RunTestWatchInitializationSignal)
	run(t, suite.RunTestWatcherTimeout)
	run(t, suite.RunSendInitialEventsBackwardCompatibility)
	run(t, suite.RunTestGuaranteedUpdateChecksStoredData)
	run(t, suite.RunTestListResourceVersionMatch)
	run(t, suite.RunTestTransformationFailure)
	run(t, suite.RunTestWatchError)
	run(t, suite.RunWatchErrorIsBlockingFurtherEvents)
	runWith(t, suite.RunTestCreate, func(s *store) suite.KeyValidation { return s.checkKey })
	runWith(t, suite.RunTestGet, func(s *store) suite.IncreaseRVFunc { return s.advance })
	runWith(t, suite.RunTestGuaranteedUpdate, func(s *store) suite.KeyValidation { return s.checkKey })
	runWith(t, suite.RunTestListContinuation, func(s *store) suite.CallsValidation { return s.checkReads })
	runWith(t, suite.RunTestListContinuationWithFilter, func(s *store) suite.CallsValidation { return s.checkReads })
	runWith(t, suite.RunTestListInconsistentContinuation, func(s *store) suite.Compaction { return s.compact })
	runWith(t, suite.RunTestListPaginationRareObject, func(s *store) suite.CallsValidation { return s.checkReads })
	runWith(t, suite.RunTestWatchFromZero, func(s *store) suite.Compaction { return s.compact })
	runWith(t, suite.RunTestWatchMultiKeyTransaction, func(s *store) *clientv3.Client { return s.client.Client })
	runWith(t, suite.RunOptionalTestProgressNotify, func(s *store) suite.IncreaseRVFunc { return s.advance })
	runWith(t, suite.RunTestWatchDispatchBookmarkEvents, func(*store) bool { return false })
	runAs(t, suite.RunTestCompactRevision, func(t *testing.T, s *store) {
		suite.RunTestCompactRevision(t.Context(), t, s, s.advance, s.compact)
	})
	runAs(t, suite.RunTestDeleteOnce, func(t *testing.T, s *store) {
		suite.RunTestDeleteOnce(t.Context(), t, s, "", s.codec)
	})
	runAs(t, suite.RunTestGetListNonRecursive, func(t *testing.T, s *store) {
		suite.RunTestGetListNonRecursive(t.Context(), t, s.advance, s)
	})
	runAs(t, suite.RunTestOptimisticConcurrency, func(t *testing.T, s *store) {
		suite.RunTestOptimisticConcurrency(t.Context(), t, s, false, s.requests)
	})
	runAs(t, suite.RunTestStats, func(t *testing.T, s *store) {
		suite.RunTestStats(t.Context(), t, s, s.codec, s.transformer, false)
	})
	runAs(t, suite.RunTestUpdateOnce, func(t *testing.T, s *store) {
		suite.RunTestUpdateOnce(t.Context(), t, s, "", s.codec)
	})
	runAs(t, suite.RunTestWatchDeleteEventObjectHaveLatestRV, func(t *testing.T, s *store) {
		suite.RunTestWatchDeleteEventObjectHaveLatestRV(t.Context(), t, s, true, false, nil)
	})
	runAs(t, suite.RunTestWatchResync, func(t *testing.T, s *store) {
		suite.RunTestWatchResync(t.Context(), t, &waitingStore{store: s, t: t}, false, false, s.compact, nil, nil)
	})
}

func TestWatchesWithoutPrevKV(t *testing.T) {
	runAs(t, suite.RunTestWatchDeleteEventObjectHaveLatestRV, func(t *testing.T, s *store) {
		suite.RunTestWatchDeleteEventObjectHaveLatestRV(t.Context(), t, s, true, true, nil)
	})
	t.Run("RunTestWatchWithoutPrevKVReverseError", func(t *testing.T) {
		failure := errors.New("malformed key")
		s := openStore(t, "", func(string) (string, string, error) { return "", "", failure })
		suite.RunTestWatchWithoutPrevKVReverseError(t.Context(), t, s, failure)
	})
}

func TestPagedLists(t *testing.T)    { testLists(t, false) }
func TestStreamedLists(t *testing.T) { testLists(t, true) }

func testLists(t *testing.T, isStreamed bool) {
	setGate(t, features.EtcdRangeStream, isStreamed)
	runAs(t, suite.RunTestConsistentList, func(t *testing.T, s *store) {
		suite.RunTestConsistentList(t.Context(), t, s, s.advance, false, true, false)
	})
	runAs(t, suite.RunTestList, func(t *testing.T, s *store) {
		suite.RunTestList(t.Context(), t, s, s.compact, false, s.requests)
	})
}

func TestCorruptObjects(t *testing.T) {
	corrupt := corruptionError(t.Context())
	setGate(t, features.AllowUnsafeMalformedObjectDeletion, true)
	runAs(t, suite.RunTestDeleteExpectedTransformOrDecodeError, func(t *testing.T, s *store) {
		suite.RunTestDeleteExpectedTransformOrDecodeError(t.Context(), t, s, s.codec.isBroken.Store)
	})
	runAs(t, suite.RunTestDeleteWithConflictAndMissingExpectedTransformOrDecodeError, func(t *testing.T, s *store) {
		suite.RunTestDeleteWithConflictAndMissingExpectedTransformOrDecodeError(t.Context(), t, s, s.codec.isBroken.Store)
	})
	runAs(t, suite.RunTestDeleteWithSuggestionAndMissingExpectedTransformOrDecodeError, func(t *testing.T, s *store) {
		suite.RunTestDeleteWithSuggestionAndMissingExpectedTransformOrDecodeError(t.Context(), t, s)
	})
	runAs(t, suite.RunTestGetListWithErrorAggregation, func(t *testing.T, s *store) {
		s.Interface = etcd3.NewStoreWithUnsafeCorruptObjectDeletion(s.Interface, pods)
		suite.RunTestGetListWithErrorAggregation(t.Context(), t, s, corrupt)
	})
	runWith(t, suite.RunTestWatchWithUnsafeDelete, func(*store) error { return corrupt })
	setGate(t, features.AllowUnsafeMalformedObjectDeletion, false)
	runWith(t, suite.RunTestGetListWithoutErrorAggregation, func(*store) error { return corrupt })
}

// Store is one of the suite's interfaces, all of which *store implements.
func run[Store any](t *testing.T, test func(context.Context, *testing.T, Store)) {
	runAs(t, test, func(t *testing.T, s *store) { test(t.Context(), t, any(s).(Store)) })
}

func runWith[Store, Hook any](t *testing.T, test func(context.Context, *testing.T, Store, Hook), hook func(*store) Hook) {
	runAs(t, test, func(t *testing.T, s *store) { test(t.Context(), t, any(s).(Store), hook(s)) })
}

// Runs body on an empty store, as a subtest that is named after the function test.
func runAs(t *testing.T, test any, body func(*testing.T, *store)) {
	name := path.Ext(runtime.FuncForPC(reflect.ValueOf(test).Pointer()).Name())[1:]
	t.Run(name, func(t *testing.T) { body(t, openStore(t, "", namespacedNames)) })
}

func setGate(t *testing.T, gate featuregate.Feature, isOn bool) {
	gates.SetFeatureGateDuringTest(t, feature.DefaultFeatureGate, gate, isOn)
}
