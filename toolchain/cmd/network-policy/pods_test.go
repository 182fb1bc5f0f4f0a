package main

import (
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/cache"
)

// A pod starts after the first pass that has seen its address from its beginning.
func TestStart(t *testing.T) {
	store := cache.NewIndexer(cache.MetaNamespaceKeyFunc, cache.Indexers{})
	if err := store.Add(&v1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "kv", Name: "kv-0", UID: "new"}}); err != nil {
		t.Fatal(err)
	}
	requested := make(chan struct{})
	pods := &startingPods{
		node:        "198.19.128.2",
		known:       store,
		requestPass: sync.OnceFunc(func() { close(requested) }),
		starting:    map[types.UID]*startingPod{},
	}
	seen := func() string { return podIndexer{store, pods}.List()[0].(*v1.Pod).Status.PodIP }

	pods.passBegins()
	started := make(chan error)
	go func() {
		started <- pods.hold(t.Context(), announcement{Namespace: "kv", Name: "kv-0", UID: "new", Address: "198.18.0.9"})
	}()
	<-requested
	if address := seen(); address != "" {
		t.Errorf("a pass that had begun before goes by the address %s", address)
	}
	pods.passEnds()
	select {
	case <-started:
		t.Fatal("the pod starts without rules")
	default:
	}
	pods.passBegins()
	if address := seen(); address != "198.18.0.9" {
		t.Errorf("the next pass goes by the address %q", address)
	}
	pods.passEnds()
	if err := <-started; err != nil {
		t.Fatal(err)
	}

	if err := store.Delete(&v1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "kv", Name: "kv-0"}}); err != nil {
		t.Fatal(err)
	}
	pods.passBegins()
	if len(pods.starting) != 0 {
		t.Error("a pod that is gone is kept")
	}
}

// Changes of pods share one pass, and need none if another pass has begun since.
func TestDeferredPasses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var requests atomic.Int32
		pods := &startingPods{requestPass: func() { requests.Add(1) }}
		pass := func() { pods.passBegins(); pods.passEnds() }
		expect := func(want int32) {
			t.Helper()
			time.Sleep(2 * deferFor)
			if got := requests.Swap(0); got != want {
				t.Errorf("%d passes were requested instead of %d", got, want)
			}
		}
		events := pods.deferredPasses()
		plain, labeled := &v1.Pod{}, &v1.Pod{ObjectMeta: metav1.ObjectMeta{Labels: map[string]string{"a": "b"}}}

		events.OnUpdate(plain, plain)
		expect(0)
		events.OnUpdate(plain, labeled)
		events.OnDelete(labeled)
		expect(1)
		pass()
		events.OnDelete(plain)
		pass()
		expect(0)
	})
}
