// Command network-policy makes the local cluster's NetworkPolicies hold, with the policy controller of kube-router. Its
// other parts, the ones for routes and Services, are left out. The same program is a CNI plugin, the last one of each
// pod's: see [startingPods].
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/signal"
	"sync"
	"syscall"
	"time"

	"github.com/cloudnativelabs/kube-router/v2/pkg/controllers/netpol"
	"github.com/cloudnativelabs/kube-router/v2/pkg/healthcheck"
	"github.com/cloudnativelabs/kube-router/v2/pkg/options"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/klog/v2"
)

// readyDescriptor is the one named in the service's folder.
const readyDescriptor = 3

func main() {
	if command := os.Getenv("CNI_COMMAND"); command != "" {
		if err := runPlugin(command); err != nil {
			writePluginError(os.Stdout, err)
			os.Exit(1)
		}
		return
	}
	kubeconfig := flag.String("kubeconfig", "", "kubeconfig file of the cluster")
	node := flag.String("node", "", "name of this node")
	address := flag.String("node-address", "", "address of this node")
	services := flag.String("service-cidr", "", "addresses of Services")
	socket := flag.String("socket", "", "path of the socket on which the plugin announces pods")
	klog.InitFlags(nil)
	flag.Parse()
	if err := run(*kubeconfig, *node, *address, *services, *socket); err != nil {
		fmt.Fprintln(os.Stderr, "network-policy:", err)
		os.Exit(1)
	}
}

func run(kubeconfig, node, address, services, socket string) error {
	config, err := clientcmd.BuildConfigFromFlags("", kubeconfig)
	if err != nil {
		return fmt.Errorf("read --kubeconfig %q: %w", kubeconfig, err)
	}
	client, err := kubernetes.NewForConfig(config)
	if err != nil {
		return fmt.Errorf("make a client from %q: %w", kubeconfig, err)
	}
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	defer stop()

	// At a first boot the kubelet may still be about to register its node.
	err = wait.PollUntilContextCancel(ctx, 100*time.Millisecond, true, func(ctx context.Context) (bool, error) {
		_, err := client.CoreV1().Nodes().Get(ctx, node, metav1.GetOptions{})
		return err == nil, nil
	})
	if err != nil {
		return fmt.Errorf("find the node %s: %w", node, err)
	}

	settings := options.NewKubeRouterConfig()
	settings.EnableIPv4 = true
	settings.HostnameOverride = node
	settings.ClusterIPCIDRs = []string{services}
	rules, sets, err := netpol.NewIPTablesHandlers(settings)
	if err != nil {
		return err
	}
	factory := informers.NewSharedInformerFactory(client, 0)
	pods := factory.Core().V1().Pods().Informer()
	namespaces := factory.Core().V1().Namespaces().Informer()
	policies := factory.Networking().V1().NetworkPolicies().Informer()
	starts := &startingPods{node: address, known: pods.GetStore(), starting: map[types.UID]*startingPod{}}
	controller, err := netpol.NewNetworkPolicyController(client, settings,
		podInformer{pods, starts}, policyInformer{policies, starts}, namespaces, &sync.Mutex{}, rules, sets)
	if err != nil {
		return err
	}
	starts.requestPass = controller.RequestFullSync
	ready := sync.OnceFunc(tellReady)
	replaceRules(controller, func() {
		starts.passEnds()
		ready()
	})
	factory.Start(ctx.Done())
	factory.WaitForCacheSync(ctx.Done())
	for informer, handler := range map[cache.SharedIndexInformer]cache.ResourceEventHandler{
		pods:       starts.deferredPasses(),
		namespaces: controller.NamespaceEventHandler,
		policies:   controller.NetworkPolicyEventHandler,
	} {
		if _, err := informer.AddEventHandler(handler); err != nil {
			return err
		}
	}

	if err := serve(starts, socket); err != nil {
		return err
	}
	heartbeats := make(chan *healthcheck.ControllerHeartbeat)
	go func() {
		for range heartbeats { // each pass over the rules waits until somebody has taken its heartbeat
		}
	}()
	var running sync.WaitGroup
	running.Add(1)
	controller.Run(heartbeats, ctx.Done(), &running)
	running.Wait()
	return nil
}

// serve answers the plugin. What is left of an earlier process is removed.
func serve(pods *startingPods, socket string) error {
	if err := os.Remove(socket); err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	listener, err := net.Listen("unix", socket)
	if err != nil {
		return err
	}
	go http.Serve(listener, pods) // ends with the process
	return nil
}

// tellReady tells the supervisor that the policies of this moment hold: s6 waits for a line on the file descriptor it
// has opened for that.
func tellReady() {
	channel := os.NewFile(readyDescriptor, "supervisor")
	defer channel.Close()
	if _, err := channel.WriteString("\n"); err != nil {
		klog.Errorf("tell the supervisor that policies hold: %v", err)
	}
}
