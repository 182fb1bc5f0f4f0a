package main

import (
	"context"
	"encoding/json"
	"maps"
	"net/http"
	"sync"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/cache"
)

// startingPods knows the addresses of pods that are about to start. The API server learns a pod's address one to two
// seconds after the pod has begun to use it: with that alone, the pod would be open to everybody until then, and its
// peers would refuse it.
type startingPods struct {
	node string
	// known are the pods as the API server reports them.
	known cache.Store
	// requestPass asks the controller for a pass over all rules, unless one is due already.
	requestPass func()

	mu       sync.Mutex
	starting map[types.UID]*startingPod
	// retry asks for another pass unless the one that runs comes to its end.
	retry *time.Timer
	// deferred requests a pass for the changes that no pass has seen yet. It is nil if there are none.
	deferred *time.Timer
}

// deferFor is the longest time that a change of a pod waits for a pass.
const deferFor = 2 * time.Second

// retryAfter is how long a pass may take. The controller says in its log that one has failed, and leaves it at that.
const retryAfter = 5 * time.Second

// announcement is what the plugin says of a pod that has got its address and runs no container yet.
type announcement struct {
	Namespace, Name string
	UID             types.UID
	Address         string
}

type startingPod struct {
	announcement
	// used is whether the pass that runs makes rules for it: all of a pass goes by the same addresses.
	used bool
	// release lets it start.
	release func()
}

// ServeHTTP takes an announcement and answers when policies hold for the pod.
func (p *startingPods) ServeHTTP(response http.ResponseWriter, request *http.Request) {
	var pod announcement
	if err := json.NewDecoder(request.Body).Decode(&pod); err != nil {
		http.Error(response, err.Error(), http.StatusBadRequest)
	} else if err := p.hold(request.Context(), pod); err != nil {
		http.Error(response, err.Error(), http.StatusServiceUnavailable)
	}
}

// hold returns when policies hold for the pod.
func (p *startingPods) hold(ctx context.Context, pod announcement) error {
	released := make(chan struct{})
	p.mu.Lock()
	p.starting[pod.UID] = &startingPod{announcement: pod, release: sync.OnceFunc(func() { close(released) })}
	p.mu.Unlock()
	for {
		p.requestPass()
		select {
		case <-released:
			return nil
		case <-time.After(time.Second): // the pass was ahead of the news that there is such a pod
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// deferredPasses returns the handler of pod events. A pass costs more with every policy in the cluster, and each new
// pod asks for its own. Other changes therefore share a later pass.
func (p *startingPods) deferredPasses() cache.ResourceEventHandler {
	return cache.ResourceEventHandlerFuncs{
		AddFunc: func(any) { p.deferPass() },
		UpdateFunc: func(before, after any) {
			if affectsRules(before.(*v1.Pod), after.(*v1.Pod)) {
				p.deferPass()
			}
		},
		DeleteFunc: func(any) { p.deferPass() },
	}
}

func affectsRules(before, after *v1.Pod) bool {
	return before.Status.Phase != after.Status.Phase ||
		before.Status.PodIP != after.Status.PodIP ||
		before.Status.HostIP != after.Status.HostIP ||
		!maps.Equal(before.Labels, after.Labels)
}

func (p *startingPods) deferPass() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.deferred == nil {
		p.deferred = time.AfterFunc(deferFor, p.requestPass)
	}
}

func (p *startingPods) passBegins() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.retry = time.AfterFunc(retryAfter, p.requestPass)
	if p.deferred != nil {
		p.deferred.Stop()
		p.deferred = nil
	}
	for uid, pod := range p.starting {
		isThere := p.isThere(pod)
		if pod.used && !isThere {
			pod.release()
			delete(p.starting, uid)
		}
		pod.used = isThere
	}
}

func (p *startingPods) isThere(pod *startingPod) bool {
	object, exists, err := p.known.GetByKey(pod.Namespace + "/" + pod.Name)
	return err == nil && exists && object.(*v1.Pod).UID == pod.UID
}

func (p *startingPods) passEnds() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.retry.Stop()
	for _, pod := range p.starting {
		if pod.used {
			pod.release()
		}
	}
}

// withAddresses puts the addresses of starting pods into copies of them.
func (p *startingPods) withAddresses(objects []any) []any {
	p.mu.Lock()
	defer p.mu.Unlock()
	for index, object := range objects {
		reported := object.(*v1.Pod)
		pod := p.starting[reported.UID]
		if pod == nil || !pod.used || reported.Status.PodIP == pod.Address {
			continue
		}
		changed := *reported
		changed.Status.HostIP = p.node
		changed.Status.PodIP = pod.Address
		changed.Status.PodIPs = []v1.PodIP{{IP: pod.Address}}
		objects[index] = &changed
	}
	return objects
}

// podInformer shows the controller pods with their addresses.
type podInformer struct {
	cache.SharedIndexInformer
	pods *startingPods
}

func (i podInformer) GetIndexer() cache.Indexer {
	return podIndexer{i.SharedIndexInformer.GetIndexer(), i.pods}
}

type podIndexer struct {
	cache.Indexer
	pods *startingPods
}

func (i podIndexer) List() []any {
	return i.pods.withAddresses(i.Indexer.List())
}

func (i podIndexer) Index(name string, object any) ([]any, error) {
	found, err := i.Indexer.Index(name, object)
	return i.pods.withAddresses(found), err
}

// policyInformer notices when a pass begins: the policies are the first that it reads.
type policyInformer struct {
	cache.SharedIndexInformer
	pods *startingPods
}

func (i policyInformer) GetIndexer() cache.Indexer {
	return policyIndexer{i.SharedIndexInformer.GetIndexer(), i.pods}
}

type policyIndexer struct {
	cache.Indexer
	pods *startingPods
}

func (i policyIndexer) List() []any {
	i.pods.passBegins()
	return i.Indexer.List()
}
